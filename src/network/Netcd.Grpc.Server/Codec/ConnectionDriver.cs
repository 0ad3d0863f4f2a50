using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Netcd.Grpc.Server.Timers;
using Netcd.Http2;

namespace Netcd.Grpc.Server.Codec;

/// <summary>
/// Moves bytes between a connection's pipes and the codec. Every event (bytes received, flush completed, reply from
/// another thread) sets a bit. The thread that sets the first bit becomes the owner and takes turns until no bit is
/// left; all others continue at once. So only one thread uses the codec at a time, no thread waits for another, and a
/// batch of replies leaves in one write.
/// </summary>
/// <remarks>
/// A socket's thread, the pool and the member's loops do only a short piece of the work. A connection that has more, or
/// work of unknown length, continues on <see cref="Workers.Connections"/>, in turns with others.
/// </remarks>
internal sealed class ConnectionDriver : ICallOwner, ICallState, IDeadlineOwner, IThreadPoolWorkItem
{
    private const int Owned = 1;
    private const int InputReady = 2;
    private const int InboxReady = 4;
    private const int FlushDone = 8;
    private const int DrainAsked = 16;
    private const int Continued = 32;

    // Number of turns, or flushes of a long response, after which the owner lets other connections use its thread.
    // A worker only looks at the time.
    private const int TurnsMax = 16;
    private const int FlushesMax = 8;

    // Number of replies after which the owner looks at the time.
    private const int ItemsBetweenChecks = 16;

    // The limits for a guest: a thread with work of its own, which only sends its replies and processes no input.
    private const int GuestTurnsMax = 3;
    private const int GuestFlushesMax = 1;

    // Replies may have to be compressed. With more bytes, the raft loop could send its heartbeats too late.
    private const int GuestReplyBytesMax = 32 * 1024;

    // Time after which the owner lets other connections use its thread, even in the middle of the input. One read can
    // bring a thousand requests.
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(5);

    // Time limit for sending the last bytes of a closed connection.
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(5);

    private readonly CodecServer _server;
    private readonly Http2Connection _http2;
    private readonly CallDispatcher _calls;
    private readonly InputReader _input;
    private readonly PipeWriter _output;
    private readonly ClientProgress _progress;
    private readonly ConnectionInbox _inbox = new();
    private readonly WheelTimer _clock;
    private readonly WheelTimer _farewell;
    private readonly WheelTimer _heldPing;
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationToken _drainToken;
    private readonly Action _onFlushed;
    private readonly Action _takeTurns;
    private CancellationTokenRegistration _drainRegistration;

    // The bits above. Any thread changes them with Interlocked; all fields below belong to the owner.
    private int _state;
    private ValueTaskAwaiter<FlushResult> _flush;
    private bool _isFlushing;

    // Whether received bytes were left unprocessed, because of a flush or at the end of a slice.
    private bool _isInputDue;
    private bool _isFinished;
    private bool _handsOver;
    private bool _isTickDue;
    private bool _lingers;
    private int _deferred;

    // Items that were taken from the inbox, and how many of them are handled.
    private List<InboxItem>? _items;
    private int _handled;

    // When the owner's first turn on this thread began.
    private long _sliceBegan;

    // Since when the output has been stuck, or the client's last sign of life after that.
    private long _stuckSince;

    // When the host stops: the timestamp from which the connection no longer waits for endless calls.
    private long _farewellDue = long.MaxValue;

    public ConnectionDriver(CodecServer server, ConnectionContext connection)
    {
        _server = server;
        _input = new InputReader(connection.Transport.Input, () => Raise(InputReady, inline: true));
        _output = connection.Transport.Output;
        _progress = new ClientProgress(connection);
        _calls = new CallDispatcher(server, this, connection);
        _http2 = new Http2Connection(server.SettingsOf(connection), _calls, _output) { IsTimeUp = IsSliceOver };
        _calls.Attach(_http2);
        _clock = new WheelTimer(this);
        _farewell = new WheelTimer(this);
        _heldPing = new WheelTimer(this) { IsRough = true };
        _onFlushed = () => Raise(FlushDone, inline: true);
        _takeTurns = () => TakeTurns(isGuest: false);
        _drainToken = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested
            ?? CancellationToken.None;
    }

    /// <summary>The timestamp at which the owner's current turn began.</summary>
    public long Now { get; private set; }

