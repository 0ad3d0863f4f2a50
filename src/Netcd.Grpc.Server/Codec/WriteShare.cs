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

    // The lengths of the requests whose handler has not replied, by stream. A canceled write is still in the queue.
    private readonly Dictionary<int, int> _running = [];
    private HeldCalls _held;
    private long _runningBytes;
    private long _heldBytes;

    public bool HoldsCalls => !_held.IsEmpty;

    public bool MustHold => HoldsCalls || IsFull;

    private bool IsFull =>
        _running.Count >= server.Limits.RunningWritesMax || _runningBytes >= server.Limits.RunningWriteBytesMax;

    public void OnRunning(int streamId, int bytes)
    {
        _running.Add(streamId, bytes);
        _runningBytes += bytes;
    }

    /// <summary>Called for each reply of a handler. Returns whether that has made room for calls that wait.</summary>
    public bool OnReplied(int streamId)
    {
        var wasRunning = _running.Remove(streamId, out var bytes);
        _runningBytes -= bytes;
        return wasRunning && HoldsCalls;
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

    /// <summary>Drops a call that has ended, if it waits here.</summary>
    public void Forget(GrpcUnaryCall call) => Uncount(_held.Remove(call));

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
