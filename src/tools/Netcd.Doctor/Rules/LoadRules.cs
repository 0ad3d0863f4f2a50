using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Clients that burden the cluster.</summary>
internal static class LoadRules
{
    // Kubernetes compacts every five minutes. Until then, the store keeps every revision of a key.
    private const double CompactionSeconds = 300;
    private const double QuotaShareMax = 0.1;
    private const long UsualQuotaBytes = 2L << 30;

    private const int PutsMin = 10;
    private const double PutsPerSecondMax = 50;
    private const double PutShareMax = 0.3;

    private const double OpenFilesShareMax = 0.8;

    public static IEnumerable<RuleResult> HotKeys(ClusterView cluster)
    {
        if (cluster.Observations.Writes is not { Failure: null, Seconds: > 0 } writes)
        {
            if (cluster.Answering.Count > 0)
            {
                var failure = cluster.Observations.Writes?.Failure;
                yield return new SkippedCheck(
                    "hot keys", failure is null ? "no member could be watched" : CoverageRules.Reason(failure));
            }

            yield break;
        }

        var quota = cluster.Answering.Select(static one => one.QuotaBytes).Where(static bytes => bytes > 0)
            .DefaultIfEmpty(UsualQuotaBytes).Min();
        bool Fills(WrittenKey key) => key.Bytes / writes.Seconds * CompactionSeconds >= quota * QuotaShareMax;
        var hot = writes.Keys.Where(key => key.Puts >= PutsMin && key.Puts >= writes.Puts * PutShareMax
                && (Fills(key) || key.Puts / writes.Seconds >= PutsPerSecondMax))
            .OrderByDescending(static key => key.Bytes).ToList();
        if (hot is not [var first, ..])
        {
            yield break;
        }

        yield return new Finding(
            "hot-key",
            Fills(first) ? Severity.Warning : Severity.Note,
            $"The key {first.Key} is written {Phrases.Number(first.Puts / writes.Seconds)} times a second.")
        {
            Evidence =
            [
                .. hot.Select(key => $"{key.Key} got {Phrases.Number(key.Puts)} of {Phrases.Number(writes.Puts)} puts "
                    + $"in {Phrases.Duration(writes.Seconds)}, with {Phrases.Bytes(key.Bytes)}."),
                .. ClientFacts.BusiestWriter(cluster),
            ],
            Consequence = $"At this rate it adds {Phrases.Bytes(first.Bytes / writes.Seconds * CompactionSeconds)} "
                + "of history in five minutes, and each of its watchers gets every put.",
            Next =
            [
                new(
                    "Find the client that writes it, and slow it down. Its value may tell.",
                    first.Key.Contains('\\') ? null : cluster.Etcdctl($"get -- {CommandText.Quote(first.Key)}")),
            ],
        };
    }

    /// <summary>A watcher that catches up is slow for a moment, so both pages must show one.</summary>
    public static IEnumerable<RuleResult> SlowWatchers(ClusterView cluster) => cluster.Answering
        .Where(
        static one => one.Pages.Count > 1 && one.Pages.All(static page => page.Value(MetricNames.SlowWatchers) > 0))
        .Select(member => new Finding("slow-watchers", Severity.Warning, $"Watchers of {member} do not keep up.")
        {
            Evidence =
            [
                $"{Phrases.Number(member.Metric(MetricNames.SlowWatchers) ?? 0)} of its "
                + $"{Phrases.Count(member.Metric(MetricNames.Watchers) ?? 0, "watcher")} stayed behind during the "
                + "check.",
                .. ClientFacts.Slowest(member),
            ],
            Consequence = "Their clients act on old data. After the next compaction they must read all keys again.",
            Next =
            [
                member.Seen.Laggards is null
                    ? new(
                        $"On the machine of {member}, find the clients with a long Send-Q. Restart them, or give them "
                        + "CPU time.",
                        "ss -tnp | grep etcd | sort -k3 -n | tail")
                    : new(
                        "Restart the clients that lag, or give them CPU time.",
                        cluster.Etcdctl("clients --cluster --sort=lag")),
            ],
        });

    public static IEnumerable<RuleResult> OpenFiles(ClusterView cluster) => cluster.Answering
        .Where(static one => one.Metric(MetricNames.OpenFilesMax) is > 0 and var limit
            && one.Metric(MetricNames.OpenFiles) > limit * OpenFilesShareMax)
        .Select(static member => new Finding("open-files", Severity.Warning, $"{member} runs out of file descriptors.")
        {
            Evidence =
            [
                $"It uses {Phrases.Number(member.Metric(MetricNames.OpenFiles) ?? 0)} of "
                + $"{Phrases.Number(member.Metric(MetricNames.OpenFilesMax) ?? 0)}.",
            ],
            Consequence = "At the limit, new connections wait.",
            Next = FindLeak(member.Member),
        });

    public static Remedy[] FindLeak(MemberView member) =>
    [
        new(
            $"On the machine of {member}, find a client that leaks connections, and restart it.",
            "ss -tnp | grep etcd"),
        new("If there is none, raise LimitNOFILE, and restart one member at a time."),
    ];
}
