using Microsoft.AspNetCore.Http;
using Netcd.Base.Metrics;
using Netcd.Peer.Snapshots;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer.Routes;

/// <summary>POST /raft/snapshot: a snapshot message and its database.</summary>
internal sealed class SnapshotRoute(PeerContext context, PeerTransport transport)
{
    private const string UnknownSender = "UNKNOWN_SNAPSHOT_SENDER";
    private const string Busy = "another snapshot is being received";

    private readonly SnapshotReceiver _receiver = new(context);
    private readonly SnapshotTurns _turns = new();

    // Number of requests being handled. Interlocked.
    private int _underWay;

    public async Task HandleAsync(HttpContext http, IPeerHost host)
    {
        if (!await RaftRoute.TryBeginPostAsync(http, host, transport, context.Logger))
        {
            Failed(UnknownSender);
            return;
        }

        if (Interlocked.Increment(ref _underWay) > PeerLimits.IncomingSnapshotsMax)
        {
            Interlocked.Decrement(ref _underWay);
            Failed(UnknownSender);
            await Answers.ErrorAsync(http, 500, $"failed to process raft message ({Busy})");
            return;
        }

        try
        {
            await ReceiveAsync(http);
        }
        finally
        {
            Interlocked.Decrement(ref _underWay);
        }
    }

    private async Task ReceiveAsync(HttpContext http)
    {
        var sender = UnknownSender;
        var isDone = false;
        Counter? underWay = null;
        try
        {
            var started = context.Time.GetTimestamp();
            var body = new BodyReader(http.Request.BodyReader, context.Time, PeerLimits.SnapshotStallTimeout);
            var message = await _receiver.ReadMessageAsync(body, http.RequestAborted);
            sender = message.From.ToString();

            // Not null: such messages were refused.
            var index = message.Snapshot!.Metadata.Index;
            PeerLog.ReceivingSnapshot(context.Logger, message.From, index.Value);
            underWay = context.Metrics.SnapshotsBeingReceived.With(sender);
            underWay.Increment();
            (message, var length) = await StoreAsync(http, body, message);
            context.Metrics.ReceivedBytes.With(sender).Add(length);
            context.Metrics.SnapshotReceive(sender).ObserveSince(context.Time, started);
            PeerLog.ReceivedSnapshot(
                context.Logger, message.From, index.Value, length, context.Time.GetElapsedTime(started));
            var result = context.Gate.Receive(message);
            await RaftRoute.AnswerAsync(http, result, reason => $"failed to process raft message ({reason})");
            isDone = result == PeerMessageResult.Accepted;
        }
        catch (PeerRequestException refused)
        {
            PeerLog.SnapshotNotReceived(context.Logger, sender, refused.Message);
            throw;
        }
        catch (IOException broken)
        {
            PeerLog.SnapshotNotReceived(context.Logger, sender, broken.Message);
            throw;
        }
        finally
        {
            underWay?.Add(-1);
            if (isDone)
            {
                context.Metrics.SnapshotsReceived.With(sender).Increment();
            }
            else
            {
                Failed(sender);
            }
        }
    }

    private async Task<(Message Message, long Bytes)> StoreAsync(HttpContext http, BodyReader body, Message message)
    {
        var turn = await _turns.NextAsync(message.Term, http.RequestAborted) ?? throw Refuse(http);
        try
        {
            return await _receiver.StoreAsync(body, message, turn);
        }
        catch (OperationCanceledException) when (turn.IsTaken)
        {
            throw Refuse(http);
        }
        finally
        {
            _turns.Return(turn);
        }
    }

    // Close the connection; otherwise the rest of the database would still be read.
    private static PeerRequestException Refuse(HttpContext http)
    {
        http.Response.Headers.Connection = "close";
        return new PeerRequestException(500, $"failed to process raft message ({Busy})");
    }

    private void Failed(string sender) => context.Metrics.SnapshotReceiveFailures.With(sender).Increment();
}
