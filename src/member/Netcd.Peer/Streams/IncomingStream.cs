using System.Net.Sockets;
using System.Text;
using Netcd.Grpc.Server;
using Netcd.Peer.Connections;
using Netcd.Raft.Messages;

namespace Netcd.Peer.Streams;

/// <summary>
/// The receiving end of one stream. Until it is disposed, it dials the peer, reads what it sends, and dials again when
/// the stream ends (rafthttp's streamReader). It has one loop; other threads call <see cref="CheckSilence"/> and
/// <see cref="DisposeAsync"/>.
/// </summary>
internal sealed class IncomingStream(StreamKind kind, PeerLink peer, PeerContext context) : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();

    // The streams of all peers share a thread. A long run of entries must not hold up heartbeats.
    private readonly InlineLimit _limit = new();
    private Task _loop = Task.CompletedTask;
    private volatile PeerConnection? _connection;

    // When the last bytes arrived. Written by the loop; read and postponed by the clock.
    private long _heardAt;
    private volatile bool _isEstablished;

    /// <summary>Whether the peer has answered with a stream that is still open.</summary>
    public bool IsEstablished => _isEstablished;

    public void Start() => _loop = Task.Run(RunAsync);

    /// <summary>Ends dialing and reading. Afterwards nothing more is delivered.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _connection?.Abort();
        await _loop;
        _stop.Dispose();
    }

    /// <summary>Closes a stream that has received nothing for too long.</summary>
    /// <param name="isLate">
    /// Whether this process was suspended since the last check. The peer's time limit then starts again, because data
    /// from it may not have been read yet.
    /// </param>
    public void CheckSilence(bool isLate)
    {
        if (isLate)
        {
            Volatile.Write(ref _heardAt, context.Time.GetTimestamp());
        }
        else if (_connection is { } connection
            && context.Time.GetElapsedTime(Volatile.Read(ref _heardAt)) > context.ReadTimeout)
        {
            connection.Abort();
        }
    }

    private async Task RunAsync()
    {
        var quickRedials = 0;
        var refusals = 0;
        while (!_stop.IsCancellationRequested)
        {
            var started = context.Time.GetTimestamp();
            var url = peer.Urls.Pick();
            var end = url is null ? PeerStreamEnd.Failed : await DialAndReadAsync(url);
            if (_stop.IsCancellationRequested)
            {
                return;
            }

            refusals = end == PeerStreamEnd.Refused ? refusals + 1 : 0;
            if (end == PeerStreamEnd.Removed)
            {
                peer.OnRemovalClaimed();
            }
            else if (end == PeerStreamEnd.Broken)
            {
                quickRedials = context.Time.GetElapsedTime(started) > PeerLimits.QuickRedialRefill
                    ? 0 : quickRedials + 1;
                if (quickRedials < PeerLimits.QuickRedialsMax)
                {
                    // The first redial is immediate, the others follow after a moment.
                    await WaitAsync(PeerLimits.QuickRedialInterval * Math.Min(quickRedials, 1));
                    continue;
                }
            }

            peer.Urls.Failed(url);
            if (end == PeerStreamEnd.Refused && refusals < peer.Urls.Count)
            {
                // Try the other URLs at once: if none answers, nobody is there.
                continue;
            }

            if (end == PeerStreamEnd.Refused)
            {
                peer.OnRefused();
            }

            await WaitAsync(PeerLimits.RedialInterval - context.Time.GetElapsedTime(started));
        }
    }

    private async Task WaitAsync(TimeSpan span)
    {
        if (span > TimeSpan.Zero)
        {
            await Task.Delay(span, context.Time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<PeerStreamEnd> DialAndReadAsync(PeerUrl url)
    {
        try
        {
            await using var connection = await context.Network.ConnectAsync(url, _stop.Token);
            Volatile.Write(ref _heardAt, context.Time.GetTimestamp());
            _connection = connection;
            return await ReadAsync(connection, url);
        }
        catch (OperationCanceledException)
        {
            peer.NoteError("i/o timeout");
            return PeerStreamEnd.Failed;
        }
        catch (Exception error)
        {
            // Catch every exception: without this loop, nothing from the peer would be received any more.
            var end = EndOf(error);
            if (!_stop.IsCancellationRequested)
            {
                peer.NoteError(error.Message);
                peer.OnInactive(KindName, url.Text, error.Message, isBroken: end == PeerStreamEnd.Broken);
            }

            return end;
        }
        finally
        {
            _connection = null;
            _isEstablished = false;
        }
    }

    private string KindName => kind == StreamKind.MsgApp ? "stream MsgApp v2" : "stream Message";

    // A connection that we closed ourselves also ends with an error, but silence does not mean that the process is
    // gone.
    private PeerStreamEnd EndOf(Exception error)
    {
        var socket = error as SocketException ?? error.InnerException as SocketException;
        return socket?.SocketErrorCode switch
        {
            SocketError.ConnectionRefused => PeerStreamEnd.Refused,
            SocketError.ConnectionReset or SocketError.Shutdown => PeerStreamEnd.Broken,
            null => error is IOException ? PeerStreamEnd.Broken : PeerStreamEnd.Failed,
            _ => PeerStreamEnd.Failed,
        };
    }

    private async Task<PeerStreamEnd> ReadAsync(PeerConnection connection, PeerUrl url)
    {
        // Not null: nothing is dialed before the start.
        var host = context.Gate.Host!;
        await connection.Stream.WriteAsync(PeerHeaders.StreamRequest(host, peer.Id, url, kind), _stop.Token);
        using var buffer = new ReadBuffer(context.MessageBytesMax);
        ResponseHead? head;
        int headLength;
        while ((head = ResponseHead.TryParse(buffer.Bytes, out headLength)) is null)
        {
            await FillAsync(connection, buffer);
        }

        buffer.Consume(headLength);
        if (head.Status != 200)
        {
            return await DeclinedAsync(connection, buffer, head, url);
        }

        _isEstablished = true;
        peer.OnActive(isStream: true);
        PeerLog.StreamEstablished(context.Logger, KindName, peer.Id);
        var chunks = head.IsChunked ? new ChunkDecoder() : null;
        var decoder = StreamDecoder.For(kind, peer.Id, host.Id, context.MessageBytesMax);
        buffer.Decode(chunks);
        while (true)
        {
            Deliver(decoder, buffer);
            if (chunks is { IsEnd: true })
            {
                throw new EndOfStreamException("EOF");
            }

            await FillAsync(connection, buffer);
            buffer.Decode(chunks);
        }
    }

    private async ValueTask FillAsync(PeerConnection connection, ReadBuffer buffer)
    {
        var count = await _limit.After(connection.Stream.ReadAsync(buffer.Free(), CancellationToken.None));
        if (count == 0)
        {
            throw new EndOfStreamException("EOF");
        }

        Volatile.Write(ref _heardAt, context.Time.GetTimestamp());
        buffer.Append(count);
    }

    private void Deliver(StreamDecoder decoder, ReadBuffer buffer)
    {
        var bytes = 0;
        while (decoder.TryFindEnd(buffer.Bytes, out var length))
        {
            // The message keeps these bytes, so copy them once, to an array of the right size.
            var owned = buffer.Bytes[..length].ToArray();
            buffer.Consume(length);
            bytes += length;

            // A snapshot without its database cannot be applied.
            if (decoder.Read(owned) is { Type: not MessageType.Snap } message)
            {
                context.Gate.Receive(message);
            }
        }

        if (bytes > 0)
        {
            peer.Received.Add(bytes);
        }
    }

    private async Task<PeerStreamEnd> DeclinedAsync(
        PeerConnection connection, ReadBuffer buffer, ResponseHead head, PeerUrl url)
    {
        while (head.ContentLength is { } length && buffer.Bytes.Length < Math.Min(length, PeerLimits.ErrorBytesMax))
        {
            await FillAsync(connection, buffer);
        }

        var text = Encoding.UTF8.GetString(buffer.Bytes).TrimEnd('\n');

        // Other answers may come from any server at that address.
        peer.NoteError(head.Header(PeerHeaders.ClusterId) is { Length: > 0 }
            ? $"status {head.Status}: {text}"
            : $"status {head.Status}");
        if (head.Status == 410)
        {
            return PeerStreamEnd.Removed;
        }

        if (head.Status == 412)
        {
            PeerLog.RequestIgnored(
                context.Logger, peer.Id, text, head.Header(PeerHeaders.ServerVersion),
                head.Header(PeerHeaders.ClusterId));
        }

        peer.OnInactive(KindName, url.Text, $"{head.Status}: {text}", isBroken: false);
        return PeerStreamEnd.Declined;
    }
}

/// <summary>How a dial ended, or the stream that it opened.</summary>
internal enum PeerStreamEnd
{
    /// <summary>The host refuses connections, because no process listens there.</summary>
    Refused = 0,

    /// <summary>The connection was lost, or the peer closed the stream: its process may be gone.</summary>
    Broken,

    /// <summary>The peer answered, but not with a stream.</summary>
    Declined,

    /// <summary>Any other reason: the peer is unreachable, did not answer in time, or sent invalid data.</summary>
    Failed,

    /// <summary>410: this member was permanently removed.</summary>
    Removed,
}
