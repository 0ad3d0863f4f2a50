using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Loops.Snapshots;

/// <summary>
/// Raft's requests for snapshots on their way to the applier, which answers them with the state that it has by then.
/// </summary>
internal sealed class SnapshotRequests(MemberCore core, MvccStore store)
{
    private readonly Budget _waiting = new(MemberLimits.SnapshotRequestsMax, long.MaxValue);

    /// <summary>Called by the raft loop. Raft learns that a request has failed if it is not admitted.</summary>
    internal bool TryAdmit(Message request)
    {
        var isAdmitted = !core.State.IsQuarantined && _waiting.TryTake(0);
        if (!isAdmitted)
        {
            core.Raft.Post(RaftInput.SnapshotSent(request.To, SnapshotDelivery.Failed));
        }

        return isAdmitted;
    }

    /// <summary>Commits the backend and sends it. Call it between two entries.</summary>
    internal void Answer(Message request, Snapshot snapshot)
    {
        core.CheckApplier();
        var database = store.OpenImage(mayEnd: false);
        var index = snapshot.Metadata.Index;
        if (database.ConsistentIndex != index)
        {
            // The commit has just written that index, so the disk has lost or changed its page.
            database.Dispose();
            throw new CorruptionException("bucket meta", $"has entry {database.ConsistentIndex} instead of {index}");
        }

        _waiting.Return(0);
        core.Log(
            RaftLogLevel.Information,
            "sending merged snapshot",
            ("to", request.To),
            ("snapshot-index", index.Value),
            ("bytes", database.LengthBytes));
        var outgoing = new OutgoingSnapshot(request with { Snapshot = snapshot }, database);
        if (core.Options.Transport is { } transport && !core.State.IsStopping)
        {
            transport.SendSnapshot(outgoing);
        }
        else
        {
            outgoing.Dispose();
        }
    }
}
