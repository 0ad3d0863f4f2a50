using Netcd.Base;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Versions;

namespace Netcd.State.Directory.Flags;

/// <summary>The members with which a member without a log starts, determined before its files are created.</summary>
/// <param name="Self">This member.</param>
/// <param name="ClusterId">Its cluster.</param>
/// <param name="Members">All members, including this one, in ascending order of ids.</param>
/// <param name="IsNew">
/// Whether the members form a new cluster now. If not, the log stays empty until a leader fills it.
/// </param>
public sealed record ClusterFormation(
    MemberId Self, ulong ClusterId, IReadOnlyList<ClusterMember> Members, bool IsNew)
{
    /// <summary>The oldest release of etcd among the members that answered a joining one.</summary>
    public OldestEtcd? OldestEtcd { get; init; }

    /// <summary>The members of a new cluster, with the ids that all of them derive from the same flags.</summary>
    /// <exception cref="MemberStartException">The members contradict each other, or this one is missing.</exception>
    public static ClusterFormation OfNew(string name, IReadOnlyList<InitialMember> initialCluster, string token)
    {
        var members = MembersOf(initialCluster, token);
        var self = members.Find(member => member.Name == name) ?? throw UnknownName(name);
        return new ClusterFormation(
            self.Id, ClusterIdentity.ClusterIdOf(members.Select(member => member.Id)), members, IsNew: true);
    }

    /// <summary>
    /// Returns the members that flags describe, in ascending order of ids. Source: NewClusterFromURLsMap.
    /// </summary>
    public static List<ClusterMember> MembersOf(IReadOnlyList<InitialMember> initialCluster, string token)
    {
        var members = new List<ClusterMember>();
        foreach (var member in initialCluster)
        {
            var urls = ClusterIdentity.Sorted(member.PeerUrls);
            var id = ClusterIdentity.MemberIdOf(urls, token);
            if (members.Exists(other => other.Id == id))
            {
                throw new MemberStartException(
                    $"member exists with identical ID &{{{id} {{[{string.Join(' ', urls)}] false}} "
                    + $"{{{member.Name} []}}}}");
            }

            members.Add(new ClusterMember(id, member.Name, urls, [], IsLearner: false));
        }

        members.Sort((left, right) => left.Id.CompareTo(right.Id));
        return members;
    }

    public static MemberStartException UnknownName(string name) =>
        new($"couldn't find local name \"{name}\" in the initial cluster configuration");
}
