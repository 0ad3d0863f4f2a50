namespace Netcd.Peer.Snapshots;

/// <summary>Cancels a transfer that makes no progress within the allowance last given.</summary>
internal sealed class StalledTransferMonitor : IDisposable
{
    private readonly ITimer _timer;

    public StalledTransferMonitor(CancellationTokenSource source, TimeProvider time)
    {
        _timer = time.CreateTimer(
            _ =>
            {
                HasStalled = true;
                try
                {
                    source.Cancel();
                }
                catch (ObjectDisposedException)
                {
                    // The transfer has just ended. An exception on a timer's thread would end the process.
                }
            },
            null,
            PeerLimits.SnapshotStallTimeout,
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>Whether this monitor has cancelled the transfer.</summary>
    public bool HasStalled { get; private set; }

    /// <summary>Notes progress; the next must follow within <paramref name="allowance"/>.</summary>
    public void OnProgress(TimeSpan allowance) => _timer.Change(allowance, Timeout.InfiniteTimeSpan);

    public void Dispose() => _timer.Dispose();
}
