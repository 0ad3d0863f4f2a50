using System.Globalization;
using System.Text;
using Netcd.Backup.Format;

namespace Netcd.Recording;

/// <summary>The recorder's metrics. They describe what is in the store, not what is on its way. Thread safe.</summary>
public sealed class RecorderMetrics
{
    private readonly Lock _lock = new();
    private readonly long[] _failures = new long[Enum.GetValues<FailureSource>().Length];
    private SnapshotName? _snapshot;
    private (int Timeline, ClusterPosition Position)? _stored;
    private ClusterMoment _restorable = new(0, DateTimeOffset.UnixEpoch);
    private long _writtenBytes;
    private long _queuedBytes;
    private long _gaps;
    private bool _snapshotsFail;

    /// <summary>The latest moment that can be restored.</summary>
    public ClusterMoment Restorable
    {
        get
        {
            lock (_lock)
            {
                return _restorable;
            }
        }
    }

    public void CountFailure(FailureSource source) => Interlocked.Increment(ref _failures[(int)source]);

    public void CountGap() => Interlocked.Increment(ref _gaps);

    public void CountWritten(long bytes) => Interlocked.Add(ref _writtenBytes, bytes);

    public void SetQueued(long bytes) => Volatile.Write(ref _queuedBytes, bytes);

    public void Stored(int timeline, ClusterPosition position)
    {
        lock (_lock)
        {
            _stored = (timeline, position);
            Update();
        }
    }

    public void Stored(SnapshotName snapshot)
    {
        lock (_lock)
        {
            (_snapshot, _snapshotsFail) = (snapshot, false);
            Update();
        }
    }

    /// <summary>Notes that the store has lost a snapshot. If it was the latest, changes no longer count.</summary>
    public void Lost(SnapshotName snapshot)
    {
        CountFailure(FailureSource.Store);
        lock (_lock)
        {
            _snapshot = _snapshot == snapshot ? null : _snapshot;
        }
    }

    /// <summary>Notes that snapshots fail, until one is stored.</summary>
    public void SnapshotsFail()
    {
        lock (_lock)
        {
            _snapshotsFail = true;
        }
    }

    /// <summary>Returns why the backup is not healthy; null if it is.</summary>
    public string? Trouble(DateTimeOffset now, TimeSpan lagMax)
    {
        lock (_lock)
        {
            return (now - _restorable.Time).Duration() >= lagMax ? "behind"
                : _snapshot is null ? "the last full snapshot is lost"
                : _snapshotsFail ? "full snapshots fail"
                : null;
        }
    }

    /// <summary>Returns the metrics in Prometheus's text format.</summary>
    public string Page()
    {
        var page = new StringBuilder();
        lock (_lock)
        {
            Add("restorable_timestamp_seconds", "The latest time that can be restored.", Seconds(_restorable.Time));
            Add("restorable_revision", "The latest revision that can be restored.", _restorable.Revision);
            Add("snapshot_timestamp_seconds", "The time of the latest full snapshot.", Seconds(_snapshot?.Time));
        }

        Add("queued_bytes", "Bytes of changes that wait for the store.", Volatile.Read(ref _queuedBytes));
        Add("written_bytes_total", "Stored bytes of snapshots and changes.", Volatile.Read(ref _writtenBytes));
        Add("gaps_total", "Times that the history could not be continued.", Volatile.Read(ref _gaps));
        Describe("failures_total", "Attempts that failed.");
        foreach (var source in Enum.GetValues<FailureSource>())
        {
            Sample($"failures_total{{source=\"{source.ToString().ToLowerInvariant()}\"}}", _failures[(int)source]);
        }

        return page.ToString();

        void Add(string name, string help, decimal value)
        {
            Describe(name, help);
            Sample(name, value);
        }

        void Describe(string name, string help) => page.Append(
            $"# HELP netcd_backup_{name} {help}\n# TYPE netcd_backup_{name} "
            + $"{(name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "gauge")}\n");

        void Sample(string name, decimal value) =>
            page.Append(CultureInfo.InvariantCulture, $"netcd_backup_{name} {value}\n");
    }

    private static decimal Seconds(DateTimeOffset? time) => (time?.ToUnixTimeMilliseconds() ?? 0) / 1000m;

    // Changes count only once their timeline has a snapshot.
    private void Update()
    {
        if (_stored is var (timeline, position) && timeline == _snapshot?.Timeline)
        {
            _restorable = new ClusterMoment(position.Revision, position.Current);
        }
    }
}
