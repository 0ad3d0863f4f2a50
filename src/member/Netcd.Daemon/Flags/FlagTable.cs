using Netcd.Base;
using Netcd.Store.Auth.Passwords;

namespace Netcd.Daemon.Flags;

/// <summary>
/// Every flag of the server, with its default, its key in the configuration file and its help text. Names, kinds and
/// defaults must equal etcd's; source: server/embed/config.go and server/etcdmain/{config,help}.go. The help texts are
/// ours. docs/reference/configuration.md is made from this table: run tools/make-configuration-page after a change.
/// </summary>
internal static class FlagTable
{
    private static readonly FlagDefinition[] Member =
    [
        new("config-file", FlagKind.String, "", "", "Member",
            "Path of a YAML configuration file. All other flags and environment variables are then ignored."),
        new("version", FlagKind.Bool, "false", "", "Member",
            "Print the version and exit."),
        new("name", FlagKind.String, "default", "name", "Member",
            "Name of this member, unique in the cluster."),
        new("data-dir", FlagKind.String, "", "data-dir", "Member",
            "Path of the data directory; '<name>.etcd' in the working directory if empty."),
        new("wal-dir", FlagKind.String, "", "wal-dir", "Member",
            "Path of a separate directory for the write-ahead log; '<data-dir>/member/wal' if empty."),
        new("snapshot-count", FlagKind.UInt64, $"{FlagDefaults.SnapshotCount}", "snapshot-count", "Member",
            "Write a snapshot file each time this many entries have been applied, but at most once a second."),
        new("snapshot-catchup-entries", FlagKind.UInt64,
            $"{FlagDefaults.SnapshotCatchUpEntries}", "snapshot-catchup-entries", "Member",
            "Number of log entries to keep after a snapshot, mostly on disk, for followers that lag behind."),
        new("heartbeat-interval", FlagKind.UInt,
            Milliseconds(FlagDefaults.HeartbeatInterval), "heartbeat-interval", "Member",
            "Time between two heartbeats of the leader, in milliseconds."),
        new("election-timeout", FlagKind.UInt, Milliseconds(FlagDefaults.ElectionTimeout), "election-timeout", "Member",
            "Time without a heartbeat after which a follower starts an election, in milliseconds. Must be at least "
            + "five times the heartbeat interval, and at most 50000."),
        new("initial-election-tick-advance", FlagKind.Bool, "true", "initial-election-tick-advance", "Member",
            "Shorten the first election timeout after a start, for a faster first election."),
        new("leader-priority", FlagKind.Int, "0", "leader-priority", "Member",
            "Leadership moves to a healthy voter with a higher priority. Use -1 for a distant member. Members that "
            + "run etcd have 0."),
        new("listen-peer-urls", FlagKind.UrlList, FlagDefaults.PeerUrl, "listen-peer-urls", "Member",
            "URLs to listen on for other members."),
        new("listen-client-urls", FlagKind.UrlList, FlagDefaults.ClientUrl, "listen-client-urls", "Member",
            "URLs to listen on for clients: gRPC, and also HTTP unless --listen-client-http-urls is set."),
        new("listen-client-http-urls", FlagKind.UrlList, "", "listen-client-http-urls", "Member",
            "URLs to listen on for HTTP clients only. --listen-client-urls then serves gRPC only."),
        new("listen-metrics-urls", FlagKind.UrlList, "", "listen-metrics-urls", "Member",
            "Additional URLs to listen on for /metrics and the health checks only."),
        new("max-snapshots", FlagKind.UInt, $"{FlagDefaults.SnapshotFilesMax}", "max-snapshots", "Member",
            "Maximum number of snapshot files to keep; 0 keeps all."),
        new("max-wals", FlagKind.UInt, $"{FlagDefaults.WalFilesMax}", "max-wals", "Member",
            "Maximum number of write-ahead log files to keep; 0 keeps all."),
        new("memory-mlock", FlagKind.Bool, "false", "memory-mlock", "Member",
            "Lock the database's pages in memory, so that they are never swapped out."),
        new("quota-backend-bytes", FlagKind.Int64, "0", "quota-backend-bytes", "Member",
            "Database size in bytes at which the member raises the NOSPACE alarm and rejects writes. 0 means 2 GiB; a "
            + "negative value turns the quota off."),
        new("backend-bbolt-freelist-type", FlagKind.String, "", "backend-bbolt-freelist-type", "Member",
            "Free list type ('array' or 'map'). Accepted for compatibility; has no effect."),
        new("backend-batch-interval", FlagKind.Duration, "0s", "backend-batch-interval", "Member",
            "Maximum time before changes are committed to the database file; 0 means 2 seconds. Durability comes from "
            + "the write-ahead log, not from these commits."),
        new("backend-batch-limit", FlagKind.Int, "0", "backend-batch-limit", "Member",
            "Maximum number of changes in one commit to the database file; 0 means no limit."),
        new("key-limits", FlagKind.String, "", "key-limits", "Member",
            "File with limits for the number of keys under prefixes. It is reloaded when it changes. Go etcd does not "
            + "have this flag."),
        new("max-txn-ops", FlagKind.UInt, $"{FlagDefaults.TransactionOperationsMax}", "max-txn-ops", "Member",
            "Maximum number of operations in a transaction."),
        new("max-request-bytes", FlagKind.UInt, $"{FlagDefaults.RequestBytesMax}", "max-request-bytes", "Member",
            "Maximum size of a client request in bytes."),
        new("max-concurrent-streams", FlagKind.UInt32, "4294967295", "max-concurrent-streams", "Member",
            "Maximum number of concurrent gRPC streams per client connection."),
        new("grpc-keepalive-min-time", FlagKind.Duration,
            Duration(FlagDefaults.KeepAliveMinTime), "grpc-keepalive-min-time", "Member",
            "Minimum time between two pings of a client. Connections that ping more often are closed."),
        new("grpc-keepalive-interval", FlagKind.Duration,
            Duration(FlagDefaults.KeepAliveInterval), "grpc-keepalive-interval", "Member",
            "Time without traffic after which the server pings a client; 0 turns pings off."),
        new("grpc-keepalive-timeout", FlagKind.Duration,
            Duration(FlagDefaults.KeepAliveTimeout), "grpc-keepalive-timeout", "Member",
            "Time to wait for a client's answer to a ping before its connection is closed."),
        new("socket-reuse-port", FlagKind.Bool, "false", "socket-options.reuse-port", "Member",
            "Set SO_REUSEPORT on listening sockets, so that several processes can listen on one port."),
        new("socket-reuse-address", FlagKind.Bool, "false", "socket-options.reuse-address", "Member",
            "Set SO_REUSEADDR on listening sockets, so that a port in TIME_WAIT state can be used again."),
        new("enable-grpc-gateway", FlagKind.Bool, "true", "enable-grpc-gateway", "Member",
            "Also serve the API as JSON over HTTP."),
        new("raft-read-timeout", FlagKind.Duration, Duration(FlagDefaults.PeerTimeout), "", "Member",
            "Time without data after which a connection to another member is closed; at least 5s."),
        new("raft-write-timeout", FlagKind.Duration, Duration(FlagDefaults.PeerTimeout), "", "Member",
            "Time after which a blocked write to another member closes the connection; at least 5s."),
        new("feature-gates", FlagKind.FeatureGates, "", "feature-gates", "Member",
            "Feature gates to turn on or off, as comma-separated name=true or name=false pairs."),
    ];

