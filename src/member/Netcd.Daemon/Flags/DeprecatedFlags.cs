namespace Netcd.Daemon.Flags;

/// <summary>
/// Flags of earlier releases of etcd. The server accepts them, so that old command lines keep working. Names, kinds and
/// defaults must equal etcd's.
/// </summary>
internal static class DeprecatedFlags
{
    private const string Section = "Deprecated";
    private const string NoProxy = "there is no version 2 proxy";

    private static readonly FlagDefinition[] Experimental =
    [
        Old("experimental-initial-corrupt-check", FlagKind.Bool, "false", "gate:InitialCorruptCheck"),
        Old("experimental-corrupt-check-time", FlagKind.Duration, "0s", "corrupt-check-time"),
        Old("experimental-compact-hash-check-enabled", FlagKind.Bool, "false", "gate:CompactHashCheck"),
        Old("experimental-compact-hash-check-time", FlagKind.Duration, "1m0s", "compact-hash-check-time"),
        Old("experimental-enable-lease-checkpoint", FlagKind.Bool, "false", "gate:LeaseCheckpoint"),
        Old("experimental-enable-lease-checkpoint-persist", FlagKind.Bool, "false", "gate:LeaseCheckpointPersist"),
        Old("experimental-compaction-batch-limit", FlagKind.Int, "1000", "compaction-batch-limit"),
        Old("experimental-compaction-sleep-interval", FlagKind.Duration, "10ms", "compaction-sleep-interval"),
        Old("experimental-peer-skip-client-san-verification", FlagKind.Bool, "false",
            "peer-skip-client-san-verification"),
        Old("experimental-watch-progress-notify-interval", FlagKind.Duration, "10m0s",
            "watch-progress-notify-interval"),
        Old("experimental-warning-apply-duration", FlagKind.Duration, "100ms", "warning-apply-duration"),
        Old("experimental-warning-unary-request-duration", FlagKind.Duration, "300ms",
            "warning-unary-request-duration"),
        Old("experimental-txn-mode-write-with-shared-buffer", FlagKind.Bool, "true",
            "gate:TxnModeWriteWithSharedBuffer"),
        Old("experimental-bootstrap-defrag-threshold-megabytes", FlagKind.UInt, "0",
            "bootstrap-defrag-threshold-megabytes"),
        Old("experimental-memory-mlock", FlagKind.Bool, "false", "memory-mlock"),
        Old("experimental-snapshot-catchup-entries", FlagKind.UInt64, "5000", "snapshot-catchup-entries"),
        Old("experimental-stop-grpc-service-on-defrag", FlagKind.Bool, "false", "gate:StopGRPCServiceOnDefrag"),
        Old("experimental-downgrade-check-time", FlagKind.Duration, "5s", "downgrade-check-time"),
        Old("experimental-enable-distributed-tracing", FlagKind.Bool, "false", "enable-distributed-tracing"),
        Old("experimental-distributed-tracing-address", FlagKind.String, "localhost:4317",
            "distributed-tracing-address"),
        Old("experimental-distributed-tracing-service-name", FlagKind.String, "etcd",
            "distributed-tracing-service-name"),
        Old("experimental-distributed-tracing-instance-id", FlagKind.String, "", "distributed-tracing-instance-id"),
        Old("experimental-distributed-tracing-sampling-rate", FlagKind.Int, "0", "distributed-tracing-sampling-rate"),
    ];

    // Flags that etcd 3.5 has and etcd 3.6 does not.
    private static readonly FlagDefinition[] Obsolete =
    [
        Gone("enable-v2", FlagKind.Bool, "false", "the version 2 API is not served"),
        Gone("experimental-enable-v2v3", FlagKind.String, "", "the version 2 API is not served"),
        Gone("proxy", FlagKind.String, "off", "etcd always starts a member; the proxy is etcd grpc-proxy"),
        Gone("proxy-failure-wait", FlagKind.UInt, "5000", NoProxy),
        Gone("proxy-refresh-interval", FlagKind.UInt, "30000", NoProxy),
        Gone("proxy-dial-timeout", FlagKind.UInt, "1000", NoProxy),
        Gone("proxy-write-timeout", FlagKind.UInt, "5000", NoProxy),
        Gone("proxy-read-timeout", FlagKind.UInt, "0", NoProxy),
    ];

    private static readonly string[] IgnoredNames =
    [
        "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force",
        "max-result-buffer", "max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout",
        "retry-interval", "snapshot", "v", "vv", "test.coverprofile", "test.outputdir",
    ];

    private static readonly FlagDefinition[] Ignored =
    [
        .. IgnoredNames.Select(name => new FlagDefinition(name, FlagKind.Ignored, "", "", Section, "")),
    ];

    public static IReadOnlyList<FlagDefinition> All { get; } = [.. Experimental, .. Obsolete, .. Ignored];

    private static FlagDefinition Gone(string name, FlagKind kind, string defaultText, string now) =>
        new(name, kind, defaultText, name, Section, "") { Obsolete = now };

    private static FlagDefinition Old(string name, FlagKind kind, string defaultText, string replacedBy) =>
        new(name, kind, defaultText, name, Section, $"Use {Replacement(replacedBy)} instead.")
        {
            ReplacedBy = replacedBy,
        };

    private static string Replacement(string replacedBy) =>
        replacedBy.StartsWith("gate:", StringComparison.Ordinal)
            ? $"--feature-gates={replacedBy["gate:".Length..]}=true"
            : $"--{replacedBy}";
}
