using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Daemon.Logging;
using Netcd.Server.Loops;

namespace Netcd.Daemon.Serving;

/// <summary>
/// Writes the log line with all settings of a starting member. Names and order are etcd's (print in
/// server/embed/etcd.go), from both 3.5 and 3.6.
/// </summary>
internal static class StartLine
{
    public static void Write(DaemonOptions options, ZapLoggerProvider provider) => provider.Write(
        LogLevel.Information,
        "daemon/serving",
        "starting an etcd server",
        [
            .. Program(), .. Member(options), .. Addresses(options), .. Limits(options), .. Upkeep(options),
            .. Discovery(options.Discovery),
            new("downgrade-check-interval", options.DowngradeCheckInterval),
            new("max-learners", options.LearnersMax),
            new("max-cluster-version", options.MaxClusterVersion),
            new("v2-deprecation", options.V2Deprecation),
        ],
        null);

    private static IEnumerable<KeyValuePair<string, object?>> Program() =>
    [
        new("etcd-version", ServerVersion.Text),
        new("netcd-version", ProductVersion.Own),
        new("go-version", RuntimeInformation.FrameworkDescription),
        new("go-os", "linux"),
        new("go-arch", ProductVersion.Architecture),
        new("max-cpu-set", Environment.ProcessorCount),
        new("max-cpu-available", Environment.ProcessorCount),
    ];

    private static IEnumerable<KeyValuePair<string, object?>> Member(DaemonOptions options)
    {
        var wal = options.WalDirectory;
        var member = Path.Combine(options.DataDirectory, "member");
        return
        [
            new("member-initialized", DataDirectoryCheck.HasLog(wal.Length > 0 ? wal : Path.Combine(member, "wal"))),
            new("name", options.Name),
            new("data-dir", options.DataDirectory),
            new("wal-dir", wal),
            new("wal-dir-dedicated", wal),
            new("member-dir", member),
            new("force-new-cluster", options.ForceNewCluster),
            new("heartbeat-interval", options.HeartbeatInterval),
            new("election-timeout", options.ElectionTimeout),
            new("initial-election-tick-advance", options.InitialElectionTickAdvance),
            new("snapshot-count", options.SnapshotCount),
            new("max-wals", options.WalFilesMax),
            new("max-snapshots", options.SnapshotFilesMax),
            new("snapshot-catchup-entries", options.SnapshotCatchUpEntries),
        ];
    }

    private static IEnumerable<KeyValuePair<string, object?>> Addresses(DaemonOptions options) =>
    [
        new("initial-advertise-peer-urls", Texts(options.AdvertisePeerUrls)),
        new("listen-peer-urls", Texts(options.ListenPeerUrls)),
        new("advertise-client-urls", Texts(options.AdvertiseClientUrls)),
        new("listen-client-urls", Texts(options.ListenClientUrls)),
        new("listen-client-http-urls", Texts(options.ListenClientHttpUrls)),
        new("listen-metrics-urls", Texts(options.ListenMetricsUrls)),
        new("cors", options.Origins),
        new("host-whitelist", options.HostWhitelist),
        new("initial-cluster", options.InitialCluster),
        new("initial-cluster-state", options.InitialClusterState),
        new("initial-cluster-token", options.InitialClusterToken),
    ];

    private static IEnumerable<KeyValuePair<string, object?>> Limits(DaemonOptions options) =>
    [
        new("quota-backend-bytes", options.QuotaBytes),
        new("max-request-bytes", options.MaxRequestBytes),
        new("max-concurrent-streams", options.MaxConcurrentStreams),
        new("pre-vote", options.PreVote),
        new("feature-gates", string.Join(',', options.Gates
            .OrderBy(static gate => gate.Key, StringComparer.Ordinal)
            .Select(static gate =>
            $"{gate.Key}={(gate.Value ? "true" : "false")}"))),
    ];

    private static IEnumerable<KeyValuePair<string, object?>> Upkeep(DaemonOptions options)
    {
        var compaction = MemberSettings.AutoCompaction(options);
        var retention = RetentionOf(compaction);
        return
        [
            new("initial-corrupt-check", options.Gates["InitialCorruptCheck"]),
            new("corrupt-check-time-interval", options.CorruptionCheckInterval),
            new("compact-check-time-enabled", options.Gates["CompactHashCheck"]),
            new("compact-check-time-interval", options.CompactionHashCheckInterval),
            new("auto-compaction-mode", options.AutoCompactionMode),
            new("auto-compaction-retention", retention),
            new("auto-compaction-interval", retention),
        ];
    }

    // The password is never logged.
    private static IEnumerable<KeyValuePair<string, object?>> Discovery(DiscoveryOptions discovery) =>
    [
        new("discovery-url", discovery.Url),
        new("discovery-proxy", discovery.Proxy),
        new("discovery-token", discovery.Token),
        new("discovery-endpoints", EndpointSecrets.HideAll(discovery.EndpointsText)),
        new("discovery-dial-timeout", discovery.DialTimeout),
        new("discovery-request-timeout", discovery.RequestTimeout),
        new("discovery-keepalive-time", discovery.KeepAliveTime),
        new("discovery-keepalive-timeout", discovery.KeepAliveTimeout),
        new("discovery-insecure-transport", discovery.IsInsecure),
        new("discovery-insecure-skip-tls-verify", discovery.SkipsVerification),
        new("discovery-cert", discovery.CertFile),
        new("discovery-key", discovery.KeyFile),
        new("discovery-cacert", discovery.TrustedCAFile),
        new("discovery-user", discovery.User.Split(':')[0]),
    ];

    // A number of revisions is printed as a number. etcd prints it as a duration in nanoseconds.
    private static object RetentionOf(AutoCompactionOptions compaction) =>
        compaction.Revisions > 0 ? compaction.Revisions : GoDuration.Format(compaction.Period);

    private static string[] Texts(IEnumerable<EtcdUrl> urls) => [.. urls.Select(url => url.Text)];
}
