using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// Unary calls whose handler has not been called yet, because their message is incomplete, the client has not read
/// earlier responses, or too many of its calls are running. A call is never started after its deadline, because the
/// client already counts it as failed. While calls must wait, the client gets no credit for what it sends, so that
/// little can accumulate. Used only by the connection's owner.
/// </summary>
internal sealed class WaitingCalls(CodecServer server, Http2Connection connection)
{
    private readonly Queue<(int StreamId, int Generation, byte[] Message)> _held = new();

    // Streams with a part of a message for which the client has not been credited.
    private readonly List<(int StreamId, int Generation)> _owed = [];

    // Calls of this turn that have a deadline and whose message did not arrive together with the headers.
    private readonly List<(int StreamId, int Generation)> _unfinished = [];

    private int _running;
    private long _runningBytes;

    /// <summary>Whether a new call must wait. Calls that already wait go first.</summary>
    public bool MustHold => _held.Count > 0 || IsFull;

    private bool IsFull => connection.IsSendQueueFull
        || _running >= server.Limits.RunningCallsMax || _runningBytes >= server.Limits.RunningRequestBytesMax;

    /// <summary>Counts a call that has become pending (1), or has stopped being so (-1).</summary>
    public void CountRunning(GrpcUnaryCall call, int change)
    {
        _running += change;
        _runningBytes += change * (long)call.RequestBytes;
    }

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

    /// <summary>Stores a complete request until <see cref="TryTake"/> returns it.</summary>
    public void Hold(Http2Stream stream, GrpcUnaryCall call, ReadOnlySpan<byte> message)
    {
        _held.Enqueue((stream.Id, stream.Generation, message.ToArray()));
        Watch(stream, call);
    }

    /// <summary>Returns the flow-control credit for a part of a message: none while calls must wait.</summary>
    public int Credit(Http2Stream stream, int count)
    {
        if (!MustHold)
        {
            return count;
        }

        _owed.Add((stream.Id, stream.Generation));
        return 0;
    }

    /// <summary>
    /// Returns the next request to start. Returns false if none waits, or if calls must wait again.
    /// </summary>
    /// <param name="stream">The stream of the request; null if the call ended during the wait.</param>
    /// <param name="message">The request message.</param>
    public bool TryTake(out Http2Stream? stream, out byte[] message)
    {
        stream = null;
        message = [];
        if (IsFull || !_held.TryDequeue(out var call))
        {
            PayOwed();
            return false;
        }

        message = call.Message;
        stream = Pay(call.StreamId, call.Generation);
        return true;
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

    /// <summary>Stops the timer of a call that waits here.</summary>
    public void Forget(GrpcUnaryCall call)
    {
        if (call.IsWatched)
        {
            call.IsWatched = false;
            server.Deadlines.Cancel(call.Deadline);
        }
    }

    private void Watch(Http2Stream stream, GrpcUnaryCall call)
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

    private Http2Stream? Pay(int streamId, int generation)
    {
        var stream = connection.Find(streamId, generation);
        if (stream is not null)
        {
            connection.ReturnCredit(stream, int.MaxValue);
        }

        return stream;
    }
}
