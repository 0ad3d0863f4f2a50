using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// Unary calls whose handler has not been called yet, because their message is incomplete or the client has not read
/// earlier responses. A call is never started after its deadline, because the client already counts it as failed. While
/// responses wait, the client gets no credit for what it sends, so that little can accumulate. Used only by the
/// connection's owner.
/// </summary>
internal sealed class WaitingCalls(CodecServer server, Http2Connection connection)
{
    // Streams with a part of a message for which the client has not been credited.
    private readonly List<(int StreamId, int Generation)> _owed = [];

    // Calls of this turn that have a deadline and whose message did not arrive together with the headers.
    private readonly List<(int StreamId, int Generation)> _unfinished = [];
    private HeldCalls _held;

    /// <summary>Whether a new call must wait. Calls that already wait go first.</summary>
    public bool MustHold => !_held.IsEmpty || connection.IsSendQueueFull;

    /// <summary>Called when the headers of a call have arrived without its message.</summary>
    public void OnBegun(Http2Stream stream, GrpcUnaryCall call)
    {
        if (call.Due > 0)
        {
            _unfinished.Add((stream.Id, stream.Generation));
        }
    }

    /// <summary>
    /// Called at the end of a turn. Starts the timers of calls that are still incomplete, because they will take a
    /// while.
    /// </summary>
    public void AfterTurn()
    {
        foreach (var (id, generation) in _unfinished)
        {
            if (connection.Find(id, generation) is { State: GrpcUnaryCall { HasMessage: false } call } stream)
            {
                Watch(stream, call);
            }
        }

        _unfinished.Clear();
    }

    /// <summary>Stores a complete request until <see cref="Take"/> returns it.</summary>
    public void Hold(Http2Stream stream, GrpcUnaryCall call, ReadOnlySpan<byte> message)
    {
        _held.Add(stream, call, message);
        Watch(stream, call);
    }

    /// <summary>Returns the flow-control credit for a part of a message: none while responses wait.</summary>
    public int Credit(Http2Stream stream, int count)
    {
        if (!MustHold)
        {
            return count;
        }

        _owed.Add((stream.Id, stream.Generation));
        return 0;
    }

    /// <summary>Returns the next request to start; null if none waits, or the client must read first.</summary>
    public HeldCall? Take()
    {
        if (connection.IsSendQueueFull || _held.Take() is not { } held)
        {
            PayOwed();
            return null;
        }

        Pay(held.Stream.Id, held.Stream.Generation);
        return held;
    }

    /// <summary>Called before the handler starts. Returns false if the deadline has passed.</summary>
    public bool TryBegin(GrpcUnaryCall call)
    {
        if (!call.IsWatched)
        {
            return true;
        }

        Forget(call);
        return server.Time.GetTimestamp() < call.Due;
    }

    /// <summary>Drops a call that waits here, and stops its timer.</summary>
    public void Forget(GrpcUnaryCall call)
    {
        _held.Remove(call);
        if (call.IsWatched)
        {
            call.IsWatched = false;
            server.Deadlines.Cancel(call.Deadline);
        }
    }

    /// <summary>Starts the timer of a call whose handler is not called at once.</summary>
    public void Watch(Http2Stream stream, GrpcUnaryCall call)
    {
        if (call.Due > 0 && !call.IsWatched)
        {
            call.IsWatched = true;
            server.Deadlines.Schedule(call.Deadline, stream.Id, stream.Generation, call.Due);
        }
    }

    private void PayOwed()
    {
        if (MustHold)
        {
            return;
        }

        foreach (var (id, generation) in _owed)
        {
            Pay(id, generation);
        }

        _owed.Clear();
    }

    private void Pay(int streamId, int generation)
    {
        if (connection.Find(streamId, generation) is { } stream)
        {
            connection.ReturnCredit(stream, int.MaxValue);
        }
    }
}
