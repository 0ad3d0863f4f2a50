using Netcd.Grpc.Server.Timers;
using Netcd.Grpc.Wire;

namespace Netcd.Grpc.Server.Codec;

/// <summary>The state of a unary call. Later calls of the connection reuse the object.</summary>
internal sealed class GrpcUnaryCall(IDeadlineOwner owner, TimeProvider time) : ICallState
{
    // The stream whose client waits for the handler; 0 for none. A connection never uses an id twice.
    private volatile int _awaited;
    private MessageReader _reader;
    private MetadataCopy? _metadata;

    /// <summary>Knows of resets that have arrived, but cannot be processed yet.</summary>
    public ICallState? Connection { get; init; }

    /// <summary>The called method; null between calls.</summary>
    public Method? Method { get; set; }

    /// <summary>A copy of the request's metadata, if its message did not follow the headers at once.</summary>
    public MetadataCopy Metadata => _metadata ??= new();

    /// <summary>Whether the metadata is still in the codec's current headers, instead of in that copy.</summary>
    public bool IsViewed { get; set; }

    /// <summary>The timer while the call waits for its message, its turn or its reply.</summary>
    public WheelTimer Deadline { get; } = new(owner);

    /// <summary>The timestamp of the deadline; 0 for none.</summary>
    public long Due { get; set; }

    public string? Subtype { get; set; }

    /// <summary>Whether the client compresses its messages.</summary>
    public bool IsGzip { get; set; }

    /// <summary>Whether the message has been passed to the handler, or the call was answered without it.</summary>
    public bool HasMessage { get; set; }

    public bool IsPending { get; set; }

    /// <summary>Whether the timer runs although the handler has not been called yet.</summary>
    public bool IsWatched { get; set; }

    /// <summary>The timestamp at which an observed call started; 0 if it is not observed.</summary>
    public long StartedAt { get; set; }

    /// <summary>The observer's own object for the call.</summary>
    public object? Observed { get; set; }

    /// <summary>The request message of a pending call, in the memory where the handler keeps it.</summary>
    public ReadOnlyMemory<byte> Request { get; set; }

    /// <summary>The call's place in a queue of held calls; null if it is in none.</summary>
    public LinkedListNode<HeldCall>? Place { get; set; }

    /// <summary>Whether the call is a write, as far as is known yet.</summary>
    public bool TakesShare { get; set; }

    /// <summary>Set while the call counts in its connection's <see cref="WriteShare"/>.</summary>
    public (int StreamId, int Bytes) RunningWrite { get; set; }

    public ref MessageReader Reader => ref _reader;

    public void Begin(Method method, in RequestHead head, int receiveBytesMax, long due)
    {
        Method = method;
        Due = due;
        Subtype = head.Subtype;
        IsGzip = head.Encoding == MessageEncoding.Gzip;
        TakesShare = method.IsWrite;
        HasMessage = false;
        IsPending = false;
        IsWatched = false;
        StartedAt = 0;
        Observed = null;
        Request = default;
        _reader = new MessageReader(receiveBytesMax, head.Encoding, head.EncodingName);
    }

    /// <summary>Notes that the handler is about to be called.</summary>
    public void Await(int streamId) => _awaited = streamId;

    // The deadline's timer may be late, for example in a process that was suspended.
    public bool IsAbandoned(int streamId) =>
        _awaited != streamId || (Due is > 0 and var due && time.GetTimestamp() >= due)
        || Connection?.IsAbandoned(streamId) == true;

    public void End()
    {
        _awaited = 0;
        _reader.Dispose();
        _metadata?.Trim();
        Request = default;
        Method = null;
    }
}
