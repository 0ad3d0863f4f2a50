using Netcd.Base;
using Netcd.Server.Changes;

namespace Netcd.Server.Leading;

/// <summary>What a member has observed. Times count election timeouts.</summary>
/// <param name="Self">The member. It is among the voters, unless it is a learner.</param>
/// <param name="Leader">The leader that it knows.</param>
/// <param name="Voters">All voters, the longest connected first.</param>
/// <param name="AwaitsAnswers">Whether more standings may arrive.</param>
/// <param name="OwnTook">How long its disk needs for an entry, or has been stalled.</param>
/// <param name="QuorumTook">How long the timed entry took until it was committed.</param>
/// <param name="Ages">How old the leader, the timed entry, the question for standings and its last attempt are.</param>
/// <param name="Attempts">Its recent attempts to move the lead.</param>
internal sealed record LeadView(
    MemberId Self, MemberId Leader, IReadOnlyList<LeadView.Voter> Voters, bool AwaitsAnswers, double OwnTook,
    double? QuorumTook, (double Leader, double Timed, double Question, double Attempt) Ages, int Attempts)
{
    internal Voter? Find(MemberId id) => Voters.FirstOrDefault(voter => voter.Id == id);

    /// <summary>
    /// A voter's answer, how long it took for the timed entry, how often it was chosen in this term, and whether it
    /// waits for entries or a snapshot from the leader's disk.
    /// </summary>
    internal sealed record Voter(
        MemberId Id, LeaderStanding? Standing, double? Took, int Tries, bool IsConnected, bool NeedsDisk);
}
