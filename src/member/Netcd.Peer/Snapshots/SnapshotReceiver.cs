using System.Buffers.Binary;
using Netcd.Base.Buffers;
using Netcd.Base.Protobuf;
using Netcd.Peer.Routes;
using Netcd.Peer.Streams;
using Netcd.Raft.Messages;
using Netcd.Scheduling;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer.Snapshots;

/// <summary>Receives the body of one snapshot request: the message, then the database, which goes to a file.</summary>
internal sealed class SnapshotReceiver(PeerContext context)
{
    // Each transfer has one piece of work on the disk at a time.
    private readonly IWorkLane _disk =
        context.Runtime.NewLane("received snapshots", PeerLimits.IncomingSnapshotsMax, WorkLanes.BoundedByCallers);

    /// <summary>Reads the message.</summary>
    /// <exception cref="PeerRequestException">400, with etcd's texts.</exception>
    public async Task<Message> ReadMessageAsync(BodyReader body, CancellationToken cancellation)
    {
        Message message;
        try
        {
            var prefix = await body.ReadExactlyAsync(MessageFrame.LengthBytes, cancellation);
            var length = BinaryPrimitives.ReadUInt64BigEndian(prefix);
            if (length > (ulong)context.MessageBytesMax)
            {
                throw new PeerRequestException(400, "failed to decode raft message (rafthttp: error limit exceeded)");
            }

            message = MessageCodec.Read(await body.ReadExactlyAsync((int)length, cancellation));
        }
        catch (EndOfStreamException cut)
        {
            throw new PeerRequestException(400, $"failed to decode raft message ({cut.Message})");
        }
        catch (ProtoException damaged)
        {
            throw new PeerRequestException(400, $"failed to decode raft message ({damaged.GoText})");
        }

        return message.Type == MessageType.Snap && message.Snapshot is not null
            ? message
            : throw new PeerRequestException(400, "wrong raft message type");
    }

    /// <summary>Writes the rest of the body to the member's disk and gives the file its name.</summary>
    /// <returns>The message for raft, and the bytes of the database.</returns>
    /// <exception cref="PeerRequestException">500: the disk failed, or the member is not running.</exception>
    /// <exception cref="IOException">The connection was lost.</exception>
    /// <exception cref="OperationCanceledException">Another snapshot has taken the turn.</exception>
    public async Task<(Message Message, long Bytes)> StoreAsync(BodyReader body, Message message, SnapshotTurn turn)
    {
        // Not null: such messages were refused.
        var index = message.Snapshot!.Metadata.Index;
        var file = await OnDiskAsync(() => context.Gate.OpenIncomingSnapshot(index))
            ?? throw new PeerRequestException(503, "the member is not running");
        try
        {
            var total = await WriteAsync(body, file, turn.Stopped);

            // A sync cannot be interrupted, but a newer leader need not wait for it.
            turn.End();
            await OnDiskAsync(() =>
            {
                file.Complete();
                return 0;
            });
            return (file.WithMembers(message), total);
        }
        finally
        {
            await OnDiskAsync(() =>
            {
                file.Dispose();
                return 0;
            });
        }
    }

    /// <summary>Writes a body to a file. It receives the next piece while the disk writes the previous one.</summary>
    public async Task<long> WriteAsync(BodyReader body, IncomingSnapshot file, CancellationToken cancellation)
    {
        var filling = Pool.Rent<byte>(PeerLimits.ReceivedPieceBytes);
        var writing = Pool.Rent<byte>(PeerLimits.ReceivedPieceBytes);
        var written = Task.CompletedTask;
        try
        {
            var total = 0L;
            while (true)
            {
                // A read does not check the token while data is available.
                cancellation.ThrowIfCancellationRequested();
                var count = await FillAsync(body, filling.AsMemory(0, PeerLimits.ReceivedPieceBytes), cancellation);
                await written;
                total += count;
                if (count == 0)
                {
                    return total;
                }

                (filling, writing) = (writing, filling);
                var piece = writing;
                written = OnDiskAsync(() =>
                {
                    file.Write(piece.AsSpan(0, count));
                    return 0;
                });
            }
        }
        finally
        {
            // The buffers must not be returned before the disk has finished with them.
            await written.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Pool.Return(filling);
            Pool.Return(writing);
        }
    }

    // A read returns what has arrived, which may be little, while each piece costs a hand-over.
    private static async ValueTask<int> FillAsync(
        BodyReader body, Memory<byte> piece, CancellationToken cancellation)
    {
        var length = 0;
        while (length < piece.Length)
        {
            var count = await body.ReadAsync(piece[length..], cancellation);
            if (count == 0)
            {
                break;
            }

            length += count;
        }

        return length;
    }

    private async Task<T> OnDiskAsync<T>(Func<T> work)
    {
        try
        {
            return await _disk.RunAsync(work);
        }
        catch (IOException refused)
        {
            throw new PeerRequestException(500, $"failed to save KV snapshot ({refused.Message})");
        }
    }
}
