using Netcd.Base;

namespace Netcd.Server.Loops.Peers;

/// <summary>
/// Which members have been heard from without interruption, as seen from one member. Thread safe. Upstream:
/// isConnectedSince and similar functions in server/etcdserver/util.go.
/// </summary>
internal sealed class PeerHealth(MemberId self, IPeerTransport? transport)
{
    /// <summary>Whether a member is heard from now; always true for this member.</summary>
    internal bool IsHeardFrom(MemberId id) => id == self || transport?.ActiveSince(id) is not null;

    /// <summary>Whether a member has been heard from since before a timestamp; always true for this member.</summary>
    internal bool IsHeardFromSince(MemberId id, long timestamp) =>
        id == self || (transport?.ActiveSince(id) is { } since && since < timestamp);

    /// <summary>Number of members that have been heard from since before a timestamp.</summary>
    internal int CountSince(IReadOnlyList<ClusterMember> members, long timestamp)
    {
        var count = 0;
        for (var i = 0; i < members.Count; i++)
        {
            count += IsHeardFromSince(members[i].Id, timestamp) ? 1 : 0;
        }

        return count;
    }
}
