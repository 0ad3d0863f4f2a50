using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Disk;
using Netcd.Wal.Records;
using Netcd.Wal.Segments;

namespace Netcd.Wal;

/// <summary>
/// etcd's write-ahead log, open for appending. One thread appends and persists; others may save snapshots, release
/// segments and prepare new ones. After a failed write or sync the log rejects everything, because it is unknown what
/// reached the disk. The process must stop.
/// </summary>
public sealed partial class WriteAheadLog : IDisposable
{
    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly WalOptions _options;
    private readonly byte[] _metadata;
    private readonly SegmentPipeline _pipeline;
    private readonly RecordBuffer _buffer;

    // The snapshot from which the log was read.
    private readonly LogIndex _start;

    // Lock order: _gate before the pipeline's and the segment's own locks.
    private readonly Lock _gate = new();

    // Oldest first; records are appended to the last one. PrepareStep reads that one through _tail, without the gate.
    private readonly List<Segment> _segments;
    private volatile Segment _tail;

    // Names of the segments, for readers without the gate. Replaced, never changed.
    private volatile SegmentName[] _names;

    // Write position in the tail; buffered records come after it.
    private long _offset;
    private LogIndex _lastIndex;
    private LogIndex _lastSnapshot;

    // The state appended last, and whether it must be synced. A change of only the commit index need not be.
    private HardState _state;
    private bool _mustSync;
    private bool _statePending;
    private Exception? _failure;
    private bool _closed;

    private WriteAheadLog(
        IDisk disk, string directory, WalOptions options, List<Segment> segments, LogReplay replay, byte[] metadata)
    {
        _disk = disk;
        _directory = directory;
        _options = options;
        _metadata = metadata;
        _pipeline = new SegmentPipeline(disk, directory, options);
        _segments = segments;
        _tail = segments[^1];
        _names = NamesOf(segments);
        _buffer = new RecordBuffer(replay.Crc);
        _offset = replay.Offset;
        _start = replay.Start.Index;
        _lastIndex = replay.LastIndex;
        _state = replay.State;
    }

    /// <summary>Bytes of records in the segment being written, for tests and metrics.</summary>
    public long Offset => Volatile.Read(ref _offset);

    /// <summary>The number of the segment being written, and the end of its records. Waits for a sync.</summary>
    public (ulong Sequence, long Offset) End
    {
        get
        {
            lock (_gate)
            {
                return (_tail.Name.Sequence, _offset);
            }
        }
    }

    /// <summary>The newest snapshot that the log has recorded. Waits for a sync.</summary>
    public LogIndex LastSnapshot
    {
        get
        {
            lock (_gate)
            {
                return LogIndex.Max(_start, _lastSnapshot);
            }
        }
    }

    /// <summary>Whether the disk had no room for the next segment.</summary>
    public bool IsShortOfSpace => _pipeline.HasFailed;

    private bool IsWritten => _buffer.Length == 0 && !_statePending;

    /// <summary>
    /// Adds entries and, if it is not empty, a hard state to the batch. Nothing is written before
    /// <see cref="Persist"/>. The data is copied, without an allocation for each entry.
    /// </summary>
    /// <param name="state">Written after the entries.</param>
    /// <param name="entries">Entries with consecutive indexes, which leave no gap after the log.</param>
    /// <param name="areCommitted">
    /// Whether the entries are committed as soon as they are on disk, because this member is the only voter. The log
    /// then records that in the same write.
    /// </param>
    public void Append(in HardState state, ReadOnlySpan<Entry> entries, bool areCommitted = false)
    {
        lock (_gate)
        {
            ThrowIfUnusable();
            CheckFollows(state);
            CheckFollows(entries);
            Invariant.Check(!areCommitted || !entries.IsEmpty);
            foreach (ref readonly var entry in entries)
            {
                _buffer.Add(entry);
                _lastIndex = entry.Index;
            }

            _mustSync |= entries.Length > 0;
            // Never lower a commit index that this log has recorded, even if raft has not learned of it yet.
            var next = state with { Commit = LogIndex.Max(state.Commit, _state.Commit) };
            if (!state.IsEmpty && next != _state)
            {
                // Only the commit index may be outdated on disk, because raft determines it again. A term or vote that
                // other members have seen must not be lost.
                _mustSync |= next.Term != _state.Term || next.Vote != _state.Vote;
                _state = next;
                _statePending = true;
            }

            if (areCommitted && _lastIndex > _state.Commit)
            {
                _state = _state with { Commit = _lastIndex };
                _statePending = true;
            }
        }
    }

    /// <summary>
    /// Writes the batch with one write, and syncs if it has entries, a new term or a new vote. These survive a power
    /// failure once this returns. Starts a new segment when the current one is full.
    /// </summary>
    /// <exception cref="IOException">Writing or syncing failed, which is fatal.</exception>
    public void Persist()
    {
        lock (_gate)
        {
            ThrowIfUnusable();
            try
            {
                WriteBatch();
                if (_offset >= _options.SegmentSizeBytes)
                {
                    Cut();
                }
                else if (_mustSync)
                {
                    SyncTail();
                }

                Invariant.Check(!_mustSync || _tail.IsSynced);
                _mustSync = false;
            }
            catch (Exception failure)
            {
                _failure = failure;
                throw;
            }
        }
    }

