using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Wal.Records;
using Netcd.Wal.Segments;

namespace Netcd.Wal;

/// <summary>
/// Reads segments in order and collects the log's content after a snapshot. Source: ReadAll of etcd's wal.go.
/// </summary>
internal sealed class LogReplay(WalSnapshot start)
{
    private readonly List<Entry> _entries = [];
    private readonly List<WalSnapshot> _snapshots = [];
    private readonly List<WrongLength> _wrongLengths = [];
    private byte[]? _metadata;
    private LogDamage? _damage;

    // Whether the segment that was read last has its metadata, which is synced before the segment gets its name.
    private bool _hasHead;
    private HardState _state;
    private bool _foundSnapshot;
    private (Term Term, LogIndex Index) _lastEntry;
    private LogIndex _ambiguousIndex;
    private LogIndex _lastIndexAtSnapshot;

    // Term of the last entry recorded at the index of the start; null if there is none.
    private Term? _termAtStart;

    /// <summary>Whether entries are only checked, not decoded.</summary>
    internal bool SkipsEntries { get; init; }

    /// <summary>If null, all entries keep their data.</summary>
    internal EntrySubstitute? Substitute { get; init; }

    internal WalSnapshot Start => start;

    internal uint Crc { get; private set; }

    /// <summary>End of the valid records in the segment that was read last.</summary>
    internal long Offset { get; private set; }

    /// <summary>
    /// An offset in the segment that was read last, before which everything is known to be synced. A state ends a
    /// batch, unless a snapshot follows it. A batch with entries is synced before the next one is written.
    /// </summary>
    internal long SyncedOffset { get; private set; }

    /// <summary>Whether anything but zeros follows the records. Known after <see cref="ReadTail"/>.</summary>
    internal bool HasTail { get; private set; }

    /// <summary>Index of the last recorded entry or snapshot, which may be lower than earlier ones.</summary>
    internal LogIndex LastIndex { get; private set; }

    internal HardState State => _state;

    /// <summary>The snapshot records from which a restart may begin: those not above the last commit index.</summary>
    internal List<WalSnapshot> ValidSnapshots() =>
        _snapshots.FindAll(snapshot => snapshot.Index <= _state.Commit);

    internal WalContent Content()
    {
        Invariant.Check(!SkipsEntries);
        Invariant.Check(_entries.Count == 0 || _entries[^1].Index <= LastIndex);
        return new(_metadata, _state, _entries, _foundSnapshot, HasTail, _ambiguousIndex)
        {
            LastIndexAtSnapshot = _lastIndexAtSnapshot,
            Damage = _damage,
            WrongLengths = _wrongLengths,
        };
    }

    internal void Read(Segment segment, bool isLast)
    {
        var reader = new SegmentReader(segment.File, isLast, Crc);
        (_hasHead, SyncedOffset) = (false, 0);
        var (entriesEnd, before) = (0L, RecordType.Crc);
        while (reader.Next() == RecordStep.Record)
        {
            if (before == RecordType.State && reader.Type != RecordType.Snapshot)
            {
                SyncedOffset = entriesEnd;
            }

            before = reader.Type;
            entriesEnd = before == RecordType.Entry ? reader.Offset : entriesEnd;
            if (reader.WrongLength is { } wrong)
            {
                _wrongLengths.Add(wrong);
            }

            try
            {
                Take(reader);
            }
            catch (ProtoException malformed)
            {
                reader.ThrowCorrupt($"malformed {reader.Type} record: {malformed.Message}");
            }
        }

        Crc = reader.Crc;
        Offset = reader.Offset;
    }

    /// <summary>Looks behind the records of the last segment, which has been read.</summary>
    internal void ReadTail(Segment segment)
    {
        var tail = SegmentTail.Read(segment.File, Offset, LastIndex, _state);
        HasTail = tail is not null;
        if (tail?.FindDamage(segment.File, Crc) is { } damage)
        {
            _damage = _hasHead ? damage : throw damage.ToException();
        }
    }

    private void Take(SegmentReader reader)
    {
        switch (reader.Type)
        {
            case RecordType.Entry when SkipsEntries:
                break;
            case RecordType.Entry:
                AddEntry(reader, reader.BorrowEntry());
                break;
            case RecordType.State:
                _state = RecordCodec.ReadHardState(reader.Data);
                break;
            case RecordType.Metadata:
                if (_metadata is not null && !reader.Data.SequenceEqual(_metadata))
                {
                    reader.ThrowCorrupt("wal: conflicting metadata found");
                }

                _metadata ??= reader.Data.ToArray();
                _hasHead = true;
                break;
            case RecordType.Crc:
                break;
            case RecordType.Snapshot:
                AddSnapshot(reader, WalSnapshotCodec.Read(reader.Data));
                break;
            default:
                reader.ThrowCorrupt($"unexpected block type {(int)reader.Type}");
                break;
        }
    }

    private void AddEntry(SegmentReader reader, in Entry entry)
    {
        if (entry.Term == _lastEntry.Term && entry.Index <= _lastEntry.Index)
        {
            _ambiguousIndex = LogIndex.Max(_ambiguousIndex, _lastEntry.Index);
        }

        _lastEntry = (entry.Term, entry.Index);
        LastIndex = entry.Index;
        if (entry.Index <= start.Index)
        {
            // The snapshot covers this entry. If it was recorded after entries with higher indexes, though, it has
            // overridden them. etcd keeps those: its member would then claim, and vote for, entries that it gave up
            // when it acknowledged this one.
            _entries.Clear();
            _termAtStart = entry.Index == start.Index ? entry.Term : null;
            return;
        }

        var position = entry.Index - start.Index - 1;
        if (position > (ulong)_entries.Count)
        {
            reader.ThrowCorrupt(
                $"wal: slice bounds out of range, snapshot[Index: {start.Index}, Term: {start.Term}], "
                + $"current entry[Index: {entry.Index}, Term: {entry.Term}], len(ents): {_entries.Count}");
        }

        // If there was an entry with this index, a new leader has overridden it and all that followed.
        _entries.RemoveRange((int)position, _entries.Count - (int)position);
        Invariant.Check(entry.Index == (_entries.Count == 0 ? start.Index : _entries[^1].Index).Next);
        _entries.Add(
            entry.Data.IsEmpty ? entry : entry with { Data = Substitute?.Invoke(entry) ?? entry.Data.ToArray() });
    }

    private void AddSnapshot(SegmentReader reader, WalSnapshot snapshot)
    {
        _snapshots.Add(snapshot);
        LastIndex = LogIndex.Max(LastIndex, snapshot.Index);
        if (snapshot.Index != start.Index)
        {
            return;
        }

        if (snapshot.Term != start.Term)
        {
            reader.ThrowCorrupt($"wal: snapshot mismatch: term {snapshot.Term}, expected {start.Term}");
        }

        // A leader's snapshot replaced a log that did not match it, so nothing of that log is valid any more.
        if (!_foundSnapshot && _termAtStart is { } term && term != start.Term)
        {
            _entries.Clear();
        }

        _foundSnapshot = true;
        _lastIndexAtSnapshot = start.Index + (ulong)_entries.Count;
    }
}