    /// <summary>The timestamp at which the input arrived that is being processed. Deadlines count from it.</summary>
    public long ArrivedAt { get; private set; }

    public object Sender => _calls.Peer.Connection;

    /// <summary>Returns a task that completes when the connection is to be closed.</summary>
    public Task RunAsync()
    {
        _drainRegistration = _drainToken.UnsafeRegister(
            static driver => ((ConnectionDriver)driver!).Raise(DrainAsked, inline: false), // Not null: passed below.
            this);
        Post(new InboxItem(InboxKind.Deadline, 0, 0, default));
        Raise(InboxReady | Continued, inline: true);
        return _finished.Task;
    }

    /// <inheritdoc cref="InputReader.IsGivenUp"/>
    public bool IsAbandoned(int streamId) => _input.IsGivenUp(streamId);

    public void Complete(int streamId, int generation, in Reply reply) =>
        Post(new InboxItem(InboxKind.Reply, streamId, generation, reply));

    public void Flush() => Raise(InboxReady, inline: false);

    public void FlushHere()
    {
        if (TryOwn(InboxReady))
        {
            TakeTurns(isGuest: true);
        }
    }

    public void FlushOnWorker()
    {
        if (TryOwn(InboxReady))
        {
            Workers.Connections.RunHere(_takeTurns);
        }
    }

    public void OnDeadline(int streamId, int generation)
    {
        Post(new InboxItem(InboxKind.Deadline, streamId, generation, default));
        Flush();
    }

    /// <summary>
    /// Posts an item for the owner, which reads it at the next <see cref="Flush"/>. Any thread may call it.
    /// </summary>
    public void Post(in InboxItem item)
    {
        if (!_inbox.TryAdd(item))
        {
            item.Reply.Release();
        }
    }

    /// <summary>Whether the owner may begin work of any length. If not, it hands over to a thread that may.</summary>
    public bool TryWorkLong()
    {
        var isWorker = Workers.Connections.IsCurrent;
        _handsOver |= !isWorker;
        return isWorker;
    }

    /// <summary>Whether the owner has used up its time. If so, it hands over after this turn.</summary>
    public bool IsSliceOver()
    {
        var isOver = _server.Time.GetElapsedTime(_sliceBegan) >= Slice;
        _handsOver |= isOver;
        return isOver;
    }

    void IThreadPoolWorkItem.Execute() => TakeTurns(isGuest: false);

    private bool TryOwn(int bits) => (Interlocked.Or(ref _state, bits | Owned) & Owned) == 0;