    private static readonly FlagDefinition[] Clustering =
    [
        new("initial-advertise-peer-urls", FlagKind.UrlList,
            FlagDefaults.PeerUrl, "initial-advertise-peer-urls", "Clustering",
            "Peer URLs of this member that the other members connect to."),
        new("initial-cluster", FlagKind.String, $"default={FlagDefaults.PeerUrl}", "initial-cluster", "Clustering",
            "Members of a new cluster, or of the cluster to join, as comma-separated name=URL pairs."),
        new("initial-cluster-state", FlagKind.Choice, "new", "initial-cluster-state", "Clustering",
            "'new' to start a new cluster, 'existing' to join a running one. Ignored once the member has data.")
        {
            Choices = ["new", "existing"],
        },
        new("initial-cluster-token", FlagKind.String, FlagDefaults.ClusterToken, "initial-cluster-token", "Clustering",
            "Token from which the cluster's ID is derived. Clusters with different tokens never mix."),
        new("start-marks-dir", FlagKind.String, "", "start-marks-dir", "Clustering",
            "Directory, apart from the data, in which the member notes that it has started. After a loss of its data, "
            + "it then refuses to found its cluster again. Go etcd does not have this flag."),
        new("advertise-client-urls", FlagKind.UrlList, FlagDefaults.ClientUrl, "advertise-client-urls", "Clustering",
            "Client URLs of this member that clients connect to. Required if --listen-client-urls is set."),
        new("discovery", FlagKind.String, "", "discovery", "Clustering",
            "URL of a version 2 discovery service that collects the members of a new cluster."),
        new("discovery-proxy", FlagKind.String, "", "discovery-proxy", "Clustering",
            "HTTP proxy for requests to the version 2 discovery service."),
        new("discovery-fallback", FlagKind.Choice, "exit", "", "Clustering",
            "What to do if the discovered cluster is already full. The member always exits; 'proxy' is accepted for "
            + "compatibility.")
        {
            Choices = ["exit", "proxy"],
        },
        new("discovery-srv", FlagKind.String, "", "discovery-srv", "Clustering",
            "DNS domain whose SRV records list the members of a new cluster."),
        new("discovery-srv-name", FlagKind.String, "", "discovery-srv-name", "Clustering",
            "Suffix of the service name in the SRV records."),
        new("discovery-token", FlagKind.String, "", "discovery-config.token", "Clustering",
            "Token of the new cluster at the version 3 discovery service."),
        new("discovery-endpoints", FlagKind.StringList, "", "discovery-config.client.endpoints", "Clustering",
            "Endpoints of the version 3 discovery service, which is an etcd cluster."),
        new("discovery-dial-timeout", FlagKind.Duration, "2s", "discovery-config.client.dial-timeout", "Clustering",
            "Timeout for connecting to the discovery service."),
        new("discovery-request-timeout", FlagKind.Duration,
            "5s", "discovery-config.client.request-timeout", "Clustering",
            "Timeout for a request to the discovery service."),
        new("discovery-keepalive-time", FlagKind.Duration, "2s", "discovery-config.client.keepalive-time", "Clustering",
            "Time without traffic after which the discovery service is pinged; 0 turns pings off."),
        new("discovery-keepalive-timeout", FlagKind.Duration,
            "6s", "discovery-config.client.keepalive-timeout", "Clustering",
            "Time to wait for the discovery service's answer to a ping."),
        new("discovery-insecure-transport", FlagKind.Bool,
            "true", "discovery-config.client.secure.insecure-transport", "Clustering",
            "Connect to the discovery service without TLS, unless a certificate or CA is given for it."),
        new("discovery-insecure-skip-tls-verify", FlagKind.Bool,
            "false", "discovery-config.client.secure.insecure-skip-tls-verify", "Clustering",
            "Do not verify the discovery service's TLS certificate."),
        new("discovery-cert", FlagKind.String, "", "discovery-config.client.secure.cert", "Clustering",
            "Path of the client certificate for the discovery service."),
        new("discovery-key", FlagKind.String, "", "discovery-config.client.secure.key", "Clustering",
            "Path of the client certificate's private key for the discovery service."),
        new("discovery-cacert", FlagKind.String, "", "discovery-config.client.secure.cacert", "Clustering",
            "Path of the CA certificates that the discovery service's certificate is verified with."),
        new("discovery-user", FlagKind.String, "", "discovery-config.client.auth.username", "Clustering",
            "User name for the discovery service, or name:password."),
        new("discovery-password", FlagKind.String, "", "discovery-config.client.auth.password", "Clustering",
            "Password for the discovery service."),
        new("strict-reconfig-check", FlagKind.Bool, "true", "strict-reconfig-check", "Clustering",
            "Reject membership changes that would cost the cluster its quorum."),
        new("pre-vote", FlagKind.Bool, "true", "pre-vote", "Clustering",
            "Ask the other members whether an election could succeed before starting one."),
        new("auto-compaction-retention", FlagKind.String, "0", "auto-compaction-retention", "Clustering",
            "How much history automatic compaction keeps: a duration, or a number of hours or revisions, depending on "
            + "the mode. 0 turns it off."),
        new("auto-compaction-mode", FlagKind.String, "periodic", "auto-compaction-mode", "Clustering",
            "What --auto-compaction-retention counts: time ('periodic') or revisions ('revision')."),
        new("v2-deprecation", FlagKind.Choice, "write-only", "v2-deprecation", "Clustering",
            "How to treat v2 keys: the server refuses to start if there are any, unless this is "
            + "'write-only-skip-check', which drops them.")
        {
            Choices = ["write-only", "write-only-skip-check", "write-only-drop-data", "gone"],
        },
        new("max-cluster-version", FlagKind.Choice, "3.5", "max-cluster-version", "Clustering",
            "Maximum cluster version to which this member upgrades the cluster. Go etcd 3.5 can run on the data as "
            + "long as the cluster version is 3.5.")
        {
            Choices = ["3.4", "3.5", "3.6", "3.7"],
        },
        new("max-learners", FlagKind.Int, $"{FlagDefaults.LearnersMax}", "max-learners", "Clustering",
            "Maximum number of learners in the cluster."),
    ];

