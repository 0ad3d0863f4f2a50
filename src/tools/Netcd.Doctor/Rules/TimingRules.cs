using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Slow writes, clocks and elections.</summary>
internal static class TimingRules
{
    // etcd logs a warning beyond this.
    private const double ClockSecondsMax = 1;

    // A rolling restart causes up to two elections.
    private const int ElectionsMin = 3;
    private const double SecondsPerElectionMin = 15 * 60;

    private const double WriteSecondsMax = 0.5;

    public static IEnumerable<RuleResult> SlowWrites(ClusterView cluster)
    {
        if (cluster.Leader is { Seen.Proposals.Seconds: { Count: > 1 } seconds } leader && leader.IsCalm
            && seconds.Min() - (leader.Seen.LocalReads?.Seconds.DefaultIfEmpty().Min() ?? 0) >= WriteSecondsMax)
        {
            yield return new Finding("slow-writes", Severity.Warning, "Writes are slow.")
            {
                Evidence = [$"The fastest request through the log of {leader} took {Phrases.Duration(seconds.Min())}."],
                Consequence = "Clients wait, and may time out.",
                Next = [Advice.SlowLog(leader)],
            };
        }
        else if (cluster.HasQuorum && cluster.Leader?.Seen.Proposals is null or { Failure.Kind: FailureKind.Denied })
        {
            yield return new SkippedCheck(
                "the speed of writes",
                cluster.Leader?.Seen.Proposals?.Failure is { } denial
                    ? CoverageRules.Reason(denial)
                    : "no leader was asked");
        }
    }

    public static IEnumerable<RuleResult> Clocks(ClusterView cluster)
    {
        var clocks = cluster.Members
            .SelectMany(static one => (one.PeerPort?.Clock ?? one.Seen?.Clock) is { } clock ? [(one, clock)] : NoClocks)
            .OrderBy(static one => one.Clock.SecondsMin).ToList();
        if (clocks.Count > 1 && clocks[^1].Clock.SecondsMin - clocks.Min(static one => one.Clock.SecondsMax) is
            > ClockSecondsMax and var gap)
        {
            yield return new Finding(
                "clock-skew", Severity.Warning, $"The members' clocks differ by at least {Phrases.Duration(gap)}.")
            {
                Evidence = [.. clocks.Select(static one => Describe(one.Member, one.Clock))],
                Consequence = "Certificates and signed tokens may be refused, and the times of log lines mislead.",
                Next = [new("On each machine, check that the clock is synchronized.", "timedatectl")],
            };
        }

        var unknown =
            cluster.Answering.Where(one => cluster.Members.Count > 1 && !clocks.Exists(c => c.Member == one.Member));
        foreach (var skipped in CoverageRules.Skipped(unknown, "the clock", static _ => "no answer had a time"))
        {
            yield return skipped;
        }
    }

    public static IEnumerable<RuleResult> LeaderChanges(ClusterView cluster)
    {
        var evidence = cluster.Answering.Select(member => Elections(cluster, member)).OfType<string>().ToList();
        if (evidence.Count > 0)
        {
            yield return new Finding("leader-changes", Severity.Warning, "The leader keeps changing.")
            {
                Evidence = evidence,
                Consequence = "Requests wait or fail during each election.",
                Next =
                [
                    new("If you moved or restarted the leader that often yourself, nothing is wrong."),
                    Advice.SlowLog("each member"),
                    new("Also look for a lack of CPU time, lost packets, and a short --election-timeout."),
                ],
            };
        }
    }

    private static (MemberView Member, ClockOffset Clock)[] NoClocks => [];

    private static string Describe(MemberView member, ClockOffset clock) =>
        (clock.SecondsMin + clock.SecondsMax) / 2 is var offset && clock is { SecondsMin: <= 0, SecondsMax: >= 0 }
            ? $"The clock of {member} agrees with that of this machine."
            : $"The clock of {member} is about {Phrases.Duration(Math.Abs(offset))} "
                + $"{(offset > 0 ? "ahead of" : "behind")} that of this machine.";

    // The first leader that a member sees counts as a change.
    private static string? Elections(ClusterView cluster, AnsweringMember member) =>
        member.Growth(MetricNames.LeaderChanges) is >= 2 and var recent
            ? $"{member} saw {Phrases.Count(recent, "new leader")} during the check."
            : member.Metric(MetricNames.LeaderChanges) - 1 is >= ElectionsMin and var all
            && member.SecondsSince(MetricNames.ProcessStart, cluster.Observations.Time) is { } uptime
            && uptime / all < SecondsPerElectionMin
                ? $"{member} saw {Phrases.Count(all, "new leader")} in the {Phrases.Duration(uptime)} since its start."
                : null;
}
