using Netcd.Api.Wire;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.TestBuilds;
using Netcd.Grpc;

namespace Netcd.Api.Calls;

/// <summary>
/// A server-streaming call whose messages are created by workers, one after the other, as fast as the client reads. The
/// pump runs until the output is full, and is started again when there is room.
/// </summary>
internal abstract class PumpedCall(ApiStreamMethod method, StreamOut output, MessageShape shape, in CallHead head)
    : ApiStreamCall(method, output, shape, head)
{
    private readonly Lock _lock = new();

    // Guarded by _lock. Only one worker pumps at a time. If the call is closed meanwhile, that worker releases the
    // resources.
    private bool _isPumping;
    private bool _isWanted;
    private bool _isClosed;

    // Used only by the pump: the message that waits for room.
    private readonly byte[] _head = new byte[128];
    private int _headLength;
    private SharedBytes? _body;
    private bool _isDone;

    // Used only by the pump: the bytes since it last asked whether to rest, and the timer that ends a rest.
    private int _unpacedBytes;
    private ITimer? _rest;

    /// <summary>Whether the client has gone.</summary>
    protected bool IsClosed => Volatile.Read(ref _isClosed);

    private static int PumpTurnBytes => Knob.Of(4 * 1024 * 1024, least: 1);

    public sealed override void OnWritable() => Start();

    /// <summary>Starts the pump, or makes it check for room again.</summary>
    protected void Start()
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return;
            }

            if (_isPumping)
            {
                _isWanted = true;
                return;
            }

            _isPumping = true;
        }

        Run(TakeTurn);
    }

    /// <summary>Runs the pump, which creates messages until there is no more room.</summary>
    protected virtual void Run(Action pump) =>
        Invariant.Check(Api.Pumps.TryRun(Sender, pump), $"a lane without a limit is full");

    /// <summary>
    /// Creates the next message and passes it to <see cref="Offer"/>. Returns false if the call was finished instead.
    /// </summary>
    protected abstract bool TryMakeNext();

    /// <summary>Counts bytes that were sent, and returns how long the next message must wait.</summary>
    protected virtual TimeSpan RestAfter(int bytes) => TimeSpan.Zero;

    /// <summary>Releases the resources of the pump. Called once.</summary>
    protected abstract void Release();

    /// <summary>
    /// Sets the next message: a head of at most 128 bytes, which is copied, and a body, which is taken over.
    /// </summary>
    protected void Offer(ReadOnlySpan<byte> head, SharedBytes body)
    {
        Invariant.Check(_body is null);
        head.CopyTo(_head);
        _headLength = head.Length;
        _body = body;
    }

    protected sealed override void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            if (_isPumping)
            {
                return;
            }
        }

        LetGo();
    }

    private void TakeTurn()
    {
        var hasMore = Pump();
        bool isClosed;
        lock (_lock)
        {
            isClosed = _isClosed;
            hasMore |= _isWanted;
            _isWanted = false;
            _isPumping = isClosed || hasMore;
        }

        if (isClosed)
        {
            LetGo();
        }
        else if (hasMore)
        {
            Run(TakeTurn);
        }
    }

    // Returns true if it stops only to let other clients have their turn.
    private bool Pump()
    {
        for (var bytes = 0L; !_isDone && !IsClosed;)
        {
            if (bytes >= PumpTurnBytes)
            {
                return true;
            }

            if (_body is null && RestAfter(_unpacedBytes) is { Ticks: > 0 } rest)
            {
                _rest?.Dispose();
                (_unpacedBytes, _rest) = (0, Api.Time.CreateTimer(_ => Start(), null, rest, Timeout.InfiniteTimeSpan));
                return false;
            }

            if (_body is null && !TryMakeNextOrFail())
            {
                _isDone = true;
                return false;
            }

            Invariant.Check(_body is not null);

            // TryWrite releases a reference to the body even if it returns false, but then the message is needed again.
            if (!TryWrite(_head.AsSpan(0, _headLength), _body.AddReference()))
            {
                return false;
            }

            _unpacedBytes = _body.Length;
            bytes += _body.Length;
            _body.Release();
            _body = null;
        }

        return false;
    }

    private bool TryMakeNextOrFail()
    {
        try
        {
            return TryMakeNext();
        }
        catch (Exception error)
        {
            Fail(error);
            return false;
        }
    }

    private void LetGo()
    {
        _rest?.Dispose();
        _body?.Release();
        _body = null;
        Release();
    }
}
