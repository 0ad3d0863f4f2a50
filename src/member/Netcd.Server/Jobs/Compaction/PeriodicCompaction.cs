using Netcd.Base;

namespace Netcd.Server.Jobs.Compaction;

/// <summary>
/// Keeps the history of a period. The revision is recorded ten times per period, or every six minutes if that is
/// shorter. After the first period, the oldest recorded revision is compacted once per period, or every hour if that is
/// shorter. Source: server/etcdserver/api/v3compactor/periodic.go.
/// </summary>
internal sealed class PeriodicCompaction : IAutoCompaction
{
    private const int NotesPerInterval = 10;
    private static readonly TimeSpan IntervalMax = TimeSpan.FromHours(1);
    private static readonly TimeSpan NotePauseMin = TimeSpan.FromMilliseconds(1);

    private readonly TimeSpan _period;
    private readonly Queue<long> _notes = new();
    private readonly int _notesMax;

    // The whole period before the first compaction.
    private TimeSpan _wait;
    private TimeSpan _lastDone;
    private long _lastCompacted;

    public PeriodicCompaction(TimeSpan period, long revision)
    {
        _period = period;
        _wait = period;
        Invariant.Check(period > TimeSpan.Zero, $"compaction every {period}");
        var pause = (period < IntervalMax ? period : IntervalMax) / NotesPerInterval;
        Interval = pause < NotePauseMin ? NotePauseMin : pause;
        _notesMax = (int)(period / Interval) + 1;
        Note(revision);
    }

    public TimeSpan Interval { get; }

    public string Name => "periodic";

    public (string Key, object? Value) Retention => ("compact-period", _period);

    public long? Due(long revision, TimeSpan now)
    {
        var oldest = _notes.Peek();
        if (now - _lastDone < _wait || oldest == _lastCompacted)
        {
            return null;
        }

        _wait = _period < IntervalMax ? _period : IntervalMax;
        return oldest;
    }

    public void Done(long compacted, TimeSpan now)
    {
        _lastCompacted = compacted;
        _lastDone = now;
    }

    public void Note(long revision)
    {
        _notes.Enqueue(revision);
        if (_notes.Count > _notesMax)
        {
            _notes.Dequeue();
        }
    }
}
