using Netcd.Base;
using Netcd.Server.Loops.Peers;

namespace Netcd.Server.Jobs.Changes;

/// <summary>
/// Checks whether a change of membership leaves a working quorum (--strict-reconfig-check). Thread safe. Upstream:
/// mayAddMember and similar functions in server/etcdserver/server.go, IsReadyTo… in
/// server/etcdserver/api/membership/cluster.go.
/// </summary>
internal sealed class ReconfigurationCheck(PeerHealth peers, TimeProvider time)
{
    // A peer counts as healthy once it has been heard from for this long.
    private static readonly TimeSpan HealthInterval = TimeSpan.FromSeconds(5);

    /// <param name="members">The members before the change.</param>
    /// <param name="isLearner">Whether the new one is a learner.</param>
    /// <param name="unfit">Members that do not count as healthy, even if they are connected.</param>
    internal Refusal MayAdd(IReadOnlyList<ClusterMember> members, bool isLearner, params IEnumerable<MemberId> unfit)
    {
        var (voters, started) = CountVoters(members, except: MemberId.None);
        if (!isLearner && !IsReadyToAdd(voters + 1, started))
        {
            return Refusal.MemberNotEnoughStarted;
        }

        // The new member does not exist yet, so it counts as down. A cluster of one member may always grow.
        return voters == 1 || CountHealthy(members, unfit) >= QuorumOf(voters + 1) ? Refusal.None : Refusal.Unhealthy;
    }

    internal Refusal MayPromote(IReadOnlyList<ClusterMember> members)
    {
        var (voters, started) = CountVoters(members, except: MemberId.None);
        return started + 1 >= QuorumOf(voters + 1) ? Refusal.None : Refusal.MemberNotEnoughStarted;
    }

    /// <param name="members">The members before the change.</param>
    /// <param name="id">The one to remove.</param>
    /// <param name="unfit">Members that do not count as healthy, even if they are connected.</param>
    internal Refusal MayRemove(IReadOnlyList<ClusterMember> members, MemberId id, params IEnumerable<MemberId> unfit)
    {
        if (members.Any(member => member.Id == id && member.IsLearner))
        {
            return Refusal.None;
        }

        var (left, started) = CountVoters(members, except: id);
        if (started < QuorumOf(left))
        {
            return Refusal.MemberNotEnoughStarted;
        }

        // A member that is down is not part of the working quorum.
        if (!peers.IsHeardFrom(id))
        {
            return Refusal.None;
        }

        var voters = members.Count(member => !member.IsLearner);
        var others = CountHealthy(members, unfit.Except([id])) - 1;
        return others >= 1 + ((voters - 1) / 2) ? Refusal.None : Refusal.Unhealthy;
    }

    /// <summary>Returns etcd's message about a refused change.</summary>
    /// <param name="change">"add", "remove" or "promote".</param>
    /// <param name="refusal">The reason.</param>
    internal static string Explain(string change, Refusal refusal) => refusal switch
    {
        Refusal.MemberNotEnoughStarted => $"rejecting member {change} request; not enough healthy members",
        Refusal.Unhealthy => $"rejecting member {change} request; local member has not been connected to "
            + $"{(change == "add" ? "majority" : "all")} peers, reconfigure breaks active quorum",
        _ => $"rejecting member {change} request",
    };

    private static int QuorumOf(int voters) => (voters / 2) + 1;

    // If the only member has started, the new one can only form a quorum with it.
    private static bool IsReadyToAdd(int voters, int started) =>
        (started == 1 && voters == 2) || started >= QuorumOf(voters);

    // A member counts as started once it has published its name.
    private static (int Voters, int Started) CountVoters(IReadOnlyList<ClusterMember> members, MemberId except)
    {
        var voters = 0;
        var started = 0;
        foreach (var member in members)
        {
            if (!member.IsLearner && member.Id != except)
            {
                voters++;
                started += member.Name.Length > 0 ? 1 : 0;
            }
        }

        return (voters, started);
    }

    private int CountHealthy(IReadOnlyList<ClusterMember> members, IEnumerable<MemberId> unfit)
    {
        var since = time.GetTimestamp() - (long)(HealthInterval.TotalSeconds * time.TimestampFrequency);
        return peers.CountSince([.. members.Where(member => !member.IsLearner && !unfit.Contains(member.Id))], since);
    }
}
