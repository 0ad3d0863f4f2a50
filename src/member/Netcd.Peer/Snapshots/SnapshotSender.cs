using Netcd.Peer.Connections;
using Netcd.Raft;
using Netcd.Server.Loops.Peers;

namespace Netcd.Peer.Snapshots;

/// <summary>
/// Sends snapshots to one peer, one at a time (rafthttp's snapshotSender). A snapshot of a newer term replaces the one
/// that is being sent, which the peer would ignore. The result of every other snapshot is reported exactly once, and
/// every snapshot is disposed exactly once. Thread safe.
/// </summary>
internal sealed class SnapshotSender(PeerLink peer, PeerContext context) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();

    // Guards the next two fields.
    private readonly Lock _gate = new();
    private Task _sending = Task.CompletedTask;
    private SnapshotTurn? _turn;

    public void Send(OutgoingSnapshot snapshot)
    {
        lock (_gate)
        {
            var term = snapshot.Message.Term;
            if (!_stop.IsCancellationRequested && (_turn is null || _turn.Term < term))
            {
                var (earlier, before) = (_sending, _turn);
                var turn = new SnapshotTurn(term, _stop.Token);
                _turn = turn;
                _sending = Task.Run(() => SendAfterAsync(earlier, before, snapshot, turn));
                return;
            }
        }

        Finish(snapshot, "another snapshot is being sent");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Task sending;
        lock (_gate)
        {
            sending = _sending;
        }

        await sending;
        _stop.Dispose();
    }

    private async Task SendAfterAsync(
        Task earlier, SnapshotTurn? before, OutgoingSnapshot snapshot, SnapshotTurn turn)
    {
        if (before is not null)
        {
            await before.TakeAsync();
        }

        await earlier;
        await SendAsync(snapshot, turn);
    }

    private async Task SendAsync(OutgoingSnapshot snapshot, SnapshotTurn turn)
    {
        var started = context.Time.GetTimestamp();
        var url = peer.Urls.Pick();
        var index = snapshot.Message.Snapshot?.Metadata.Index.Value ?? 0;
        PeerLog.SendingSnapshot(context.Logger, index, peer.Id, snapshot.Database.LengthBytes);
        var underWay = context.Metrics.SnapshotsBeingSent.With(peer.Name);
        underWay.Increment();
        var problem = url is null ? "the peer has no usable URL" : await PostAsync(url, snapshot, turn.Stopped);
        underWay.Add(-1);
        if (problem is null)
        {
            context.Metrics.SnapshotSend(peer.Name).ObserveSince(context.Time, started);
            PeerLog.SentSnapshot(
                context.Logger, index, peer.Id, snapshot.Database.LengthBytes, context.Time.GetElapsedTime(started));
        }
        else if (!turn.IsTaken)
        {
            peer.Urls.Failed(url);
        }

        // Do this before the report, because raft may have the next snapshot created at once.
        lock (_gate)
        {
            _turn = ReferenceEquals(_turn, turn) ? null : _turn;
        }

        turn.Dispose();
        if (problem is not null && turn.IsTaken)
        {
            // Raft waits for the result of the newer one.
            snapshot.Dispose();
            PeerLog.SnapshotNotSent(context.Logger, peer.Id, "a newer one replaces it");
            return;
        }

        Finish(snapshot, problem);
    }

    private void Finish(OutgoingSnapshot snapshot, string? problem)
    {
        snapshot.Dispose();
        if (problem is null)
        {
            context.Metrics.SnapshotsSent.With(peer.Name).Increment();
            peer.OnActive(isStream: false);
            context.Gate.ReportSnapshot(peer.Id, SnapshotDelivery.Finished);
            return;
        }

        PeerLog.SnapshotNotSent(context.Logger, peer.Id, problem);
        context.Metrics.SnapshotSendFailures.With(peer.Name).Increment();
        context.Metrics.SentFailures.With(peer.Name).Increment();

        // In this order: the first makes raft probe the peer, the second ends the wait for the snapshot.
        context.Gate.ReportUnreachable(peer.Id);
        context.Gate.ReportSnapshot(peer.Id, SnapshotDelivery.Failed);
    }

    // Returns null if the peer has the snapshot, otherwise the reason.
    private async Task<string?> PostAsync(PeerUrl url, OutgoingSnapshot snapshot, CancellationToken stopped)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stopped);
        using var watch = new StalledTransferMonitor(limit, context.Time);
        try
        {
            using var content = new SnapshotContent(snapshot, watch, context.Time);
            using var request = PeerHttp.Request(HttpMethod.Post, url, "/raft/snapshot");
            request.Content = content;
            request.Headers.TransferEncodingChunked = true;

            // Not null: nothing is sent before the start.
            PeerHeaders.AddTo(request, context.Gate.Host!);
            using var response = await context.Http.SendAsync(request, limit.Token);
            var text = await PeerAnswers.ReadTextAsync(response, limit.Token);
            if ((int)response.StatusCode is < 200 or > 299)
            {
                if (text.Contains(" is damaged", StringComparison.Ordinal))
                {
                    context.Gate.ReportRejectedDatabase();
                }

                return PeerAnswers.Explain(context, peer, response, text);
            }

            peer.Sent.Add(snapshot.Database.LengthBytes);
            return null;
        }
        catch (Exception error)
        {
            // Catch every exception, because raft sends nothing to the follower until the result is reported.
            return watch.HasStalled ? "i/o timeout" : (error.InnerException ?? error).Message;
        }
    }
}
