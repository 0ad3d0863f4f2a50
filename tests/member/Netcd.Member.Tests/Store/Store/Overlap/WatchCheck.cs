using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Store.Watch;

namespace Netcd.Store.Tests;

/// <summary>A watch stream that is often full, and compares its events with the model. Thread safe.</summary>
internal sealed class WatchCheck : IWatchSink
{
    private const int WatchersMax = 4;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, Expected> _watchers = [];
    private readonly HistoryModel _model;
    private readonly Prng _random;
    private readonly int _fullPercent;
    private readonly WatchStream _stream;
    private long _lastId;
    private bool _isFull;

    public WatchCheck(HistoryModel model, WatchHub hub, Prng random, int fullPercent)
    {
        _model = model;
        _random = random;
        _fullPercent = fullPercent;
        _stream = hub.OpenStream(this);
    }

    /// <summary>Whether every watcher has received all of its events.</summary>
    public bool HasAll
    {
        get
        {
            lock (_lock)
            {
                return _watchers.Values.All(watcher => watcher.IsCreated && Next(watcher) is null);
            }
        }
    }

    public void MakeRoom()
    {
        bool wasFull;
        lock (_lock)
        {
            (wasFull, _isFull) = (_isFull, false);
        }

        if (wasFull)
        {
            _stream.OnWritable();
        }
    }

    /// <summary>Creates a watcher, or cancels one if there are enough. Called by one thread.</summary>
    public void ChangeWatchers(Prng random, long current)
    {
        var from = random.Percent(40) ? 0 : random.Next(_model.KeyCount);
        var to = Math.Min(_model.KeyCount, from + (random.Percent(30) ? 1 : random.Next(2 * _model.KeyCount) + 1));
        var start = random.Percent(40) ? 0 : Math.Max(1, current + random.Next(-50, 10));
        var watcher = new Expected(from, to, WantsPrevious: random.Percent(50)) { Start = start };
        long cancelled;
        lock (_lock)
        {
            cancelled = _watchers.Count < WatchersMax ? 0 : _watchers.Keys.Min();
            if (cancelled == 0)
            {
                _watchers.Add(++_lastId, watcher);
            }
        }

        if (cancelled != 0)
        {
            _stream.Cancel(cancelled);
            return;
        }

        _stream.Create(new WatchRequest
        {
            Key = _model.Keys[from],
            RangeEnd = to == from + 1 ? [] : _model.Keys[to],
            WatchId = _lastId,
            StartRevision = start,
            PrevKv = watcher.WantsPrevious,
            Fragment = random.Percent(50),
        });
    }

    public bool TryWrite(ReadOnlySpan<byte> head, SharedBytes? body)
    {
        lock (_lock)
        {
            _isFull |= _random.Percent(_fullPercent);
            if (!_isFull)
            {
                Receive(SeenResponse.Parse([.. head, .. body is null ? [] : body.Span]));
            }

            body?.Release();
            return !_isFull;
        }
    }

    private void Receive(SeenResponse response)
    {
        if (response.Canceled)
        {
            Assert.True(response.CompactRevision <= Math.Max(0, _model.Compacted));
            _watchers.Remove(response.WatchId);
            return;
        }

        var watcher = _watchers[response.WatchId];
        if (response.Created)
        {
            watcher.IsCreated = true;
            watcher.Start = watcher.Start == 0 ? response.Revision + 1 : watcher.Start;
        }

        foreach (var seen in response.Events)
        {
            var change = Next(watcher) ?? throw new InvalidOperationException($"extra event at {seen.ModRevision}");
            watcher.Position++;
            Assert.Equal(
                (change.Main, change.IsTombstone, change.Created, change.Version),
                (seen.ModRevision, seen.IsDelete, seen.CreateRevision, seen.Version));
            Assert.True(seen.Key == TestStore.Text(_model.Keys[change.Key]), "an event has the wrong key");
            Assert.True(seen.Value == TestStore.Text(HistoryModel.ValueOf(change)), "an event has the wrong value");

            // A compaction may have removed the previous value.
            var before = watcher.WantsPrevious ? _model.Live(change.Key, change.Main - 1) : null;
            var previous = before is { } put ? TestStore.Text(HistoryModel.ValueOf(put)) : null;
            Assert.True(
                seen.Previous == previous || (seen.Previous is null && change.Main <= _model.Compacted),
                $"the previous value of {change} is wrong");
        }
    }

    private ModelChange? Next(Expected watcher)
    {
        for (; _model.ChangeAt(watcher.Position) is { } change; watcher.Position++)
        {
            if (change.Main >= watcher.Start && change.Key >= watcher.From && change.Key < watcher.To)
            {
                return change;
            }
        }

        return null;
    }

    private sealed record Expected(int From, int To, bool WantsPrevious)
    {
        public long Start { get; set; }

        public bool IsCreated { get; set; }

        /// <summary>Position in the model's changes from which the next event comes.</summary>
        public int Position { get; set; }
    }
}
