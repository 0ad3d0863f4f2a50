using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// A connection's share of the queue of writes that all clients use. Writes beyond it wait here, in order. Their client
/// still gets credit, because its renewals need the same window. Used only by the connection's owner.
/// </summary>
internal sealed class WriteShare(CodecServer server)
{
    /// <summary>The same status as from a member whose queue is full.</summary>
    public static readonly Status TooMany = new(StatusCode.Unknown, "etcdserver: too many requests");

    // About what a call takes besides its message.
    private const int CallBytes = 1024;

    // The lengths of the requests whose call has ended before the handler has replied, by stream. A canceled write is
    // still in the queue.
    private Dictionary<int, int>? _ended;
    private HeldCalls _held;
    private int _running;
    private long _runningBytes;
    private long _heldBytes;

    public bool HoldsCalls => !_held.IsEmpty;

    public bool MustHold => HoldsCalls || IsFull;

    private bool IsFull =>
        _running >= server.Limits.RunningWritesMax || _runningBytes >= server.Limits.RunningWriteBytesMax;

    public void OnRunning(GrpcUnaryCall call, int streamId, int bytes)
    {
        call.RunningWrite = (streamId, bytes);
        _running++;
        _runningBytes += bytes;
    }

    /// <summary>Called for each reply of a handler. Returns whether that has made room for calls that wait.</summary>
    /// <param name="streamId">The stream that the reply is for.</param>
    /// <param name="call">Its call; null if that has ended.</param>
    public bool OnReplied(int streamId, GrpcUnaryCall? call)
    {
        int bytes;
        if (call?.RunningWrite.StreamId == streamId)
        {
            (bytes, call.RunningWrite) = (call.RunningWrite.Bytes, default);
        }
        else if (_ended is null || !_ended.Remove(streamId, out bytes))
        {
            return false;
        }

        _running--;
        _runningBytes -= bytes;
        return HoldsCalls;
    }

    /// <summary>Drops a call that has ended, or counts it on without its stream. Call it before any reply.</summary>
    public void OnEnded(GrpcUnaryCall call)
    {
        Uncount(_held.Remove(call));
        if (call.RunningWrite is (not 0 and var streamId, var bytes))
        {
            (_ended ??= []).Add(streamId, bytes);
            call.RunningWrite = default;
        }
    }

    /// <summary>Returns false if too much waits in the whole host, and a share of it at this connection.</summary>
    public bool TryHold(Http2Stream stream, GrpcUnaryCall call, ReadOnlySpan<byte> message)
    {
        var limits = server.Limits;
        if (_heldBytes >= limits.RunningWriteBytesMax && server.HeldWriteBytes >= limits.HeldWriteBytesMax)
        {
            return false;
        }

        _held.Add(stream, call, message);
        Count(message.Length, 1);
        return true;
    }

    /// <summary>Returns the next call if it may begin now.</summary>
    public HeldCall? Take() => IsFull ? null : Uncount(_held.Take());

    private HeldCall? Uncount(HeldCall? held)
    {
        if (held is not null)
        {
            Count(held.Message.Length, -1);
        }

        return held;
    }

    private void Count(int length, int sign)
    {
        var change = sign * ((long)length + CallBytes);
        _heldBytes += change;
        server.AddHeldWriteBytes(change);
    }
}