    private static readonly FlagDefinition[] ClientSecurity =
    [
        new("cert-file", FlagKind.String, "", "client-transport-security.cert-file", "Security",
            "Path of the server certificate for clients."),
        new("key-file", FlagKind.String, "", "client-transport-security.key-file", "Security",
            "Path of the private key of --cert-file."),
        new("client-cert-file", FlagKind.String, "", "client-transport-security.client-cert-file", "Security",
            "Client certificate of this member. Accepted for compatibility; has no effect."),
        new("client-key-file", FlagKind.String, "", "client-transport-security.client-key-file", "Security",
            "Private key of --client-cert-file. Accepted for compatibility; has no effect."),
        new("client-cert-auth", FlagKind.Bool, "false", "client-transport-security.client-cert-auth", "Security",
            "Require a valid client certificate. With auth on, its common name is the user."),
        new("trusted-ca-file", FlagKind.String, "", "client-transport-security.trusted-ca-file", "Security",
            "Path of the CA certificates that client certificates are verified with. Setting it makes client "
            + "certificates mandatory."),
        new("auto-tls", FlagKind.Bool, "false", "client-transport-security.auto-tls", "Security",
            "Serve clients over TLS with a self-signed certificate, generated if there is none yet."),
        new("self-signed-cert-validity", FlagKind.UInt, "1", "self-signed-cert-validity", "Security",
            "Validity of generated certificates, in years."),
        new("client-crl-file", FlagKind.String, "", "", "Security",
            "Path of the revocation list for client certificates."),
        new("client-cert-allowed-hostname", FlagKind.StringList,
            "", "client-transport-security.allowed-hostname", "Security",
            "Host names of which a client certificate must contain one."),
        new("cipher-suites", FlagKind.StringList, "", "cipher-suites", "Security",
            "TLS cipher suites to allow, by their IANA names; all secure ones if empty."),
        new("tls-min-version", FlagKind.String, "TLS1.2", "tls-min-version", "Security",
            "Minimum TLS version ('TLS1.2' or 'TLS1.3')."),
        new("tls-max-version", FlagKind.String, "", "tls-max-version", "Security",
            "Maximum TLS version ('TLS1.2' or 'TLS1.3'); the newest if empty."),
        new("cors", FlagKind.UrlListOrAny, "*", "cors", "Security",
            "Origins from which browsers may use the HTTP API; '*' allows all."),
        new("host-whitelist", FlagKind.StringList, "*", "host-whitelist", "Security",
            "Host names that HTTP requests without TLS may use for this server; '*' allows all."),
    ];

