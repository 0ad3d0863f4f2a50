using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>Round trips, clocks and elections.</summary>
internal static class TimingRules
{
    // The default heartbeat interval. It is also close to the bound of a bucket of the histogram of round trips.
    private const double RoundTripSecondsMax = 0.1024;
    private const int RoundTripsMin = 3;

    // etcd logs a warning beyond this.
    private const double ClockSecondsMax = 1;

    // A rolling restart causes up to two elections.
    private const int ElectionsMin = 3;
    private const double SecondsPerElectionMin = 15 * 60;

    private const double WriteSecondsMax = 0.5;

    public static IEnumerable<RuleResult> RoundTrips(ClusterView cluster)
    {
        var slow = cluster.Answering.Where(static one => Wait(one) >= RoundTripSecondsMax).ToList();
        var links = cluster.Answering.SelectMany(member => SlowLinks(cluster, member)).ToList();
        if (cluster.Voters.Count < 2 || slow.Count + links.Count == 0)
        {
            yield break;
        }

        yield return new Finding(
            "slow-network",
            Severity.Warning,
            slow.Count == 0 || slow.Exists(static one => one.Status.IsLeader)
                ? "Round trips between the members are slow."
                : $"Round trips between {Phrases.List(slow)} and the leader are slow.")
        {
            Evidence =
            [
                .. slow.Select(static one => $"The fastest linearizable read at {one} waited "
                    + $"{Phrases.Duration(Wait(one) ?? 0)} for the other members."),
                .. links,
            ],
            Consequence = "Writes and linearizable reads wait that long. Late heartbeats cause elections.",
            Next =
            [
                new("Measure the links between the machines of the members.", "ping -c 10 HOST"),
                new(
                    "If they must be that slow, set --heartbeat-interval to the round trip time, and "
                    + "--election-timeout to ten times that, on all members."),
            ],
        };
    }

    public static IEnumerable<RuleResult> SlowWrites(ClusterView cluster)
    {
        if (cluster.Leader is { Seen.Proposals.Seconds: { Count: > 1 } seconds } leader && IsCalm(leader)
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
                    Advice.SlowLog("each member"),
                    new("Also look for a lack of CPU time, lost packets, and a short --election-timeout."),
                ],
            };
        }
    }

    private static (MemberView Member, ClockOffset Clock)[] NoClocks => [];

    // Calls that waited for an election say nothing about the network.
    private static bool IsCalm(AnsweringMember member) =>
        member.FirstStatus.HasLeader && member.FirstStatus.Term == member.Status.Term;

    // The fastest of several reads is free of the delays that load causes now and then.
    private static double? Wait(AnsweringMember member) =>
        member.Seen is { QuorumReads.Seconds: { Count: > 1 } quorum, LocalReads.Seconds: { Count: > 0 } local }
        && IsCalm(member) && !MembershipRules.IsStuck(member)
            ? quorum.Min() - local.Min()
            : null;

    // Members measure their links twice a minute, since their start. Reads show whether a link to the leader is well
    // now.
    private static IEnumerable<string> SlowLinks(ClusterView cluster, AnsweringMember member) =>
        from peer in cluster.Answering
        where member.Pages.Count > 0
        where !(member.Status.IsLeader && Wait(peer) < RoundTripSecondsMax)
            && !(peer.Status.IsLeader && Wait(member) < RoundTripSecondsMax)
        let trips = Durations.Of(MetricNames.RoundTrips, member.Pages[^1], peer: peer.Id)
        where trips.Count >= RoundTripsMin && trips.ShareAbove(RoundTripSecondsMax) > 0.5
        select $"Since the start of {member}, a round trip to {peer} took {Phrases.Duration(trips.MeanSeconds)} on "
            + "average.";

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
