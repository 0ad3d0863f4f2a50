using System.Diagnostics.CodeAnalysis;

namespace Netcd.Web.Gateway;

/// <summary>
/// Limits the total size of long request bodies. A request for more than is left waits without holding anything, so
/// waiting requests never block each other. Returned bytes go to the smallest request that fits, so that unnecessarily
/// long bodies do not delay others.
/// </summary>
/// <remarks>
/// While requests wait, every body that holds a share must be received at
/// <see cref="WebLimits.LongBodyBytesPerSecond"/> or faster. Otherwise its share is taken away, because a client that
/// sends a few bytes from time to time could hold it for hours, and four such clients could hold the whole budget.
/// </remarks>
internal sealed class BodyBudget(long bytes, TimeProvider time)
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Round = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();

    // Guarded by _gate, in order of arrival.
    private readonly List<Waiter> _waiting = [];
    private readonly List<BodyShare> _held = [];
    private long _left = bytes;
    private ITimer? _timer;

    /// <summary>
    /// Takes a share of the budget as soon as it is available, at most the whole budget. Returns null if too many
    /// requests are waiting.
    /// </summary>
    /// <param name="count">Number of bytes to take.</param>
    /// <param name="length">Number of bytes of the body that have already been received.</param>
    /// <param name="cancellation">Cancels the wait, and later the reading of the body.</param>
    public async ValueTask<BodyShare?> TakeAsync(long count, int length, CancellationToken cancellation)
    {
        var share = new BodyShare(this, count, length, cancellation);
        var waiter = new Waiter(share);
        lock (_gate)
        {
            if (_waiting.Count == 0 && _left >= count)
            {
                Grant(share);
                return share;
            }

            if (_waiting.Count == WebLimits.LongBodiesWaiting)
            {
                share.DisposeSource();
                return null;
            }

            _waiting.Add(waiter);
            _timer ??= time.CreateTimer(
                static budget => ((BodyBudget)budget!).Look(), // Not null: passed below.
                this,
                Round,
                Round);
        }

        await using var canceled = cancellation.UnsafeRegister(
            static state => ((Waiter)state!).Granted.TrySetCanceled(), // Not null: passed below.
            waiter);
        try
        {
            await waiter.Granted.Task;
        }
        catch (OperationCanceledException)
        {
            Forget(waiter);
            throw;
        }

        return share;
    }

    /// <summary>Returns the bytes of a share. Called once for each share.</summary>
    public void Return(BodyShare share)
    {
        lock (_gate)
        {
            _held.Remove(share);
            _left += share.Bytes;
            GrantWhatFits();
        }
    }

    private void Grant(BodyShare share)
    {
        share.Begin(time.GetTimestamp());
        _held.Add(share);
        _left -= share.Bytes;
    }

    private void GrantWhatFits()
    {
        while (TryFindSmallest(out var smallest) && smallest.Share.Bytes <= _left)
        {
            _waiting.Remove(smallest);
            if (smallest.Granted.TrySetResult())
            {
                Grant(smallest.Share);
            }
        }

        if (_waiting.Count == 0)
        {
            _timer?.Dispose();
            _timer = null;
        }
    }

    private bool TryFindSmallest([NotNullWhen(true)] out Waiter? smallest)
    {
        smallest = null;
        foreach (var waiter in _waiting)
        {
            if (smallest is null || waiter.Share.Bytes < smallest.Share.Bytes)
            {
                smallest = waiter;
            }
        }

        return smallest is not null;
    }

    private void Forget(Waiter waiter)
    {
        waiter.Share.DisposeSource();
        lock (_gate)
        {
            _waiting.Remove(waiter);
            GrantWhatFits();
        }
    }

    private void Look()
    {
        var slow = new List<BodyShare>();
        lock (_gate)
        {
            foreach (var share in _held)
            {
                var seconds = (time.GetElapsedTime(share.Begun) - Grace).TotalSeconds;
                if (seconds > 0 && share.BytesRead < seconds * WebLimits.LongBodyBytesPerSecond)
                {
                    slow.Add(share);
                }
            }
        }

        // Evicting cancels the reading, and the reader then returns the share.
        slow.ForEach(static share => share.Evict());
    }

    private sealed class Waiter(BodyShare share)
    {
        public BodyShare Share { get; } = share;

        public TaskCompletionSource Granted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
