using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Base.Protobuf;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;
using Netcd.State.Machine.Requests;
using Netcd.Store.Leases;

namespace Netcd.Server.Jobs.Leasing;

/// <summary>
/// The leader's work for leases: revokes expired ones, and writes checkpoints for those with a long TTL. One call
/// at a time.
/// </summary>
/// <param name="lessor">Provides what is due, while this member leads.</param>
/// <param name="status">Provides the term.</param>
/// <param name="waiters">Provides the applied index.</param>
/// <param name="isCheckpointing">Whether to write checkpoints.</param>
/// <param name="propose">
/// Proposes a request that only the leader of a term may make, and calls the action with the result. False if the
/// request was not accepted.
/// </param>
/// <param name="expired">Counts the revoked leases.</param>
internal sealed class LeaseExpirer(
    Lessor lessor,
    MemberStatus status,
    AppliedWaiters waiters,
    bool isCheckpointing,
    Func<InternalRequestKind, byte[], Term, Action<Refusal>, bool> propose,
    Counter expired)
{
    private const int CheckpointsPerRequest = 1000;

    // Proposed revocations without a result yet. The results arrive on other threads.
    private int _pending;

    // The applied index from before the lessor was asked.
    private LogIndex _applied;

    private readonly List<LeaseId> _expired = [];
    private readonly List<LeaseCheckpoint> _checkpoints = [];

    // Read the term first. Leases that are found to be expired were then expired for the leader of that term at the
    // latest, and only that leader may revoke them.
    internal void Work()
    {
        (var term, _applied) = (status.Term, waiters.Applied);
        if (!lessor.IsPrimary)
        {
            return;
        }

        lessor.TakeExpired(_expired, Math.Max(0, MemberLimits.RevocationsPendingMax - Volatile.Read(ref _pending)));
        foreach (var lease in _expired)
        {
            if (MayBeRevoked(lease))
            {
                lessor.PutBackExpired(lease);
                continue;
            }

            var request = new byte[ProtoSize.Int64(1, lease.Value)];
            var writer = new ProtoWriter(request);
            writer.Int64(1, lease.Value);
            Interlocked.Increment(ref _pending);
            if (!propose(InternalRequestKind.LeaseRevoke, request, term, Revoked))
            {
                Revoked(Refusal.Stopped);
            }
        }

        _expired.Clear();
        if (isCheckpointing && lessor.TakeCheckpoints(_checkpoints, CheckpointsPerRequest, MayBeRevoked) > 0)
        {
            var taken = _checkpoints.ToArray();
            void Ended(Refusal _) => lessor.EndCheckpoints(taken);
            if (!propose(InternalRequestKind.LeaseCheckpoint, EncodeCheckpoints(), term, Ended))
            {
                Ended(Refusal.Stopped);
            }

            _checkpoints.Clear();
        }
    }

    // While this member's disk is behind, its followers may have revoked the lease and granted its ID again. An expiry
    // or a checkpoint would then end the new lease early.
    private bool MayBeRevoked(LeaseId lease) => status.Revocations.LastFor(lease) > _applied;

    private void Revoked(Refusal refusal)
    {
        Interlocked.Decrement(ref _pending);
        if (refusal == Refusal.None)
        {
            expired.Increment();
        }
    }

    private byte[] EncodeCheckpoints()
    {
        var size = 0;
        foreach (var checkpoint in _checkpoints)
        {
            size += ProtoSize.Delimited(1, SizeOf(checkpoint));
        }

        var request = new byte[size];
        var writer = new ProtoWriter(request);
        foreach (var checkpoint in _checkpoints)
        {
            writer.DelimitedHeader(1, SizeOf(checkpoint));
            writer.Int64(1, checkpoint.Id.Value);
            writer.Int64(2, checkpoint.RemainingTtlSeconds);
        }

        return request;
    }

    private static int SizeOf(in LeaseCheckpoint checkpoint) =>
        ProtoSize.Int64(1, checkpoint.Id.Value) + ProtoSize.Int64(2, checkpoint.RemainingTtlSeconds);
}