    private static readonly FlagDefinition[] PeerSecurity =
    [
        new("peer-cert-file", FlagKind.String, "", "peer-transport-security.cert-file", "Security",
            "Path of this member's certificate for other members."),
        new("peer-key-file", FlagKind.String, "", "peer-transport-security.key-file", "Security",
            "Path of the private key of --peer-cert-file."),
        new("peer-client-cert-file", FlagKind.String, "", "peer-transport-security.client-cert-file", "Security",
            "Path of the certificate for connections to other members, if it is not --peer-cert-file."),
        new("peer-client-key-file", FlagKind.String, "", "peer-transport-security.client-key-file", "Security",
            "Path of the private key of --peer-client-cert-file."),
        new("peer-client-cert-auth", FlagKind.Bool, "false", "peer-transport-security.client-cert-auth", "Security",
            "Require a valid certificate from other members."),
        new("peer-trusted-ca-file", FlagKind.String, "", "peer-transport-security.trusted-ca-file", "Security",
            "Path of the CA certificates that other members' certificates are verified with. Setting it makes peer "
            + "certificates mandatory."),
        new("peer-cert-allowed-cn", FlagKind.StringList, "", "peer-transport-security.allowed-cn", "Security",
            "Common names of which a peer certificate must have one."),
        new("peer-cert-allowed-hostname", FlagKind.StringList,
            "", "peer-transport-security.allowed-hostname", "Security",
            "Host names of which a peer certificate must contain one."),
        new("peer-auto-tls", FlagKind.Bool, "false", "peer-transport-security.auto-tls", "Security",
            "Use TLS between members with self-signed certificates, generated if there are none yet."),
        new("peer-crl-file", FlagKind.String, "", "", "Security",
            "Path of the revocation list for peer certificates."),
        new("peer-skip-client-san-verification", FlagKind.Bool,
            "false", "peer-transport-security.skip-client-san-verification", "Security",
            "Do not check that a peer certificate's names match the address that the peer connects from."),
    ];

