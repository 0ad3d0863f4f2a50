using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>The speed of the members' disks.</summary>
internal static class DiskRules
{
    // etcd's authors want syncs below 10 ms. The limits are bounds of the histogram's buckets.
    private const double SyncSecondsMax = 0.032;
    private const double LastingSyncSecondsMax = 0.016;
    private const double StallSeconds = 0.512;
    private const double StallShareMax = 0.01;
    private const double CommitSecondsMax = 0.256;

    private const int SyncsMin = 3;
    private const int LastingSyncsMin = 20;

    public static IEnumerable<RuleResult> SlowSyncs(ClusterView cluster)
    {
        var measured = cluster.Answering.Where(static one => one.Pages.Count > 1).ToList();
        var slow = measured.FindAll(static one => Slowness(one) is not null);
        if (slow.Count > 0)
        {
            yield return Found(
                cluster, slow, Severity.Warning, $"The disk of {Phrases.List(slow)} is slow.",
                slow.Select(Slowness).OfType<string>());
        }

        var stalled = measured.Except(slow).Where(static one => Lasting(one) is { Count: >= LastingSyncsMin } syncs
            && syncs.ShareAbove(StallSeconds) > StallShareMax).ToList();
        if (stalled.Count > 0)
        {
            yield return Found(
                cluster, stalled, Severity.Note, $"The disk of {Phrases.List(stalled)} has been slow at times.",
                stalled.Select(static one => $"Since the start of {one}, "
                    + $"{Phrases.Percent(Lasting(one).ShareAbove(StallSeconds))} of its syncs took over half a "
                    + "second."));
        }

        var idle = measured.Except(slow).Where(static one => Recent(one, MetricNames.Syncs).Count < SyncsMin);
        foreach (var skipped in CoverageRules.Skipped(
            idle, "the present speed of the disk", static _ => "too few syncs"))
        {
            yield return skipped;
        }
    }

    /// <summary>Whether reads may have waited for its disk, even if there were too few syncs for a finding.</summary>
    public static bool IsSlow(AnsweringMember member) => member.Pages.Count > 1
        && (Slowness(member) is not null
            || Recent(member, MetricNames.Syncs) is { Count: < SyncsMin, MeanSeconds: > SyncSecondsMax });

    private static Durations Recent(AnsweringMember member, string metric) =>
        Durations.Of(metric, member.Pages[^1], member.Pages[0]);

    private static Durations Lasting(AnsweringMember member) => Durations.Of(MetricNames.Syncs, member.Pages[^1]);

    // The median decides, because a healthy disk has a slow sync now and then.
    private static string? Slowness(AnsweringMember member)
    {
        var (recent, lasting) = (Recent(member, MetricNames.Syncs), Lasting(member));
        var commits = Recent(member, MetricNames.Commits);
        var isLasting = lasting.Count >= LastingSyncsMin && lasting.ShareAbove(LastingSyncSecondsMax) > 0.5;
        var isSlowNow = recent.Count >= SyncsMin
            ? recent.ShareAbove(isLasting ? LastingSyncSecondsMax : SyncSecondsMax) > 0.5
            : recent.MeanSeconds > StallSeconds;
        static string Mean(Durations some) =>
            $"took {Phrases.Duration(some.MeanSeconds)} on average ({Phrases.Number(some.Count)} of them).";
        return isSlowNow ? $"During the check, the log syncs of {member} {Mean(recent)} They should take under 10 ms."
            : isLasting && recent.Count < SyncsMin ? $"Since the start of {member}, its log syncs {Mean(lasting)}"
            : commits.Count >= SyncsMin && commits.ShareAbove(CommitSecondsMax) > 0.5
                ? $"During the check, the database commits of {member} {Mean(commits)}"
                : null;
    }

    private static Finding Found(
        ClusterView cluster, List<AnsweringMember> members, Severity severity, string summary,
        IEnumerable<string> evidence) => new("slow-disk", severity, summary)
        {
            Evidence = [.. evidence],
            Consequence = "Every write waits until most members have synced it. A leader with a slow disk can lose "
                + "its leadership.",
            Next =
            [
                .. severity == Severity.Note ? [] : Advice.MoveLeader(cluster, members),
                new("On that machine, find what else uses the disk, such as backups or image pulls.", "iostat -x 1 5"),
                new("Give the data directory, or at least --wal-dir, an SSD of its own."),
            ],
        };
}
