using Netcd.Wal;

namespace Netcd.Server.Loops;

/// <summary>Receives the log's measurements of its writes.</summary>
internal sealed class LogMetrics(MemberMetrics metrics) : IWalObserver
{
    public void Synced(TimeSpan duration)
    {
        // The batch as a whole is measured elsewhere, which corresponds to etcd's metric.
    }

    public void Wrote(int bytes, TimeSpan duration)
    {
        metrics.LogWriteSeconds.Observe(duration.TotalSeconds);
        metrics.LogBytes.Add(bytes);
    }
}
