using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Server.Loops.Peers;
using static Netcd.Server.Loops.Leading.HandOverReason;

namespace Netcd.Server.Loops.Leading;

/// <summary>
/// Decides whether the lead moves, and to whom, as a pure function of what a member has observed (ADR 24). The voters
/// are listed with the longest connected first. All times count election timeouts.
/// </summary>
internal sealed record LeadPolicy(
    HandOverReason Reason, MemberId Self, MemberId Leader, IReadOnlyList<LeadPolicy.Voter> Voters,
    bool AwaitsAnswers, double QuestionAge, double LeaderAge, double TimedEntryAge, double? QuorumTook, double Stall,
    int Attempts, double AttemptAge)
{
    // With equal disks an entry takes at most twice as long at one member, which has just begun another sync.
    internal const int SlowFactor = 4;
    internal const double KeepUpTime = 0.5;
    internal const double StallMin = 0.4;

    // A little less than etcd's followers wait at least for a silent leader, and a little more than on average.
    private const double HungTime = 0.8;
    internal const double HungTimeIfDeclined = 1.5;

    // Nobody renews leases during an election, so a hung leader is better than a wait for a still slower voter.
    private const double VoteTimeMax = 4;

    // A transfer that fails holds up all writes for one election timeout.
    private const double RetryTime = 1.5;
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

    // An urgent reason waits only briefly for answers. The others leave a new leader in place for a moment, because
    // etcd's move-leader looks only once in a tick whether its target leads.
    private bool MustWait => Reason is HungDisk or Quarantine or Stop
        ? (AwaitsAnswers && QuestionAge < 0.1) || (AttemptAge < RetryTime && Voters.Any(static one => one.Tries > 0))
        : AwaitsAnswers || LeaderAge < 1 || (Attempts > 0 && AttemptAge < 1 << Math.Min(Attempts, DoublingsMax));

    /// <summary>For how long a member declines after it has given up so many terms because of its disk.</summary>
    internal static double Rest(int terms) => terms == 0 ? 0 : FirstRest << Math.Min(terms - 1, DoublingsMax);

    internal (Move Move, MemberId Target) Decide()
    {
        // A follower with a priority asks for the lead itself. For any other reason, a member proposes another one.
        var isAsking = Reason == Priority && Leader != Self;
        var candidates = Voters.Where(voter => voter.Id != Leader && (voter.Id == Self) == isAsking
            && (Reason != Priority || voter.Standing?.Priority > Find(Leader)?.Standing?.Priority)).ToList();
        var best = candidates.Where(MaySucceed)
            .OrderBy(static voter => (voter.Tries, voter.Standing?.Declines != false, !(voter.Took < KeepUpTime)))
            .ThenByDescending(static voter => voter.Standing?.Priority).FirstOrDefault();
        return MustWait ? (Move.Wait, default)
            : candidates.Count > 0 && LacksEvidence(hasSuccessor: best is not null) ? (Move.TimeAnEntry, default)
            : best is not null ? (Move.Transfer, best.Id)
            : (AwaitsAnswers && Reason != Stop ? Move.Wait : Move.NoSuccessor, default);
    }

    private bool MaySucceed(Voter voter) => voter.Standing is not ({ IsQuarantined: true } or { IsUnfit: true })
        && Reason switch
        {
            Stop => voter.IsConnected || voter.Standing is not null,
            Quarantine or LostEntries => voter.Standing is not null,
            HungDisk => Stall >= (voter.Standing is { Declines: false } ? HungTime : HungTimeIfDeclined)
                && SlowFactor * voter.Took < Stall && MayOthersVote(within: VoteTimeMax),
            _ => voter.Standing is { Declines: false } && QuorumTook < KeepUpTime
                && voter.Took < (Reason == SlowDisk ? (Find(Self)?.Took ?? TimedEntryAge) / SlowFactor : KeepUpTime),
        };

    // Disks on shared storage stall together, so only an entry from the middle of a stall counts. Followers that were
    // late with it may have recovered since. Without a stall, only a new entry shows that no disk has stalled unseen.
    private bool LacksEvidence(bool hasSuccessor) => Reason == HungDisk
        ? Stall - TimedEntryAge < 0.9 * StallMin
            || (!hasSuccessor && TimedEntryAge > RetryTime && MayOthersVote(within: double.MaxValue))
        : Reason is Priority or SlowDisk && TimedEntryAge > (hasSuccessor ? KeepUpTime : EvidenceAgeMax)
            && (hasSuccessor || Voters.All(voter => voter.IsConnected || voter.Id == Self));

    // A vote needs a disk. Nothing is known of a voter that is out of reach, or waits for the leader's disk.
    private bool MayOthersVote(double within) => Voters.Count / 2 < Voters.Count(voter => voter.Id != Self
        && (voter.Took < within || voter is { IsConnected: false, Standing: null } or { NeedsDisk: true }));

    private Voter? Find(MemberId id) => Voters.FirstOrDefault(voter => voter.Id == id);

    /// <summary>A voter's answer, its time for the timed entry, and how often it was chosen in this term.</summary>
    internal sealed record Voter(
        MemberId Id, LeaderStanding? Standing, double? Took, int Tries, bool IsConnected, bool NeedsDisk);
}

/// <summary>Why a member wants another leader.</summary>
internal enum HandOverReason
{
    None,
    Priority,
    LostEntries,
    SlowDisk,
    HungDisk,
    Quarantine,
    Stop,
}