    /// <summary>Records that a snapshot file exists, and syncs. Also writes what was appended before.</summary>
    /// <returns>
    /// False, with nothing written, if a newer snapshot was recorded first. etcd 3.7 starts from the last record.
    /// </returns>
    public bool SaveSnapshot(WalSnapshot snapshot)
    {
        if (snapshot.Index > LogIndex.Zero && snapshot.ConfState is null)
        {
            throw new ArgumentException("a snapshot after the start needs the configuration", nameof(snapshot));
        }

        lock (_gate)
        {
            ThrowIfUnusable();
            if (snapshot.Index < _lastSnapshot)
            {
                return false;
            }

            try
            {
                _lastSnapshot = snapshot.Index;
                FlushState();
                _buffer.Add(snapshot);

                // The next start ignores a record above the commit index. All entries that a snapshot covers are
                // committed, even if no state that says so was appended yet. That state must follow the record: if a
                // crash kept only the state, it would commit whatever entries this log has instead of the snapshot.
                if (snapshot.Index <= _lastIndex && snapshot.Index > _state.Commit)
                {
                    _state = _state with { Commit = snapshot.Index };
                    _statePending = true;
                }

                _lastIndex = LogIndex.Max(_lastIndex, snapshot.Index);
                WriteBatch();
                SyncTail();
                _mustSync = false;
                return true;
            }
            catch (Exception failure)
            {
                _failure = failure;
                throw;
            }
        }
    }

    /// <summary>Continues in a new segment, although the present one is not full.</summary>
    /// <returns>
    /// The number of the segment that has ended, and the entry up to which the log must be released before that one
    /// can be purged. Null, with nothing changed, if the disk has no room.
    /// </returns>
    public (ulong Sequence, LogIndex Index)? TryStartSegment()
    {
        lock (_gate)
        {
            ThrowIfUnusable();
            if (!_pipeline.TryReserve())
            {
                return null;
            }

            try
            {
                WriteBatch();
                Cut();
                _mustSync = false;
                return (_names[^2].Sequence, _names[^1].FirstIndex.Next);
            }
            catch (Exception failure)
            {
                _failure = failure;
                throw;
            }
        }
    }

    /// <summary>Writes and syncs everything that was appended.</summary>
    public void Sync()
    {
        lock (_gate)
        {
            _mustSync = true;
            Persist();
        }
    }

    /// <summary>
    /// Index of the entry before the last <paramref name="segments"/> segments. Never waits for the disk.
    /// </summary>
    public LogIndex StartOfLast(int segments)
    {
        Invariant.Check(segments > 0);
        var names = _names;
        var first = names[Math.Max(0, names.Length - segments)].FirstIndex;
        return first > LogIndex.Zero ? first.Previous : first;
    }

    /// <summary>
    /// The lowest entry from which a start reads only segments after the one with this number. Null if there is none.
    /// After a new leader has cut entries off, a segment can have the name of an entry that is far off; that is none.
    /// </summary>
    public LogIndex? StartAfter(ulong sequence)
    {
        lock (_gate)
        {
            return _names.Where(name => name.Sequence > sequence && name.FirstIndex <= _lastIndex.Next)
                .Min(static name => (LogIndex?)name.FirstIndex);
        }
    }

    /// <summary>
    /// Releases the segments that only hold entries below <paramref name="index"/>, so that they can be purged. The
    /// segment with that entry and all later ones stay locked.
    /// </summary>
    public void ReleaseTo(LogIndex index)
    {
        lock (_gate)
        {
            // Search from the end, as a start does: after a new leader has cut entries off, names are not in order.
            var keepFrom = _segments.FindLastIndex(segment => segment.Name.FirstIndex < index);
            for (var i = 0; i < keepFrom; i++)
            {
                Invariant.Check(_segments[i].IsClosed, $"{_segments[i].Path} is released while it is written");
                _segments[i].Dispose();
            }

            if (keepFrom > 0)
            {
                _segments.RemoveRange(0, keepFrom);
                Invariant.Check(_segments[0].Name.FirstIndex < index, $"the segment with entry {index} is released");
                _names = NamesOf(_segments);
            }
        }
    }

    /// <summary>
    /// Does a small piece of background work: zeroes bytes ahead of the write position or reserves the next segment.
    /// Call it from a thread that may wait for the disk, repeatedly while it returns true, and again after some
    /// megabytes were written.
    /// </summary>
    public bool PrepareStep()
    {
        var tail = _tail;
        var offset = Volatile.Read(ref _offset);
        if (Volatile.Read(ref _closed))
        {
            return false;
        }

        return tail.ZeroStep(offset, _options.ZeroAheadBytes)
            || _pipeline.ReserveStep()
            || (offset > _options.SegmentSizeBytes - _options.ZeroNextBytes && _pipeline.ZeroStep());
    }

