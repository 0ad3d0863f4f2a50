using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.Store.Leases;

namespace Netcd.Server.Jobs.Leasing;

/// <summary>
/// Renews leases and returns their times. Only the leader's lessor can do that: either here, or by a request to the
/// leader. Neither goes through Raft. Thread safe. Upstream: LeaseRenew and LeaseTimeToLive of
/// server/etcdserver/v3_server.go, server/lease/leasehttp/http.go.
/// </summary>
/// <remarks>
/// A follower asks the new leader at once when the leader changes. That is safe because a renewal may be carried out
/// twice, and only the primary lessor answers. The path without a wait makes the same checks in the same order, and
/// begins again the long way if one fails.
/// </remarks>
internal sealed class LeaseService(
    ILeaseHost host, Lessor lessor, IPeerClient? peers, LeaderLookup leaders, LeadershipProof proof)
{
    /// <summary>
    /// Renews a lease, on the leader if this member does not lead. Refusals: <see cref="Refusal.LeaseNotFound"/>,
    /// <see cref="Refusal.NotPrimaryLessor"/> from a leader that cannot prove that it still leads, and those that
    /// waiting may end with.
    /// </summary>
    internal ValueTask<PeerLeaseRenewal> RenewAsync(LeaseId lease, CancellationToken cancellation)
    {
        // Most renewals wait for nothing. The first look at the proof only avoids renewing twice.
        var term = host.Term;
        return host.Leader == host.Id && MayAnswerNow(lease) && proof.Holds(term)
            && lessor.Renew(lease, out var ttlSeconds) == LeaseStatus.Ok && proof.Holds(term)
            ? new(new PeerLeaseRenewal(Refusal.None, ttlSeconds))
            : WaitAndRenewAsync(lease, cancellation);
    }

    /// <summary>Renews a lease if this member's lessor is the primary, and can prove it.</summary>
    internal async ValueTask<PeerLeaseRenewal> RenewHereAsync(LeaseId lease, CancellationToken cancellation)
    {
        // A former leader must not promise a time that its successor does not know. The proof comes after the renewal,
        // so that the lease does not expire while it waits.
        var term = host.Term;
        var renewal = await RenewInLessorAsync(lease, cancellation);
        if (!IsAnswer(renewal))
        {
            return renewal;
        }

        var unproven = await proof.ProveAsync(term, isLeaseOver: renewal.Refusal == Refusal.LeaseNotFound);
        return unproven == Refusal.None ? renewal : new PeerLeaseRenewal(unproven, 0);
    }

    /// <summary>Returns a lease's times, from the leader if this member does not lead.</summary>
    internal async ValueTask<PeerLeaseTimes> TimesAsync(LeaseId lease, bool withKeys, CancellationToken cancellation)
    {
        if (host.Leader == host.Id)
        {
            var times = await TimesHereAsync(lease, withKeys);

            // Clients retry after this refusal.
            return times.Refusal == Refusal.NotPrimaryLessor ? Refused(Refusal.LeaderChanged) : times;
        }

        return await leaders.AskAsync(
            async (leader, token) => leader.Id == host.Id || peers is null
                ? await TimesHereAsync(lease, withKeys)
                : await LeaderLookup.AskUrlsAsync(
                    leader,
                    url => peers.LeaseTimesAsync(url, lease, withKeys, token),
                    IsAnswer,
                    Refused(Refusal.NoLeader)),
            IsAnswer,
            Refused,
            endsWithLeader: true,
            cancellation);

        static bool IsAnswer(PeerLeaseTimes times) => times.Refusal is Refusal.None or Refusal.LeaseNotFound;
    }

    /// <summary>Returns a lease's times if this member's lessor is the primary, and can prove it.</summary>
    internal async ValueTask<PeerLeaseTimes> TimesHereAsync(LeaseId lease, bool withKeys)
    {
        // Any entry may attach a key.
        var term = host.Term;
        if (!(withKeys ? host.IsCaughtUp : MayAnswerNow(lease))
            && await host.WaitAppliedAsync() is not Refusal.None and var late)
        {
            return Refused(late);
        }

        // Check this first: until a lessor is the primary, it may lack a lease that was granted a moment ago.
        if (!lessor.IsPrimary)
        {
            return Refused(Refusal.NotPrimaryLessor);
        }

        var exists = lessor.TryGet(lease, out var found);
        ReadOnlyMemory<byte>[] keys = withKeys ? [.. lessor.Keys(lease).Select(key => key.AsMemory())] : [];

        // Check it again: a lessor that was demoted in the meantime has stopped counting.
        if (!lessor.IsPrimary)
        {
            return Refused(Refusal.NotPrimaryLessor);
        }

        // A former leader would show leases as expired that clients renew at its successor.
        var unproven = await proof.ProveAsync(term, isLeaseOver: found.RemainingTtlSeconds <= 0);
        return unproven != Refusal.None ? Refused(unproven)
            : !exists ? Refused(Refusal.LeaseNotFound)
            : new PeerLeaseTimes(Refusal.None, found.RemainingTtlSeconds, found.GrantedTtlSeconds, keys);
    }

    private static PeerLeaseTimes Refused(Refusal refusal) => new(refusal, 0, 0, []);

    private static bool IsAnswer(PeerLeaseRenewal renewal) => renewal.Refusal is Refusal.None or Refusal.LeaseNotFound;

    // An answer must not overtake a committed revocation or grant of its lease. The lessor is asked last: otherwise a
    // revocation could be applied between the checks, and hide the grant that follows it.
    private bool MayAnswerNow(LeaseId lease) =>
        host.IsCaughtUp || (lessor.IsPrimary && !host.MayBeRevoked(lease) && lessor.Contains(lease));

    private async ValueTask<PeerLeaseRenewal> WaitAndRenewAsync(LeaseId lease, CancellationToken cancellation)
    {
        if (host.Leader == host.Id)
        {
            // The client of a leader that hangs gets a refusal, and turns to another member. A leader that has stepped
            // down asks its successor.
            var (term, wasPrimary) = (host.Term, lessor.IsPrimary);
            var renewal = await RenewHereAsync(lease, cancellation);
            if (renewal.Refusal != Refusal.NotPrimaryLessor
                || (host.Leader == host.Id && host.Term == term && wasPrimary && lessor.IsPrimary))
            {
                return renewal;
            }
        }

        return await RenewAtLeaderAsync(lease, cancellation);
    }

    private async ValueTask<PeerLeaseRenewal> RenewInLessorAsync(LeaseId lease, CancellationToken cancellation)
    {
        if (!MayAnswerNow(lease) && await host.WaitAppliedAsync() is not Refusal.None and var late)
        {
            return new PeerLeaseRenewal(late, 0);
        }

        while (true)
        {
            switch (lessor.Renew(lease, out var ttlSeconds))
            {
                case LeaseStatus.Ok:
                    return new PeerLeaseRenewal(Refusal.None, ttlSeconds);
                case LeaseStatus.NotFound:
                    return new PeerLeaseRenewal(Refusal.LeaseNotFound, 0);
                case LeaseStatus.Expired:
                    // It will be revoked soon, unless the leader changes.
                    var decided = lessor.WhenDecidedAsync(lease, cancellation);
                    if (await proof.WaitAsync(decided) is not Refusal.None and var unproven)
                    {
                        return new PeerLeaseRenewal(unproven, 0);
                    }

                    if (await decided == LeaseStatus.NotPrimary)
                    {
                        return new PeerLeaseRenewal(Refusal.NotPrimaryLessor, 0);
                    }

                    break;
                case LeaseStatus.MustClearCheckpoint:
                    var cleared = await host.ClearCheckpointAsync(lease);
                    if (cleared != Refusal.None)
                    {
                        return new PeerLeaseRenewal(cleared, 0);
                    }

                    break;
                default:
                    return new PeerLeaseRenewal(Refusal.NotPrimaryLessor, 0);
            }
        }
    }

    private Task<PeerLeaseRenewal> RenewAtLeaderAsync(LeaseId lease, CancellationToken cancellation)
    {
        return leaders.AskAsync(
            async (leader, token) => leader.Id == host.Id || peers is null
                ? await RenewHereAsync(lease, token)
                : await LeaderLookup.AskUrlsAsync(
                    leader,
                    url => peers.RenewLeaseAsync(url, lease, token),
                    IsAnswer,
                    new PeerLeaseRenewal(Refusal.NoLeader, 0)),
            IsAnswer,
            static refusal => new PeerLeaseRenewal(refusal, 0),
            endsWithLeader: true,
            cancellation);
    }
}