    private void Raise(int bits, bool inline)
    {
        if (!TryOwn(bits))
        {
            return;
        }

        if (inline)
        {
            TakeTurns(isGuest: false);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    // Called by the owner. Ends by giving up the ownership, passing it to the thread pool, or keeping it after the
    // connection has finished.
    private void TakeTurns(bool isGuest)
    {
        var isFirst = true;
        for (var turns = 0; !_isFinished; turns++)
        {
            if (_handsOver || (turns >= TurnsMax && MustYield(isGuest)))
            {
                HandOver(Continued, isBusy: _handsOver && !isGuest);
                return;
            }

            var bits = Interlocked.And(ref _state, Owned) & ~Owned;
            if (bits == 0)
            {
                if (Interlocked.CompareExchange(ref _state, 0, Owned) == Owned)
                {
                    return;
                }

                continue;
            }

            var needsWorker = _calls.NeedsWorker && (isGuest || !Workers.Connections.IsCurrent);
            if (needsWorker || (isGuest && (turns >= GuestTurnsMax || (bits & ~(InboxReady | Continued)) != 0)))
            {
                HandOver(bits, needsWorker);
                return;
            }

            try
            {
                Now = _server.Time.GetTimestamp();
                _sliceBegan = isFirst ? Now : _sliceBegan;
                isFirst = false;
                Turn(bits, isGuest);
            }
            catch (ReplyEndedException)
            {
                _http2.Abandon();
                Finish();
            }
            catch (Exception error)
            {
                _server.Fault.ReportConnection(error);
                _http2.Abandon();
                Finish();
            }
        }
    }

    private bool MustYield(bool isGuest) => isGuest || !Workers.Connections.IsCurrent || IsSliceOver();

    private void HandOver(int bits, bool isBusy)
    {
        _handsOver = false;
        Interlocked.Or(ref _state, bits);
        if (isBusy || Workers.Connections.IsCurrent)
        {
            Workers.Connections.Run(_takeTurns);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private void Turn(int bits, bool isGuest)
    {
        var now = Now;
        if ((bits & FlushDone) != 0)
        {
            EndFlush();
        }

        if (_isFlushing && (_http2.IsOutputFull || _http2.IsClosed))
        {
            // There is no room behind the waiting flush, so received input and replies must wait too.
            _deferred |= (bits & InputReady) != 0 && TryLeaveInput(now) ? bits & ~InputReady : bits;
            CheckStuck(now);
            return;
        }

        bits |= _deferred;
        _deferred = _isFlushing ? bits & DrainAsked : 0;
        bits &= ~_deferred;
        if (_isInputDue && (bits & InputReady) == 0 && !_http2.IsClosed)
        {
            // The read is about to complete with the bytes that were left. Anything that is sent before them may make
            // the next flush wait too, and so keep a slow reader's requests waiting for as long as its answers last.
            _deferred |= bits & ~FlushDone;
            if (!_input.IsReading)
            {
                BeginRead();
            }

            return;
        }

        Handle(bits, now, isGuest);
        if (_isFlushing)
        {
            CheckStuck(now);
        }
        else
        {
            FlushOutput(now, isGuest);
        }

        if (_http2.IsClosed)
        {
            CloseAfterFlush(now);
        }
        else if (!_input.IsReading)
        {
            BeginRead();
        }
    }

    private void Handle(int bits, long now, bool isGuest)
    {
        if ((bits & InboxReady) != 0)
        {
            TakeInbox(isGuest ? GuestReplyBytesMax : long.MaxValue);
        }

        // A ping would only wait behind the flush, so the connection's own timer does too.
        if (_isTickDue && !_isFlushing)
        {
            Tick(now);
        }

        if ((bits & DrainAsked) != 0)
        {
            _http2.BeginDrain(now);
            _farewellDue = now + Ticks(_server.Limits.EndlessCallsGrace);
            _server.Deadlines.Schedule(_farewell, 0, 0, _farewellDue);
        }

        // Process input before the bodies of long responses, because those would fill the output again each time.
        if ((bits & InputReady) != 0)
        {
            _stuckSince = now;
            TakeInput(now);
        }
        else
        {
            _http2.Pump(now);
        }

        _calls.AfterPump();
        if (_http2.HoldsPing && _heldPing.Wheel is null)
        {
            // It is not canceled when the answer leaves, so a busy connection sets it only every few seconds.
            _server.Deadlines.Schedule(_heldPing, 0, 0, now + Ticks(Http2Limits.HeldPingTime));
        }

        if (now >= _farewellDue && !_http2.HasStream(CallDispatcher.EndsByItself))
        {
            _http2.Close(Http2ErrorCode.NoError, "server stopped");
        }
    }

    private void TakeInbox(long replyBytesMax)
    {
        var (hasRest, isTooMuch) = (_items is not null, false);
        _items ??= _inbox.Take(replyBytesMax, out isTooMuch);
        while (_items is not null && _handled < _items.Count)
        {
            var item = _items[_handled++];
            if (item.StreamId == 0)
            {
                _isTickDue = true;
            }
            else
            {
                _calls.Apply(item);
            }

            if (_handled % ItemsBetweenChecks == 0 && IsSliceOver())
            {
                Interlocked.Or(ref _state, InboxReady);
                return;
            }
        }

        (_items, _handled) = (null, 0);
        _handsOver |= isTooMuch;
        if (hasRest || isTooMuch)
        {
            Interlocked.Or(ref _state, InboxReady);
        }
    }

    private void Tick(long now)
    {
        _isTickDue = false;
        if (_progress.HasTakenMore())
        {
            _http2.OnSignOfLife(now);
        }

        var next = _http2.Tick(now);
        if (next != long.MaxValue && !_lingers)
        {
            _server.Deadlines.Schedule(_clock, 0, 0, next);
        }
    }

    private void BeginRead()
    {
        if (_input.Begin())
        {
            Interlocked.Or(ref _state, InputReady);
        }
    }

    private bool TryLeaveInput(long now)
    {
        if (_http2.IsClosed || !_input.TryLeave(now))
        {
            return false;
        }

        // A client that reads a long response slowly still sends window updates and ping answers.
        _stuckSince = now;
        _isInputDue = true;
        _http2.OnSignOfLife(now);
        BeginRead();
        return true;
    }

    private void TakeInput(long now)
    {
        if (!_input.TryTake(out var result))
        {
            _http2.Abandon();
            return;
        }

        var taken = Process(result.Buffer, now);
        _isInputDue = _http2.IsInputPaused;
        _input.Advance(result, taken, isExamined: !_isInputDue, now);
        if (result.IsCompleted && !_isInputDue && !_http2.IsClosed)
        {
            _http2.Abandon();
        }
    }

    // A request that has waited for a flush may have timed out meanwhile, and must then not be carried out.
    private long Process(in ReadOnlySequence<byte> input, long now)
    {
        var taken = 0L;
        for (; _input.TryPeekWaited(out var length, out var arrivedAt); _input.DropWaited())
        {
            ArrivedAt = arrivedAt;
            taken += _http2.Process(input.Slice(taken, length - taken), now);
            if (_http2.IsInputPaused || _http2.IsClosed)
            {
                return taken;
            }
        }

        ArrivedAt = now;
        return taken + _http2.Process(taken == 0 ? input : input.Slice(taken), now);
    }

    private void FlushOutput(long now, bool isGuest)
    {
        for (var flushes = 0; _http2.UnflushedBytes > 0; flushes++)
        {
            if (flushes >= (isGuest ? GuestFlushesMax : FlushesMax) && MustYield(isGuest))
            {
                _handsOver = true;
                return;
            }

#pragma warning disable CA2012 // Awaited by hand, once: its result is taken in EndFlush.
            _flush = _output.FlushAsync().GetAwaiter();
#pragma warning restore CA2012
            _http2.MarkFlushed();
            if (!_flush.IsCompleted)
            {
                _isFlushing = true;
                _http2.IsOutputStuck = true;
                _stuckSince = now;
                _flush.UnsafeOnCompleted(_onFlushed);
                return;
            }

            EndFlush();
            if (Volatile.Read(ref _state) != Owned)
            {
                // There are new events. Handle them before the rest of long responses.
                Interlocked.Or(ref _state, Continued);
                return;
            }

            _http2.Pump(now);
            _calls.AfterPump();
        }
    }

    private void EndFlush()
    {
        _isFlushing = false;
        _http2.IsOutputStuck = false;
        _input.StopLeaving();
        try
        {
            if (_flush.GetResult().IsCompleted)
            {
                _http2.Abandon();
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException or ObjectDisposedException)
        {
            _http2.Abandon();
        }
    }

    private void CloseAfterFlush(long now)
    {
        if (!_isFlushing)
        {
            Finish();
        }
        else if (!_lingers && !_isFinished)
        {
            _lingers = true;
            _server.Deadlines.Schedule(_clock, 0, 0, now + Ticks(Linger));
        }
    }

    // Closes the connection if the client has accepted no bytes for longer than the keepalive settings allow, or than
    // the time limit for the last bytes.
    private void CheckStuck(long now)
    {
        var limits = _server.Limits;
        _stuckSince = _clock.Wheel is null && _progress.HasTakenMore() ? now : _stuckSince;
        var allowed = _http2.IsClosed ? Linger
            : limits.KeepAliveInterval > TimeSpan.Zero ? limits.KeepAliveInterval + limits.KeepAliveTimeout
            : TimeSpan.MaxValue;
        if (allowed < TimeSpan.MaxValue && now - _stuckSince >= Ticks(allowed))
        {
            _http2.Abandon();
            Finish();
        }
        else if (allowed < TimeSpan.MaxValue && _clock.Wheel is null)
        {
            // The timer fired while the output was stuck. Set it again for the time at which that has lasted too long.
            _server.Deadlines.Schedule(_clock, 0, 0, _stuckSince + Ticks(allowed));
        }
    }

    private long Ticks(TimeSpan span) => (long)(span.TotalSeconds * _server.Time.TimestampFrequency);

    private void Finish()
    {
        if (_isFinished)
        {
            return;
        }

        _isFinished = true;
        _server.Deadlines.Cancel(_clock);
        _server.Deadlines.Cancel(_farewell);
        _server.Deadlines.Cancel(_heldPing);
        _drainRegistration.Unregister();
        _inbox.Close();
        for (_items ??= _inbox.Take(); _items is not null; (_items, _handled) = (_inbox.Take(), 0))
        {
            foreach (var item in _items.Skip(_handled))
            {
                item.Reply.Release();
            }
        }

        _finished.TrySetResult();
    }
}
