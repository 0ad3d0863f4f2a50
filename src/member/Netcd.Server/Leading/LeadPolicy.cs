using Netcd.Base;
using Netcd.Base.TestBuilds;
using static Netcd.Server.Leading.HandOverReason;

namespace Netcd.Server.Leading;

/// <summary>Decides whether the lead moves, and to whom (ADR 24). Pure. All times count election timeouts.</summary>
internal static class LeadPolicy
{
    /// <summary>With equal disks an entry takes at most twice as long at a member that has just begun a sync.</summary>
    internal const int SlowFactor = 4;

    /// <summary>A member keeps up if it writes an entry in this time.</summary>
    internal const double KeepUpTime = 0.5;

    /// <summary>From this length of a stall on, the leader finds out whether the others can write.</summary>
    internal const double StallTime = 0.4;

    // A little less than etcd's followers wait at least for a silent leader, and a little more than on average.
    private const double HungTime = 0.8;
    private const double HungTimeIfDeclined = 1.5;

    // A transfer that fails holds up all writes for one election timeout.
    private const double UrgentPause = 1.5;
    private const double UrgentWaitForAnswers = 0.1;
    private const double EvidenceAgeMax = 5;
    private const int DoublingsMax = 6;

    internal enum Move
    {
        Wait,
        TimeAnEntry,
        Transfer,
        NoSuccessor,
    }

    private static int FirstRest => Knob.Of(60, least: 2);

    /// <summary>For how long a member declines after it has given up so many terms because of its disk.</summary>
    internal static double Rest(int terms) => terms == 0 ? 0 : FirstRest << Math.Min(terms - 1, DoublingsMax);

    internal static (Move Move, MemberId Target) Decide(HandOverReason reason, LeadView view)
    {
        // A follower with a priority asks for the lead itself. Otherwise a third member gets it.
        var (isAsking, leader) = (reason == Priority && view.Leader != view.Self, view.Find(view.Leader));
        var candidates = view.Voters.Where(voter => voter != leader && (voter.Id == view.Self) == isAsking
            && (reason != Priority || voter.Standing?.Priority > leader?.Standing?.Priority)).ToList();
        var best = candidates.Where(voter => MaySucceed(voter, reason, view))
            .OrderBy(static voter => (voter.Tries, voter.Standing?.Declines != false, !(voter.Took < KeepUpTime)))
            .ThenByDescending(static voter => voter.Standing?.Priority).FirstOrDefault();

        var lacksEvidence = reason is Priority or SlowDisk && candidates.Count > 0 && view.Ages.Timed > EvidenceAgeMax;
        if (reason == HungDisk)
        {
            // An election needs votes on disk within its timeout. Nothing is known of a voter that is out of reach, or
            // waits for this disk.
            bool HaveVoted(double within) => view.Voters.Count / 2
                < candidates.Count(voter => voter.Took < within || !voter.IsConnected || voter.NeedsDisk);
            best = HaveVoted(within: 1) ? best : null;

            // Disks on shared storage stall together, so only an entry from the middle of a stall counts. Followers
            // that were late with it may have recovered since.
            lacksEvidence = view.OwnTook - view.Ages.Timed < 0.9 * StallTime
                || (best is null && view.Ages.Timed > HungTimeIfDeclined && HaveVoted(double.MaxValue));
        }

        return MustWait(reason, view) ? (Move.Wait, default)
            : lacksEvidence ? (Move.TimeAnEntry, default)
            : best is not null ? (Move.Transfer, best.Id)
            : (view.AwaitsAnswers && reason != Stop ? Move.Wait : Move.NoSuccessor, default);
    }

    // etcd's move-leader looks once in a tick whether its target leads, and would miss a very short term.
    private static bool MustWait(HandOverReason reason, LeadView view) => reason >= HungDisk
        ? (view.AwaitsAnswers && view.Ages.Question < UrgentWaitForAnswers && reason != HungDisk)
            || (view.Ages.Attempt < UrgentPause && view.Voters.Any(static voter => voter.Tries > 0))
        : view.AwaitsAnswers || view.Ages.Leader < 1
            || (view.Attempts > 0 && view.Ages.Attempt < 1 << Math.Min(view.Attempts, DoublingsMax));

    private static bool MaySucceed(LeadView.Voter voter, HandOverReason reason, LeadView view)
    {
        var (isWilling, isQuicker) = (voter.Standing is { Declines: false }, SlowFactor * voter.Took < view.OwnTook);
        return voter.Standing is not ({ IsQuarantined: true } or { IsUnfit: true }) && reason switch
        {
            Stop => voter.IsConnected || voter.Standing is not null,
            Quarantine or LostEntries => voter.Standing is not null,
            HungDisk => isQuicker && view.OwnTook >= (isWilling ? HungTime : HungTimeIfDeclined),

            // An election needs the disks of a quorum.
            _ => isWilling && view.QuorumTook < KeepUpTime && (reason == SlowDisk ? isQuicker : voter.Took < KeepUpTime),
        };
    }
}
