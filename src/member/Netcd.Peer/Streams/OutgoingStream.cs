using System.Buffers;
using System.IO.Pipelines;
using Netcd.Base.Metrics;
using Netcd.Raft.Messages;

namespace Netcd.Peer.Streams;

/// <summary>
/// The sending end of one stream, which is the body of the answer to a peer's request. The thread that adds messages
/// also sends them, unless another one is sending at that moment, so a small batch costs one write and no other thread.
/// Messages for a slow peer wait, within limits. Thread safe.
/// </summary>
internal sealed class OutgoingStream
{
    // Guards everything below, except for what the sender owns.
    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly PipeWriter _output;
    private readonly Action _abort;
    private readonly Counter _sentBytes;
    private readonly TimeSpan _writeTimeout;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RepeatedAppend _largeAppend;
    private List<Message> _queue = [];

    // Bytes of the waiting messages and of those being sent, which are held as long; the latter also separately.
    private long _heldBytes;
    private long _sendingBytes;
    private bool _isHeartbeatDue;
    private bool _isSending;
    private bool _isClosed;

    // Owned by the sender. There is only one at a time.
    private readonly CountingBuffer _buffer;
    private readonly StreamEncoder _encoder;
    private List<Message> _batch = [];

    // Since when the peer has accepted nothing; 0 while it does. Written by the sender; read and postponed by the
    // clock.
    private long _stalledSince;

    /// <param name="kind">The kind of stream.</param>
    /// <param name="output">The answer's body.</param>
    /// <param name="abort">Closes the connection, so that a hanging flush returns. Thread safe.</param>
    /// <param name="sentBytes">Counts the sent bytes.</param>
    /// <param name="time">The clock for timeouts.</param>
    /// <param name="writeTimeout">How long the peer may accept nothing.</param>
    public OutgoingStream(
        StreamKind kind, PipeWriter output, Action abort, Counter sentBytes, TimeProvider time,
        TimeSpan writeTimeout)
    {
        _writeTimeout = writeTimeout;
        Kind = kind;
        _output = output;
        _abort = abort;
        _buffer = new CountingBuffer(output);
        _sentBytes = sentBytes;
        _time = time;
        _largeAppend = new RepeatedAppend(time);
        _encoder = StreamEncoder.For(kind);
    }

    public StreamKind Kind { get; }

    /// <summary>Completes when the stream is closed or broken and nobody uses the output any more.</summary>
    public Task Ended => _ended.Task;

    /// <summary>Returns the messages that wait or are being sent. Only for a caller that runs all steps.</summary>
    public (IReadOnlyList<Message> Waiting, IReadOnlyList<Message> Sending) Held => (_queue, _batch);

    /// <summary>
    /// Approximate memory of a message: mainly the entries' data, which the log may already have released.
    /// </summary>
    public static long WeightOf(Message message)
    {
        long bytes = 128 + message.Context.Length;
        foreach (ref readonly var entry in message.Entries.Span)
        {
            bytes += 48 + entry.Data.Length;
        }

        return bytes;
    }

    /// <summary>
    /// Adds a message, which the next <see cref="Flush"/> sends. False if it was dropped, because too much is waiting
    /// or the stream has ended. A repeated append is not sent again while the first one is still being sent.
    /// </summary>
    public bool TryAdd(Message message)
    {
        var bytes = WeightOf(message);
        lock (_gate)
        {
            if (_isClosed || _queue.Count >= PeerLimits.StreamMessagesMax
                || (_heldBytes > 0 && _heldBytes + bytes > PeerLimits.StreamBytesMax))
            {
                return false;
            }

            if (bytes > PeerLimits.StreamFlushBytes && _largeAppend.IsOnItsWay(message))
            {
                return true;
            }

            _queue.Add(message);
            _heldBytes += bytes;
            return true;
        }
    }