    private static readonly FlagDefinition[] Auth =
    [
        new("auth-token", FlagKind.String, "simple", "auth-token", "Auth",
            "Type of the tokens that users get at login: 'simple', or 'jwt' followed by its options."),
        new("bcrypt-cost", FlagKind.UInt, $"{Bcrypt.DefaultCost}", "bcrypt-cost", "Auth",
            "Cost factor for hashing passwords with bcrypt, from 4 to 31."),
        new("auth-token-ttl", FlagKind.UInt,
            $"{FlagDefaults.SimpleTokenLifetime.TotalSeconds}", "auth-token-ttl", "Auth",
            "Time in seconds after which an unused simple token expires."),
    ];

    private static readonly FlagDefinition[] Profiling =
    [
        new("enable-pprof", FlagKind.Bool, "false", "enable-pprof", "Profiling and Monitoring",
            "Serve runtime profiles under /debug/pprof/ on the client URLs."),
        new("metrics", FlagKind.String, "basic", "metrics", "Profiling and Monitoring",
            "Detail of the metrics: 'basic', or 'extensive' to also measure the duration of every gRPC call."),
        new("distributed-tracing-address", FlagKind.String,
            "localhost:4317", "distributed-tracing-address", "Profiling and Monitoring",
            "Address of the OpenTelemetry collector (OTLP over gRPC)."),
        new("enable-distributed-tracing", FlagKind.Bool,
            "false", "enable-distributed-tracing", "Profiling and Monitoring",
            "Send OpenTelemetry traces."),
        new("distributed-tracing-service-name", FlagKind.String,
            "etcd", "distributed-tracing-service-name", "Profiling and Monitoring",
            "Service name in traces; the same for all members."),
        new("distributed-tracing-instance-id", FlagKind.String,
            "", "distributed-tracing-instance-id", "Profiling and Monitoring",
            "Instance ID in traces; different for each member."),
        new("distributed-tracing-sampling-rate", FlagKind.Int,
            "0", "distributed-tracing-sampling-rate", "Profiling and Monitoring",
            "Number of requests to trace per million."),
    ];

