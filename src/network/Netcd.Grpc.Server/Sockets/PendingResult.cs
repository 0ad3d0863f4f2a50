using System.Threading.Tasks.Sources;
using Netcd.Base;

namespace Netcd.Grpc.Server.Sockets;

/// <summary>
/// The result of a read or flush that has to wait, reused for each one. The owner calls <see cref="Begin"/> and
/// <see cref="TryClaim"/> with its lock held, and sets the result after releasing it: the waiting code runs in that
/// call.
/// </summary>
internal sealed class PendingResult<T>(Lock gate) : IValueTaskSource<T>
{
    private ManualResetValueTaskSourceCore<T> _source;
    private CancellationToken _cancellation;
    private CancellationTokenRegistration _registration;
    private long _beganAt;

    public bool IsWaiting { get; private set; }

    /// <summary>How long the current wait has lasted; zero if there is none.</summary>
    public TimeSpan WaitTime
    {
        get
        {
            lock (gate)
            {
                return TimeSpan.FromMilliseconds(IsWaiting ? Environment.TickCount64 - _beganAt : 0);
            }
        }
    }

    public ValueTask<T> Begin(CancellationToken cancellation)
    {
        Invariant.Check(!IsWaiting);
        _source.Reset();
        IsWaiting = true;
        _beganAt = Environment.TickCount64;
        _cancellation = cancellation;
        _registration = cancellation.UnsafeRegister(
            static pending => ((PendingResult<T>)pending!).OnCanceled(), this); // Not null: passed here.
        return new ValueTask<T>(this, _source.Version);
    }

    /// <summary>Ends the wait. If this returns true, the caller must set the result.</summary>
    public bool TryClaim()
    {
        if (!IsWaiting)
        {
            return false;
        }

        IsWaiting = false;
        _registration.Unregister();
        _registration = default;
        _cancellation = default;
        return true;
    }

    public void SetResult(T result) => _source.SetResult(result);

    public void SetException(Exception failure) => _source.SetException(failure);

    // Forgets the result, which may refer to a buffer that an idle connection must not keep alive.
    public T GetResult(short token)
    {
        var result = _source.GetResult(token);
        _source.Reset();
        return result;
    }

    public ValueTaskSourceStatus GetStatus(short token) => _source.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    // The call may be late and belong to an earlier wait.
    private void OnCanceled()
    {
        CancellationToken cancellation;
        lock (gate)
        {
            cancellation = _cancellation;
            if (!cancellation.IsCancellationRequested || !TryClaim())
            {
                return;
            }
        }

        SetException(new OperationCanceledException(cancellation));
    }
}
