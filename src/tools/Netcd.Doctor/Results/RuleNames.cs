namespace Netcd.Doctor.Results;

/// <summary>The name of every finding. Each needs a drill in tests/drills/incidents, which runs its advice.</summary>
public static class RuleNames
{
    /// <summary>Released names that no rule gives any more. Scripts may still accept them.</summary>
    public static readonly IReadOnlyList<string> Retired = ["outdated-member"];

    public static IReadOnlyList<string> OfClusters { get; } =
    [
        "backup", "bad-endpoint", "behind", "certificate-expired", "certificate-expires", "certificate-refused",
        "client-url", "clock-skew", "corrupt", "cut-off", "damaged-disk", "damaged-member", "defragmenting", "denied",
        "different-clusters", "different-voters", "disk-full", "even-voters", "foreign-member", "forgotten-learner",
        "fragmentation", "gateway", "heavy-client", "hot-key", "incomplete", "key-limit", "key-limits-differ",
        "key-limits-file", "leader-changes", "log-errors", "missing-link", "never-started", "no-compaction",
        "no-leader", "no-quorum", "no-space", "not-etcd", "not-running", "open-files", "open-peer-port",
        "peer-certificate", "peer-url", "plain-secrets", "quota", "runaway-kind", "slow-disk", "slow-network",
        "slow-watchers", "slow-writes", "stalled", "unequal-data", "unreachable", "version-skew", "writes-stall",
        "wrong-port", "wrong-scheme",
    ];

    public static IReadOnlyList<string> OfDirectories { get; } =
    [
        "corrupt", "damaged-database", "damaged-length", "damaged-log", "damaged-snapshot", "disk-full", "downgrade",
        "emptied", "fragmentation", "in-use", "learner", "log-behind", "lost-entries", "misplaced-log",
        "missing-database", "missing-log", "no-space", "not-a-data-directory", "rebuilt-database", "refused", "removed",
        "takeover-no", "takeover-unknown", "takeover-unsafe", "takeover-yes", "too-new", "too-old", "torn-write",
        "unfinished-recovery", "unfinished-restore", "unreadable", "v2-keys", "v2-proxy", "voters-differ", "way-back",
        "wrong-owner",
    ];
}
