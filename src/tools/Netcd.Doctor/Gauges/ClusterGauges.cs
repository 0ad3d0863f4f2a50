using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Gauges;

/// <summary>The members at one moment, and their work since the moment before. What is unknown is null.</summary>
public sealed record ClusterGauges(IReadOnlyList<MemberGauge> Members)
{
    /// <summary>The puts and deletes a second. Each member applies all of them.</summary>
    public double? Writes { get; private init; }

    /// <summary>The reads a second, on all members together.</summary>
    public double? Reads { get; private init; }

    /// <summary>The mean time of a sync of the log, on the slowest member.</summary>
    public double? SyncSeconds { get; private init; }

    /// <summary>The mean time of a backend commit, on the slowest member.</summary>
    public double? CommitSeconds { get; private init; }

    public double? Keys { get; private init; }

    /// <param name="seen">
    /// One round of answers. An endpoint's metrics may have the page of the round before too.
    /// </param>
    /// <param name="before">The members of the round before, who are shown as silent if nobody lists any.</param>
    public static ClusterGauges Of(Observations seen, IReadOnlyList<MemberGauge> before)
    {
        var cluster = new ClusterView(seen, CommandText.Plain);
        var applied = cluster.Answering.Max(static one => (long?)one.Status.AppliedIndex) ?? 0;
        List<MemberGauge> members =
        [
            .. cluster.Members.Select(one => new MemberGauge(one.Id, one.Listed.Name, one.Endpoint, one.Status)
            {
                Failure = one.Status is null ? one.Seen?.Failure : null,
                Program = one.Status is null ? null : one.Program,
                Lag = applied - (one.Status?.AppliedIndex ?? applied),
                QuotaBytes = cluster.Answering.FirstOrDefault(other => other.Id == one.Id)?.QuotaBytes ?? 0,
            }),
        ];
        var silent = before.Where(one => !cluster.HasMemberList && !members.Exists(other => other.Id == one.Id))
            .Select(one => new MemberGauge(one.Id, one.Name, one.Endpoint, Status: null)
            {
                Failure = seen.Endpoints.FirstOrDefault(other => other.Endpoint == one.Endpoint)?.Failure,
            });

        // A restart sets the counters back.
        var pages = cluster.Answering.Select(static one => one.Pages).Where(static one => one is [var a, var b]
            && b.At > a.At && a.Value(MetricNames.ProcessStart) == b.Value(MetricNames.ProcessStart)).ToList();
        return new ClusterGauges([.. members, .. silent])
        {
            Writes = pages.Max(static one => Rate(one, MetricNames.Puts) + Rate(one, MetricNames.Deletes)),
            Reads = pages.Count == 0 ? null : pages.Sum(static one => Rate(one, MetricNames.Ranges)),
            SyncSeconds = pages.Max(static one => Mean(one, MetricNames.Syncs)),
            CommitSeconds = pages.Max(static one => Mean(one, MetricNames.Commits)),
            Keys = cluster.Answering.Max(static one => one.Metric(MetricNames.Keys)),
        };
    }

    private static double? Rate(IReadOnlyList<MetricsSample> pages, string name) =>
        (pages[1].Value(name) - pages[0].Value(name)) / (pages[1].At - pages[0].At) is >= 0 and var rate ? rate : null;

    private static double? Mean(IReadOnlyList<MetricsSample> pages, string name) =>
        Durations.Of(name, pages[1], pages[0]) is { Count: > 0 } times ? times.MeanSeconds : null;
}
