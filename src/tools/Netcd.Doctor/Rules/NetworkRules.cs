using Netcd.Doctor.Cluster;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Results;

namespace Netcd.Doctor.Rules;

/// <summary>The round trips between the members, as linearizable reads and the members' own probes show them.</summary>
internal static class NetworkRules
{
    // The default heartbeat interval.
    private const double RoundTripSecondsMax = 0.1;
    private const double NoteSeconds = 0.05;

    // In a busy cluster, a read also waits for the entries before it. The members' probes must then agree. They show
    // a smoothed time that starts at zero, so their limit is low.
    private const double BusyEntriesPerSecond = 500;
    private const double ProbeSecondsMax = 0.02;

    // A bound of the histogram's buckets.
    private const double PastSecondsMax = 0.1024;
    private const int PastProbesMin = 3;

    public static IEnumerable<RuleResult> RoundTrips(ClusterView cluster)
    {
        // A follower's read goes to the leader, which may then wait for a round trip of its own.
        var ofLeader = cluster.Leader is { } leader && !AnswersAtOnce(cluster, leader) ? Wait(leader) ?? 0 : 0;
        double TripOf(AnsweringMember member) => (Wait(member) ?? 0) - (member.Status.IsLeader ? 0 : ofLeader);
        var waiting = cluster.Answering.Where(one => cluster.Members.Count > 1 && TripOf(one) >= NoteSeconds).ToList();
        var slowDisks = cluster.Answering.Where(DiskRules.IsSlow).ToList();

        // A follower waits for itself and the leader, and the leader for any follower that its quorum needs.
        static bool WaitsFor(AnsweringMember one, AnsweringMember disk) =>
            disk == one || disk.Status.IsLeader || one.Status.IsLeader;
        var busy = waiting.FindAll(one =>
            slowDisks.Exists(disk => WaitsFor(one, disk)) || (IsBusy(cluster) && !ProbesAgree(cluster, one)));
        var slow = waiting.Except(busy).ToList();
        if (slow.Count > 0)
        {
            var finding = Found(
                slow.Max(TripOf) >= RoundTripSecondsMax ? Severity.Warning : Severity.Note,
                slow.Exists(static one => one.Status.IsLeader)
                    ? "Round trips between the members are slow."
                    : $"Round trips between {Phrases.List(slow)} and the leader are slow.",
                slow.Select(
                    one => $"Even the fastest linearizable read at {one} waited {Phrases.Duration(TripOf(one))} "
                    + $"for the way to {(one.Status.IsLeader ? "a quorum" : "the leader")} and back."));
            yield return WithDoubt(finding, [.. cluster.Answering
                .Where(disk => disk.Pages.Count < 2 && slow.Exists(one => WaitsFor(one, disk)))]);
        }
        else if (cluster.Answering.SelectMany(member => Past(cluster, member)).ToList() is [_, ..] past)
        {
            yield return Found(Severity.Note, "Round trips between some members have been slow.", past);
        }

        var reason = $"reads wait there, but {(slowDisks.Count > 0 ? "a disk is so slow" : "the cluster is so busy")} "
            + "that this may be for the writes before them";
        foreach (var skipped in CoverageRules.Skipped(busy, "the round trips", _ => reason))
        {
            yield return skipped;
        }
    }

    private static Finding WithDoubt(Finding finding, List<AnsweringMember> unmeasured) => unmeasured.Count == 0
        ? finding
        : finding with
        {
            Evidence =
            [
                .. finding.Evidence,
                $"The disk of {Phrases.List(unmeasured)} could not be measured. A slow disk delays reads too.",
            ],
            Next = [.. finding.Next, Advice.SlowLog(Phrases.List(unmeasured))],
        };

    // With up to three voters, the releases of netcd that have a loop for the log need no round trip of their own.
    private static bool AnswersAtOnce(ClusterView cluster, AnsweringMember leader) =>
        cluster.Voters.Count <= 3 && leader.Pages is [.., var page] && page.Series(MetricNames.LoopSteps)
            .Any(static one => one.Key.Contains("loop=\"log writer\"", StringComparison.Ordinal));

    // The fastest of several reads is free of the delays that come and go.
    private static double? Wait(AnsweringMember member) =>
        member.Seen is { QuorumReads.Seconds: { Count: > 1 } quorum, LocalReads.Seconds: { Count: > 0 } local }
        && member.IsCalm && !MembershipRules.IsStuck(member)
            ? quorum.Min() - local.Min()
            : null;

    private static bool IsBusy(ClusterView cluster) => cluster.Answering.Any(static one =>
        one.Status.AppliedIndex - one.FirstStatus.AppliedIndex
        > BusyEntriesPerSecond * (one.Status.At - one.FirstStatus.At));

    private static Durations? Probes(AnsweringMember member, AnsweringMember to) =>
        member.Pages is [.., var page] ? Durations.Of(MetricNames.RoundTrips, page, peer: to.Id) : null;

    private static bool ProbesAgree(ClusterView cluster, AnsweringMember member) => cluster.Answering.Any(peer =>
        Probes(member, peer)?.MeanSeconds >= ProbeSecondsMax || Probes(peer, member)?.MeanSeconds >= ProbeSecondsMax);

    // The probes count since the start of a member, so they cannot show that a link is still slow.
    private static IEnumerable<string> Past(ClusterView cluster, AnsweringMember member) =>
        from peer in cluster.Answering
        let trips = Probes(member, peer)
        where trips is { Count: >= PastProbesMin } && trips.ShareAbove(PastSecondsMax) > 0.5
        select $"Since the start of {member}, a round trip to {peer} took {Phrases.Duration(trips.MeanSeconds)} on "
            + "average.";

    private static Finding Found(Severity severity, string summary, IEnumerable<string> evidence) =>
        new("slow-network", severity, summary)
        {
            Evidence = [.. evidence],
            Consequence = "Writes and linearizable reads wait that long. Late heartbeats cause elections.",
            Next =
            [
                new("Measure the links between the machines of the members.", "ping -c 10 HOST"),
                new(
                    "If a round trip must take longer than --heartbeat-interval, raise that to the round trip time, "
                    + "and --election-timeout to ten times as much, on all members."),
            ],
        };
}
