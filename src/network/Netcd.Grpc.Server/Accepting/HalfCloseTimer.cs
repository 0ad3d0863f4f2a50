namespace Netcd.Grpc.Server.Accepting;

/// <summary>
/// Decides when an HTTP/1 client that has closed its side is gone. It may still wait for the answer, as nc does, and
/// only sending shows that. So it counts as gone after a time in which there was nothing to send. Thread safe.
/// </summary>
internal sealed class HalfCloseTimer : IDisposable
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _gone;
    private readonly CancellationTokenRegistration _registration;

    // Guards the fields below and the timer of _gone.
    private readonly Lock _gate = new();
    private bool _hasClientEnded;
    private bool _isSending;
    private bool _isDisposed;

    /// <param name="time">The clock.</param>
    /// <param name="closed">Canceled when the client has closed its side.</param>
    public HalfCloseTimer(TimeProvider time, CancellationToken closed)
    {
        _gone = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        Gone = _gone.Token;
        _registration = closed.Register(OnClientEnded);
    }

    public CancellationToken Gone { get; }

    /// <summary>Stops the time when a flush begins, and starts it again from zero when the flush has ended.</summary>
    public void SetSending(bool isSending)
    {
        lock (_gate)
        {
            _isSending = isSending;
            Update();
        }
    }

    public void Dispose()
    {
        _registration.Dispose();
        lock (_gate)
        {
            _isDisposed = true;
        }

        _gone.Dispose();
    }

    private void OnClientEnded()
    {
        lock (_gate)
        {
            _hasClientEnded = true;
            Update();
        }
    }

    private void Update()
    {
        if (_hasClientEnded && !_isDisposed)
        {
            _gone.CancelAfter(_isSending ? Timeout.InfiniteTimeSpan : Grace);
        }
    }
}
