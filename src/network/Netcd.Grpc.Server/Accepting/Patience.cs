namespace Netcd.Grpc.Server.Accepting;

/// <summary>
/// Limits how long a client may keep the server waiting before it has shown its protocol. The time during which the
/// server works, or has no processor for the connection, does not count. Belongs to one owner.
/// </summary>
internal sealed class Patience : IDisposable
{
    private static readonly TimeSpan BusyInterval = TimeSpan.FromSeconds(1);

    private readonly HalfOpenGate _halfOpen;
    private readonly TimeProvider _time;
    private readonly Func<bool> _isBusy;
    private readonly CancellationTokenSource _source = new();
    private readonly ITimer _timer;

    // Guards the timer and _place, which is set while the server waits for the client.
    private readonly Lock _gate = new();
    private LinkedListNode<CancellationTokenSource>? _place;
    private TimeSpan _left;
    private long _since;

    /// <param name="limit">Total time that the client may take.</param>
    /// <param name="halfOpen">Counts the connection while the server waits for the client.</param>
    /// <param name="time">The clock.</param>
    /// <param name="isBusy">
    /// Whether connections are waiting for a processor. The client's bytes may then be unread, so it is not
    /// disconnected.
    /// </param>
    public Patience(TimeSpan limit, HalfOpenGate halfOpen, TimeProvider time, Func<bool> isBusy)
    {
        _halfOpen = halfOpen;
        _time = time;
        _isBusy = isBusy;
        _left = limit;
        _timer = time.CreateTimer(
            static state => ((Patience)state!).OnDue(), // Not null, because it was passed as the state.
            this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// Canceled when the client has used up its time, has disconnected, or has to make room for others.
    /// </summary>
    public CancellationToken Token => _source.Token;

    /// <summary>Starts counting, because the server now waits for the client.</summary>
    public void Begin()
    {
        lock (_gate)
        {
            _since = _time.GetTimestamp();
            _place = _halfOpen.Enter(_source);
            _timer.Change(_left, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Stops counting, because the client has sent something.</summary>
    public void End()
    {
        lock (_gate)
        {
            if (_place is not { } place)
            {
                return;
            }

            _halfOpen.Leave(place);
            _place = null;
            _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            var left = _left - _time.GetElapsedTime(_since);
            _left = left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    /// <summary>Sets the time limit for the client's next step.</summary>
    public void Renew(TimeSpan limit) => _left = limit;

    public void Dispose()
    {
        End();
        _timer.Dispose();
        _source.Dispose();
    }

    private void OnDue()
    {
        lock (_gate)
        {
            if (_place is null)
            {
                return;
            }

            if (_isBusy())
            {
                _timer.Change(BusyInterval, Timeout.InfiniteTimeSpan);
            }
            else
            {
                // Cancel on another thread, because the callbacks may take locks of their own.
                _source.CancelAfter(TimeSpan.Zero);
            }
        }
    }
}
