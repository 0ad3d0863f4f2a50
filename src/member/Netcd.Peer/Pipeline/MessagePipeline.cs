using System.Threading.Channels;
using Netcd.Peer.Connections;
using Netcd.Peer.Streams;
using Netcd.Raft.Messages;

namespace Netcd.Peer.Pipeline;

/// <summary>
/// Sends messages as single requests (rafthttp's pipeline), for a peer that has not opened its streams yet or may have
/// closed them, and for remotes. Thread safe.
/// </summary>
/// <remarks>Proposals and reads move between pipeline and stream, but none is sent again after two seconds.</remarks>
internal sealed class MessagePipeline : IAsyncDisposable
{
    private readonly PeerLink _peer;
    private readonly PeerContext _context;
    private readonly PeerHttp _http;
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<(Message Message, long AddedAt)> _queue;
    private readonly Task[] _workers;
    private long _waitingBytes;

    public MessagePipeline(PeerLink peer, PeerContext context, int messagesMax)
    {
        _peer = peer;
        _context = context;
        _queue = Channel.CreateBounded<(Message, long)>(messagesMax);

        // A timer closes idle connections, and comes too late in a process that was suspended. Their age is checked
        // before each use, so no message goes into a connection that the peer has closed.
        _http = new PeerHttp(context.Network, lifetime: PeerLimits.IdleConnectionTimeout);
        _workers = [.. Enumerable.Range(0, PeerLimits.PipelineConnections).Select(_ => Task.Run(RunAsync))];
    }

    /// <summary>Adds a message; false if too much is waiting.</summary>
    public bool TryAdd(Message message)
    {
        if (Volatile.Read(ref _waitingBytes) > PeerLimits.StreamBytesMax
            || !_queue.Writer.TryWrite((message, _context.Time.GetTimestamp())))
        {
            return false;
        }

        Interlocked.Add(ref _waitingBytes, OutgoingStream.WeightOf(message));
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _queue.Writer.TryComplete();
        await Task.WhenAll(_workers);
        _http.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        await foreach (var (message, addedAt) in _queue.Reader.ReadAllAsync(CancellationToken.None))
        {
            Interlocked.Add(ref _waitingBytes, -OutgoingStream.WeightOf(message));
            if (_context.Time.GetElapsedTime(addedAt) > PeerLimits.PipelineWaitMax)
            {
                // Raft repeats what it still needs. The client of a proposal may have given up and written again.
                _context.Metrics.SentFailures.With(_peer.Name).Increment();
            }
            else if (!_stop.IsCancellationRequested && !_peer.TryReturnToStream(message))
            {
                await SendAsync(message);
            }
        }
    }

    private async Task SendAsync(Message message)
    {
        var url = _peer.Urls.Pick();
        var (problem, isUnsent) = url is null ? ("the peer has no usable URL", true) : await PostAsync(url, message);
        if (problem is null)
        {
            _peer.OnActive(isStream: false);
        }
        else if (!_stop.IsCancellationRequested && !(isUnsent && _peer.TryReturnToStream(message)))
        {
            _peer.Urls.Failed(url);
            _peer.OnInactive("pipeline", url?.Text ?? "", problem, isBroken: false);
            _context.Metrics.SentFailures.With(_peer.Name).Increment();
            _context.Gate.ReportUnreachable(_peer.Id);
        }
    }

    // The problem is null if it was delivered. Only a message that certainly did not leave may be sent again.
    private async Task<(string? Problem, bool IsUnsent)> PostAsync(PeerUrl url, Message message)
    {
        using var limit = new CancellationTokenSource(PeerLimits.PostTimeout, _context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _stop.Token);
        try
        {
            var body = MessageCodec.Encode(message, MessageForm.V36);
            using var request = PeerHttp.Request(HttpMethod.Post, url, "/raft");
            request.Content = PeerHttp.Content(body, "application/protobuf");

            // Not null: nothing is sent before the start.
            PeerHeaders.AddTo(request, _context.Gate.Host!);
            using var response = await _http.SendAsync(request, either.Token);
            var text = await PeerAnswers.ReadTextAsync(response, either.Token);
            if ((int)response.StatusCode == 204)
            {
                _peer.Sent.Add(body.Length);
                return (null, false);
            }

            return (PeerAnswers.Explain(_context, _peer, response, text), false);
        }
        catch (Exception error)
        {
            // Catch every exception, because nobody would replace this worker.
            return (
                limit.IsCancellationRequested ? "i/o timeout" : error.Message,
                error is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError });
        }
    }
}