    private static readonly FlagDefinition[] Logging =
    [
        new("logger", FlagKind.String, "zap", "logger", "Logging",
            "Logger type; only 'zap' is supported."),
        new("log-outputs", FlagKind.StringList, "default", "log-outputs", "Logging",
            "Log targets, separated by commas: 'default', 'stderr', 'stdout', 'systemd/journal' or file paths."),
        new("log-level", FlagKind.String, "info", "log-level", "Logging",
            "Minimum level of log messages: 'debug', 'info', 'warn', 'error', 'panic' or 'fatal'."),
        new("log-format", FlagKind.String, "json", "log-format", "Logging",
            "Log format: 'json' or 'console'."),
        new("enable-log-rotation", FlagKind.Bool, "false", "enable-log-rotation", "Logging",
            "Rotate the log file. Allows only one file in --log-outputs."),
        new("log-rotation-config-json", FlagKind.String,
            """{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}""",
            "log-rotation-config-json", "Logging",
            "Log rotation settings as JSON: maxsize in megabytes, maxage in days, maxbackups, localtime and compress."),
        new("access-log", FlagKind.String, "", "access-log", "Logging",
            "File, 'stdout' or 'stderr' to record who changes what through this member, without values. Go etcd does "
            + "not have this flag, or the next two."),
        new("access-log-max-megabytes", FlagKind.UInt, "100", "access-log-max-megabytes", "Logging",
            "Size at which the access log is rotated; 0 means 100."),
        new("access-log-max-files", FlagKind.UInt, "10", "access-log-max-files", "Logging",
            "Maximum number of rotated access logs to keep; 0 keeps all."),
        new("warning-unary-request-duration", FlagKind.Duration, "0s", "warning-unary-request-duration", "Logging",
            "Log a warning when a request takes longer than this; 0 means "
            + $"{Duration(FlagDefaults.RequestWarning)}."),
        new("warning-apply-duration", FlagKind.Duration,
            Duration(FlagDefaults.ApplyWarning), "warning-apply-duration", "Logging",
            "Log a warning when applying a request takes longer than this."),
    ];

