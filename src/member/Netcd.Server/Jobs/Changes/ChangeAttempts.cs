using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Jobs.Changes;

/// <summary>Repeats the check and the proposal of a change of members while other changes come first.</summary>
internal sealed class ChangeAttempts(MemberCore core, RequestIntake intake)
{
    /// <param name="attempt">
    /// Checks a change against the given configuration and the members, and proposes it. It returns null if another
    /// change came first: see <see cref="ChangeBasis"/>.
    /// </param>
    internal async Task<MemberChange> RunAsync(Func<ConfState, Task<MemberChange?>> attempt)
    {
        var started = core.Options.Time.GetTimestamp();
        while (core.Options.Time.GetElapsedTime(started) < core.Options.RequestTimeout)
        {
            if (await attempt(core.Cluster.Configuration) is { } change)
            {
                return change;
            }

            await intake.WaitAppliedAsync();
        }

        return MemberChange.Refused(Refusal.Timeout);
    }

    internal Task<MemberChange?> ProposeAsync(
        ConfChangeType type, MemberId id, byte[] context, ConfState basis, CancellationToken cancellation) =>
        intake.ProposeChangeAsync(type, id, context, ChangeBasis.Of(basis), cancellation);

    /// <summary>Proposes new peer URLs for a member.</summary>
    internal Task<MemberChange> UpdateAsync(
        MemberId id, IReadOnlyList<string> peerUrls, CancellationToken cancellation) => RunAsync(basis =>
    {
        // Older releases adopt what this says about learners, and newer ones ignore it. So it repeats what is listed.
        var isLearner = basis.Learners.Contains(id) && core.Cluster.IsLearner(id);
        var member = new ClusterMember(id, string.Empty, ClusterIdentity.Sorted(peerUrls), [], isLearner);
        return ProposeAsync(ConfChangeType.UpdateNode, id, MemberJson.Write(member), basis, cancellation);
    });
}
