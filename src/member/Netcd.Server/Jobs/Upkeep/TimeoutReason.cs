using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;

namespace Netcd.Server.Jobs.Upkeep;

/// <summary>
/// Determines the refusal for a proposal without a result in time. Upstream: parseProposeCtxErr of
/// server/etcdserver/server.go; there, a proposal that no leader accepted ends with the context's own error.
/// </summary>
internal sealed class TimeoutReason(
    MemberId self, MemberStatus status, PeerHealth peers, TimeProvider time, TimeSpan electionTimeout)
{
    internal Refusal Of(in PendingRequest request, IReadOnlyList<ClusterMember> members)
    {
        // Go's client repeats a write after this refusal, so it must be certain that the request is never applied.
        if (request.IsHeld)
        {
            return Refusal.DeadlineExceeded;
        }

        // The election that this leader won began about two timeouts before.
        var elected = status.LeaderSince;
        var lost = elected - (long)(2 * electionTimeout.TotalSeconds * time.TimestampFrequency);
        if (request.Started > lost && request.Started < elected)
        {
            return Refusal.TimeoutLeaderFailed;
        }

        var leader = status.Leader;
        var isConnected = leader.IsNone || (leader == self
            ? peers.CountSince(members, request.Started) >= (members.Count / 2) + 1
            : peers.IsHeardFromSince(leader, request.Started));
        return isConnected ? Refusal.Timeout : Refusal.TimeoutConnectionLost;
    }
}