    /// <summary>Sends the added messages, unless another call is doing so. Does not wait for the peer.</summary>
    public void Flush()
    {
        bool isLarge;
        lock (_gate)
        {
            if (_isSending || _isClosed || (_queue.Count == 0 && !_isHeartbeatDue))
            {
                return;
            }

            _isSending = true;
            isLarge = _heldBytes > PeerLimits.InlineBatchBytes;
        }

        if (isLarge)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static stream => _ = stream.SendAsync(), this, preferLocal: false);
        }
        else
        {
            _ = SendAsync();
        }
    }

    /// <summary>Sends a link heartbeat. Ends the stream if its peer has accepted nothing for too long.</summary>
    /// <param name="isLate">
    /// Whether this process was suspended since the last heartbeat. The peer's time limit then starts again.
    /// </param>
    public void Beat(bool isLate = false)
    {
        var stalledSince = Volatile.Read(ref _stalledSince);
        if (isLate && stalledSince != 0)
        {
            Interlocked.CompareExchange(ref _stalledSince, _time.GetTimestamp() | 1, stalledSince);
        }
        else if (stalledSince != 0 && _time.GetElapsedTime(stalledSince) > _writeTimeout)
        {
            Close();
            return;
        }

        lock (_gate)
        {
            _isHeartbeatDue = true;
        }

        Flush();
    }

    /// <summary>Ends the stream and drops the waiting messages.</summary>
    public void Close()
    {
        bool isSending;
        lock (_gate)
        {
            _isClosed = true;
            _queue.Clear();
            isSending = _isSending;
        }

        if (!isSending)
        {
            _ended.TrySetResult();
        }
        else if (Volatile.Read(ref _stalledSince) != 0)
        {
            Abort();
        }
    }

    private void Abort()
    {
        try
        {
            _abort();
        }
        catch (ObjectDisposedException)
        {
            // The flush has just returned, and the request has ended.
        }
    }

    private async Task SendAsync()
    {
        try
        {
            while (TryTake(out var heartbeat))
            {
                await SendBatchAsync(heartbeat);
            }
        }
        catch (Exception)
        {
            // The connection under the writer was closed. The type of exception depends on its layers.
            lock (_gate)
            {
                _isSending = false;
            }

            Close();
        }
    }

    private async ValueTask SendBatchAsync(bool heartbeat)
    {
        foreach (var message in _batch)
        {
            if (WeightOf(message) > PeerLimits.StreamFlushBytes)
            {
                await SendInPiecesAsync(message);
                continue;
            }

            _encoder.Write(_buffer, message);
            if (_buffer.Unflushed >= PeerLimits.StreamFlushBytes)
            {
                await FlushOutputAsync();
            }
        }

        _batch.Clear();
        if (heartbeat)
        {
            _encoder.WriteLinkHeartbeat(_buffer);
        }

        await FlushOutputAsync();
    }

    private async ValueTask SendInPiecesAsync(Message message)
    {
        using var pieces = new MessagePieces();
        _encoder.Write(pieces, message);
        foreach (var piece in pieces.All)
        {
            _buffer.Write(piece.Span);
            await FlushOutputAsync();
        }

        lock (_gate)
        {
            _largeAppend.Sent(message);
        }
    }

    private bool TryTake(out bool heartbeat)
    {
        lock (_gate)
        {
            heartbeat = _isHeartbeatDue;
            _isHeartbeatDue = false;
            _heldBytes -= _sendingBytes;
            _sendingBytes = _heldBytes;
            if (!_isClosed && (_queue.Count > 0 || heartbeat))
            {
                (_queue, _batch) = (_batch, _queue);
                return true;
            }

            _isSending = false;
            if (!_isClosed)
            {
                return false;
            }
        }

        _ended.TrySetResult();
        return false;
    }

    // Fails if the connection has ended.
    private ValueTask FlushOutputAsync()
    {
        _sentBytes.Add(_buffer.Unflushed);
        _buffer.Unflushed = 0;
        var flush = _output.FlushAsync();
        if (!flush.IsCompletedSuccessfully)
        {
            return WaitAsync(flush);
        }

        Check(flush.Result);
        return default;
    }

    private async ValueTask WaitAsync(ValueTask<FlushResult> flush)
    {
        Volatile.Write(ref _stalledSince, _time.GetTimestamp() | 1);
        Interlocked.MemoryBarrier();

        // The stream was closed in the meantime, so nobody else ends a hanging flush.
        if (Volatile.Read(ref _isClosed))
        {
            Abort();
        }

        var result = await flush;
        Volatile.Write(ref _stalledSince, 0);
        Check(result);
    }

    private static void Check(in FlushResult result)
    {
        if (result.IsCompleted || result.IsCanceled)
        {
            throw new IOException("the connection has ended");
        }
    }
}