    private static readonly FlagDefinition[] Maintenance =
    [
        new("corrupt-check-time", FlagKind.Duration, "0s", "corrupt-check-time", "Maintenance",
            "Time between two comparisons of the members' data; 0 turns them off."),
        new("compact-hash-check-time", FlagKind.Duration,
            Duration(FlagDefaults.CompactionHashCheckInterval), "compact-hash-check-time", "Maintenance",
            "Time between two comparisons of the members' compaction hashes. Needs the feature gate CompactHashCheck."),
        new("compaction-batch-limit", FlagKind.Int, "0", "compaction-batch-limit", "Maintenance",
            "Maximum number of revisions that a compaction deletes in one batch; 0 means "
            + $"{FlagDefaults.CompactionBatchRecords}."),
        new("compaction-sleep-interval", FlagKind.Duration, "0s", "compaction-sleep-interval", "Maintenance",
            $"Pause between two batches of a compaction; 0 means {Duration(FlagDefaults.CompactionPause)}."),
        new("watch-progress-notify-interval", FlagKind.Duration, "0s", "watch-progress-notify-interval", "Maintenance",
            "Time between two progress notifications to an idle watcher; 0 means 10 minutes."),
        new("downgrade-check-time", FlagKind.Duration,
            Duration(FlagDefaults.DowngradeCheckInterval), "downgrade-check-time", "Maintenance",
            "Time between two checks whether a downgrade has finished; 0 turns them off."),
        new("bootstrap-defrag-threshold-megabytes", FlagKind.UInt,
            "0", "bootstrap-defrag-threshold-megabytes", "Maintenance",
            "Defragment the database at start if that frees at least this many megabytes; 0 turns it off."),
        new("auto-defrag", FlagKind.Bool, "false", "auto-defrag", "Maintenance",
            "Defragment the database while it serves, one member at a time and the leader last, if it has enough free "
            + "pages and the disk has room. Go etcd does not have this flag, or the next four."),
        new("auto-defrag-free-percent", FlagKind.UInt,
            $"{FlagDefaults.DefragmentFreePercent}", "auto-defrag-free-percent", "Maintenance",
            "Minimum share of free pages in the database for --auto-defrag, from 1 to 99."),
        new("auto-defrag-free-megabytes", FlagKind.UInt,
            $"{FlagDefaults.DefragmentFreeMegabytes}", "auto-defrag-free-megabytes", "Maintenance",
            "Minimum size of the free pages for --auto-defrag."),
        new("auto-defrag-window", FlagKind.String, "", "auto-defrag-window", "Maintenance",
            "Time of day in UTC at which --auto-defrag may begin, such as '22:30-04:00'; at any time if empty."),
        new("auto-defrag-interval", FlagKind.Duration,
            Duration(FlagDefaults.DefragmentInterval), "auto-defrag-interval", "Maintenance",
            "Minimum time between two defragmentations of this member by --auto-defrag; at least 1s."),
        new("index-checkpoint-threshold-megabytes", FlagKind.Int,
            $"{FlagDefaults.CheckpointFromMegabytes}", "index-checkpoint-threshold-megabytes", "Maintenance",
            "Keep a checkpoint of the key index, which shortens the start, if the database has at least this many "
            + "megabytes; -1 turns it off. Go etcd does not have this flag."),
        new("scrub-interval", FlagKind.Duration, Duration(FlagDefaults.ScrubInterval), "scrub-interval", "Maintenance",
            "Time between two checks of the whole database and the write-ahead log; 0 turns them off. Go etcd "
            + "does not have this flag, or the next one."),
        new("auto-repair", FlagKind.Bool, "true", "auto-repair", "Maintenance",
            "Replace a damaged database with a verified copy from another netcd member, at most once a day."),
        new("unsafe-no-fsync", FlagKind.Bool, "false", "unsafe-no-fsync", "Unsafe",
            "Do not flush files to disk. A crash of the machine then loses data."),
        new("force-new-cluster", FlagKind.Bool, "false", "force-new-cluster", "Unsafe",
            "Start a cluster of one member from this member's data, and remove all other members from it."),
    ];

    private static readonly FlagDefinition[] Everything =
    [
        .. Member,
        .. Clustering,
        .. ClientSecurity,
        .. PeerSecurity,
        .. Auth,
        .. Profiling,
        .. Logging,
        .. Maintenance,
        .. DeprecatedFlags.All,
    ];

    private static readonly Dictionary<string, FlagDefinition> ByName =
        Everything.ToDictionary(flag => flag.Name, StringComparer.Ordinal);

    public static IReadOnlyList<FlagDefinition> All => Everything;

    public static FlagDefinition? Find(string name) => ByName.GetValueOrDefault(name);

    private static string Duration(TimeSpan value) => GoDuration.Format(value);

    private static string Milliseconds(TimeSpan value) => $"{value.TotalMilliseconds}";
}