    /// <summary>Writes, syncs and closes. The background work must have ended.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            if (_closed)
            {
                return;
            }

            try
            {
                if (_failure is null)
                {
                    Sync();
                }
            }
            finally
            {
                Volatile.Write(ref _closed, true);
                _pipeline.Dispose();
                foreach (var segment in _segments)
                {
                    segment.Dispose();
                }
            }
        }
    }

    private static SegmentName[] NamesOf(List<Segment> segments)
    {
        SegmentName[] names = [.. segments.Select(segment => segment.Name)];
        for (var i = 1; i < names.Length; i++)
        {
            Invariant.Check(names[i].Sequence == names[i - 1].Sequence + 1, $"{names[i]} follows {names[i - 1]}");
        }

        return names;
    }

    // Terms are not checked, because a backup copies them from the files of any program.
    private static void CheckConsecutive(ReadOnlySpan<Entry> entries)
    {
        for (var i = 1; i < entries.Length; i++)
        {
            var (before, index) = (entries[i - 1].Index, entries[i].Index);
            Invariant.Check(index == before.Next, $"entry {index} follows entry {before} in one batch");
        }
    }

    // An empty log may begin anywhere, because a backup records its snapshot after the entries.
    private void CheckFollows(ReadOnlySpan<Entry> entries)
    {
        CheckConsecutive(entries);
        var end = LogIndex.Max(_lastIndex, LogIndex.Max(_start, _lastSnapshot));
        if (!entries.IsEmpty && end > LogIndex.Zero)
        {
            Invariant.Check(entries[0].Index.Previous <= end, $"entry {entries[0].Index} leaves a gap after {end}");
        }
    }

    private void CheckFollows(in HardState state)
    {
        if (!state.IsEmpty)
        {
            Invariant.Check(state.Term >= _state.Term, $"the term falls from {_state.Term} to {state.Term}");
            Invariant.Check(
                state.Term > _state.Term || _state.Vote == MemberId.None || state.Vote == _state.Vote,
                $"the vote of term {state.Term} changes from {_state.Vote} to {state.Vote}");
        }
    }

    private void FlushState()
    {
        if (_statePending)
        {
            _statePending = false;
            _buffer.Add(_state);
        }
    }

    // A write always ends with a complete record. Whichever version of a sector survives a power failure, the missing
    // part is therefore zero, starting with a record's length.
    private void WriteBatch()
    {
        Invariant.Check(_gate.IsHeldByCurrentThread);
        Invariant.Check(_failure is null, $"the log is written after a failure");
        FlushState();
        if (_buffer.Length == 0)
        {
            return;
        }

        var start = _options.Time.GetTimestamp();
        _tail.Write(_offset, _buffer.Written);
        Volatile.Write(ref _offset, _offset + _buffer.Length);
        _options.Observer?.Wrote(_buffer.Length, _options.Time.GetElapsedTime(start));
        _buffer.Clear();
    }

    private void SyncTail()
    {
        Invariant.Check(IsWritten, $"the log is synced before its batch is written");
        var start = _options.Time.GetTimestamp();
        Failpoint.Hit("walBeforeSync");
        _tail.Sync();
        Failpoint.Hit("walAfterSync");
        _options.Observer?.Synced(_options.Time.GetElapsedTime(start));
    }

    // Closes the full segment after its last record and continues in a new one, which gets its final name only after
    // its first records are synced. Whenever a crash happens, the log ends in one of the two.
    private void Cut()
    {
        Invariant.Check(IsWritten, $"the log is cut before its batch is written");
        var full = _tail;
        full.Close(_offset);
        var prepared = _pipeline.Take();
        _buffer.AddCrc();
        _buffer.AddMetadata(_metadata);
        if (!_state.IsEmpty)
        {
            _buffer.Add(_state);
        }

        prepared.Write(0, _buffer.Written);
        prepared.Sync();
        var name = new SegmentName(full.Name.Sequence + 1, _lastIndex.Next);
        var path = $"{_directory}/{name}";
        Invariant.Check(full.IsSynced, $"{path} would follow a segment that may be torn");
        Invariant.Check(prepared.IsSynced, $"{path} is named before its first records are synced");
        _disk.Rename(prepared.Path, path);
        _disk.SyncDirectory(_directory);
        var next = prepared.Renamed(name, path);
        _segments.Add(next);
        _names = NamesOf(_segments);
        Volatile.Write(ref _offset, _buffer.Length);
        _tail = next;
        _buffer.Clear();
    }

    private void ThrowIfUnusable()
    {
        ObjectDisposedException.ThrowIf(_closed, this);
        if (_failure is { } failure)
        {
            throw new IOException($"the log failed earlier: {failure.Message}", failure);
        }
    }
}
