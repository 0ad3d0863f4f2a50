using Netcd.Base.Buffers;
using Netcd.Grpc.Server.Calls;
using Netcd.Grpc.Server.Timers;
using Netcd.Grpc.Wire;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>A streaming call. Any thread may write to its queue, from which the codec reads.</summary>
internal sealed class GrpcStreamCall : StreamOut, IHttp2Body
{
    private readonly StreamCalls _calls;
    private readonly ConnectionDriver _driver;
    private readonly int _streamId;
    private readonly int _generation;
    private readonly StreamQueue _queue;
    private MessageReader _reader;
    private Status? _end;

    // 1 while output is held or the owner was notified of it, until it reads the queue. Changed with Interlocked.
    private int _isNoticed;

    public GrpcStreamCall(
        StreamCalls calls,
        ConnectionDriver driver,
        Http2Stream stream,
        Method method,
        RequestHead head,
        GrpcLimits limits)
    {
        _calls = calls;
        _driver = driver;
        _streamId = stream.Id;
        _generation = stream.Generation;
        Stream = stream;
        Method = method;
        Subtype = head.Subtype;
        IsGzip = head.Encoding == MessageEncoding.Gzip;
        _queue = new StreamQueue(limits.StreamQueueBytesMax);
        _reader = new MessageReader(limits.ReceiveBytesMax, head.Encoding, head.EncodingName);
    }

    public Http2Stream Stream { get; }

    public Method Method { get; }

    public string? Subtype { get; }

    /// <summary>Whether the client compresses its messages, and therefore receives compressed ones.</summary>
    public bool IsGzip { get; }

    public override bool Compresses => IsGzip;

    /// <summary>The handler's object; null until it has been created, or if that failed.</summary>
    public IStreamCall? Handler { get; set; }

    /// <summary>The timer while the call is open; null without a deadline.</summary>
    public WheelTimer? Deadline { get; set; }

    public bool HasRequest { get; set; }

    /// <summary>The timestamp at which an observed call started; 0 if it is not observed.</summary>
    public long StartedAt { get; set; }

    /// <summary>The observer's own object for the call.</summary>
    public object? Observed { get; set; }

    /// <summary>The status code with which the server ended the call; null if it did not.</summary>
    public StatusCode? EndCode => _queue.End?.Code;

    public bool HasHeadersSent { get; set; }

    public bool IsExpired { get; set; }

    /// <summary>Whether the call has ended. Nothing more is sent, and the handler gets no more events.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Whether the handler has ended the call. Its only further event is OnClosed.</summary>
    public bool IsEnding => _queue.End is not null;

    public ref MessageReader Reader => ref _reader;

    public HeaderBlock? Trailers => StatusBlocks.Trailers(_end ?? Status.OK);

    public override bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body)
    {
        var isAdded = IsGzip && Gzip.Compress(head, body is null ? [] : body.Span) is { } compressed
            ? TryAdd(compressed, body)
            : _queue.TryAdd(head, body);
        if (!isAdded)
        {
            return false;
        }

        Notice();
        return true;
    }

    public override bool TryHold() => Interlocked.Exchange(ref _isNoticed, 1) == 0;

    public override void SendHeld()
    {
        _driver.Post(new InboxItem(InboxKind.Output, _streamId, _generation, default));
        _driver.FlushHere();
    }

    public override void Finish(Status status)
    {
        if (_queue.TryEnd(status))
        {
            Notice();
        }
    }

    /// <summary>Called when the owner starts to read the queue. A later write notifies it again.</summary>
    public void OnNoticed() => Interlocked.Exchange(ref _isNoticed, 0);

    /// <summary>Returns the status to end the call with if nothing is queued before it.</summary>
    public Status? EndIfEmpty()
    {
        _queue.Read([], out _, out var end);
        return end;
    }

    public bool TakeWritable() => _queue.TakeWritable();

    public int Fill(Span<byte> destination, out BodyStep step)
    {
        var count = _queue.Read(destination, out var isEmpty, out _end);
        step = _end is not null ? BodyStep.End : isEmpty ? BodyStep.Waiting : BodyStep.More;
        _calls.OnRead(this);
        return count;
    }

    public void Release()
    {
        // The queue is closed together with the call.
    }

    /// <summary>Ends the call and releases its buffers.</summary>
    public void Close()
    {
        IsClosed = true;
        _queue.Close();
        _reader.Dispose();
    }

    private bool TryAdd(SharedBytes compressed, SharedBytes? body)
    {
        body?.Release();
        return _queue.TryAdd([], compressed, isCompressed: true);
    }

    // The first read is not stale: the owner resets the flag before it takes the queue's lock, which this thread held.
    private void Notice()
    {
        if (Volatile.Read(ref _isNoticed) == 0 && Interlocked.Exchange(ref _isNoticed, 1) == 0)
        {
            _driver.Post(new InboxItem(InboxKind.Output, _streamId, _generation, default));
            _driver.Flush();
        }
    }
}
