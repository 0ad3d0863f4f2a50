using Netcd.Base.Records;

namespace Netcd.Raft.Log;

/// <summary>
/// The recent part of the durable log, in memory. Entries that the log writer has made durable are appended here before
/// the append is reported as completed. With a <see cref="Source"/> the log also has older entries, which are read
/// again when a follower needs them. The raft loop owns this; it is not thread safe. Returned entries never change and
/// may be read by any thread.
/// </summary>
public sealed class MemoryLogStorage : ILogStorage
{
    private const int DroppedBytesMax = 128 << 10;

    private readonly EntryBuffer _entries = new(DroppedBytesMax);

    // Invariant: ends at _previousIndex.
    private readonly UnloadedEntries _unloaded = new();

    // The entry before the first one in memory: initially the snapshot's, later the last one that was dropped.
    private LogIndex _previousIndex;
    private Term _previousTerm;
    private Snapshot _snapshot = Snapshot.Empty;

    // Stands in for unloaded entries from a restart until they are applied.
    private ReadOnlyMemory<Entry> _outline;

    /// <inheritdoc />
    public LogIndex FirstIndex => _unloaded.Previous.Next;

    /// <inheritdoc />
    public LogIndex LastIndex => _previousIndex + (ulong)_entries.Count;

    /// <inheritdoc />
    public HardState InitialHardState { get; private set; }

    /// <inheritdoc />
    public ConfState InitialConfState => AppliedConfState ?? _snapshot.Metadata.ConfState;

    /// <summary>
    /// The configuration to start with, if the application has applied entries after the snapshot. It must then not
    /// put the changes among them into force again.
    /// </summary>
    public ConfState? AppliedConfState { get; set; }

    /// <summary>Number of entries in memory.</summary>
    public int Count => _entries.Count;

    /// <summary>Bytes of data of the entries in memory.</summary>
    public long PayloadBytes => _entries.PayloadBytes;

    /// <summary>The last entry that is no longer in memory.</summary>
    public LogIndex UnloadedIndex => _previousIndex;

    /// <summary>Reads entries that <see cref="CompactToBytes"/> dropped; if null, they are lost. Set once.</summary>
    public IEntrySource? Source
    {
        get => _unloaded.Source;
        set => _unloaded.Source = value;
    }

    /// <summary>
    /// Up to here the <see cref="Source"/> may return wrong entries, so they are compacted when they leave memory.
    /// </summary>
    public LogIndex AmbiguousIndex { get; set; }

    /// <inheritdoc />
    public bool TryGetTerm(LogIndex index, out Term term)
    {
        if (index < _unloaded.Previous || index > LastIndex)
        {
            term = Term.Zero;
            return false;
        }

        term = index > _previousIndex ? _entries[Position(index)].Term
            : index == _previousIndex ? _previousTerm
            : _unloaded.TermOf(index);
        return true;
    }

    /// <inheritdoc />
    public bool TryGetEntries(LogIndex low, LogIndex high, ulong sizeBytesMax, out ReadOnlyMemory<Entry> entries)
    {
        Invariant.Check(low <= high && high <= LastIndex.Next, $"entries [{low},{high}) beyond last {LastIndex}");
        if (low <= _previousIndex)
        {
            var isKept = low > _unloaded.Previous;
            entries = isKept && low < high ? EntrySizes.Limit(_unloaded.Find(low, high), sizeBytesMax) : default;
            return isKept;
        }

        entries = EntrySizes.Limit(_entries.Slice(Position(low), (int)(high - low)), sizeBytesMax);
        return true;
    }

    /// <inheritdoc />
    public ReadOnlyMemory<Entry> Outline(LogIndex low, LogIndex high)
    {
        if (_outline.Span is not [var first, ..] || low < first.Index || low > _outline.Span[^1].Index)
        {
            return default;
        }

        var rest = _outline[(int)(low - first.Index)..];
        return rest[..(int)Math.Min((ulong)rest.Length, high - low)];
    }

    /// <summary>
    /// Before a node starts, declares that the entries up to a committed index lack data. From now on only
    /// <see cref="Outline"/> returns them, and followers get the real ones from the <see cref="Source"/>.
    /// </summary>
    public void KeepAsOutline(LogIndex index)
    {
        if (index <= _previousIndex)
        {
            return;
        }

        Invariant.Check(index <= InitialHardState.Commit);
        Invariant.Check(AmbiguousIndex <= _previousIndex);
        _outline = _entries.Slice(0, (int)(index - _previousIndex));
        Unload(_outline.Length);
    }

    /// <inheritdoc />
    public bool TryGetSnapshot(out Snapshot snapshot)
    {
        snapshot = _snapshot;
        return !snapshot.IsEmpty;
    }

    /// <summary>Sets the <see cref="InitialHardState"/> of a node that starts on this storage.</summary>
    public void SetHardState(HardState state) => InitialHardState = state;

    /// <summary>
    /// Appends consecutive entries, which must not leave a gap. They replace existing entries from the first one's
    /// index on. Entries that are already compacted are skipped.
    /// </summary>
    public void Append(ReadOnlyMemory<Entry> entries)
    {
        if (entries.IsEmpty || entries.Span[^1].Index <= _previousIndex)
        {
            return;
        }

        var span = entries.Span;
        if (span[0].Index <= _previousIndex)
        {
            span = span[(int)(_previousIndex.Next - span[0].Index)..];
        }

        Invariant.Check(span[0].Index <= LastIndex.Next, $"missing entries: last {LastIndex}, append {span[0].Index}");
        Invariant.Check(span[^1].Index - span[0].Index == (ulong)span.Length - 1, $"entries have a gap");
        _entries.Truncate(Position(span[0].Index));
        _entries.Append(span);
    }

    /// <summary>
    /// Replaces the whole log with a snapshot. If it is not newer than the current snapshot, returns false and does
    /// nothing.
    /// </summary>
    public bool ApplySnapshot(Snapshot snapshot)
    {
        if (snapshot.Metadata.Index <= _snapshot.Metadata.Index)
        {
            return false;
        }

        _snapshot = snapshot;
        _entries.Clear();
        _outline = default;
        _previousIndex = snapshot.Metadata.Index;
        _previousTerm = snapshot.Metadata.Term;
        _unloaded.Reset(_previousIndex);
        return true;
    }

    /// <summary>
    /// Makes <see cref="TryGetSnapshot"/> return a snapshot of the state after an existing entry. If it is not newer
    /// than the current snapshot, returns false and does nothing. This does not compact the log.
    /// </summary>
    public bool CreateSnapshot(LogIndex index, ConfState confState, ReadOnlyMemory<byte> data)
    {
        if (index <= _snapshot.Metadata.Index)
        {
            return false;
        }

        Invariant.Check(TryGetTerm(index, out var term), $"snapshot at {index} outside of the log");
        _snapshot = new Snapshot(new SnapshotMetadata(index, term, confState), data);
        return true;
    }

    /// <summary>
    /// Drops the entries up to and including <paramref name="index"/>, which must be applied and covered by the
    /// snapshot. If they are gone already, returns false and does nothing.
    /// </summary>
    public bool Compact(LogIndex index)
    {
        if (index <= _unloaded.Previous)
        {
            return false;
        }

        if (index <= _previousIndex)
        {
            _unloaded.DropTo(index);
            return true;
        }

        Invariant.Check(TryGetTerm(index, out var term), $"compact to {index} beyond last {LastIndex}");
        _entries.DropFirst((int)(index - _previousIndex));
        _previousIndex = index;
        _previousTerm = term;
        _unloaded.Reset(index);
        return true;
    }

    /// <summary>
    /// Drops entries from the front until at most <paramref name="payloadBytesMax"/> bytes of data are in memory, but
    /// none after <paramref name="limit"/>: the caller passes the snapshot's index or the applied one, whichever is
    /// smaller. Entries up to <paramref name="idle"/> are dropped even if there is room. With a <see cref="Source"/>
    /// the log still has all of them; without one, a follower that needs them gets the snapshot.
    /// </summary>
    public bool CompactToBytes(long payloadBytesMax, LogIndex limit, LogIndex idle = default)
    {
        if (!_outline.IsEmpty && _outline.Span[^1].Index <= limit)
        {
            _outline = default;
        }

        // Ambiguous entries cannot be read again, so they stay until a snapshot can take their place.
        if (_snapshot.IsEmpty && _previousIndex < AmbiguousIndex)
        {
            return false;
        }

        var excess = PayloadBytes - payloadBytesMax;
        var count = 0;
        while (count < _entries.Count
            && _entries[count].Index <= limit
            && (excess > 0 || _entries[count].Index <= idle))
        {
            excess -= _entries[count].Data.Length;
            count++;
        }

        if (count == 0 || Source is null)
        {
            return count > 0 && Compact(_previousIndex + (ulong)count);
        }

        Unload(count);
        Compact(LogIndex.Min(AmbiguousIndex, _previousIndex));
        return true;
    }

    /// <summary>
    /// Adds entries that the source has read. If there are none, the log is compacted to the end of the range, so that
    /// a follower that needs them gets the snapshot.
    /// </summary>
    public void AddFetched(EntryRange range, ReadOnlyMemory<Entry> entries)
    {
        _unloaded.Add(range, entries);
        if (entries.IsEmpty)
        {
            Compact(LogIndex.Min(range.High.Previous, _previousIndex));
        }
    }

    /// <summary>Releases fetched entries that nobody has requested since the last call.</summary>
    public void DropIdle() => _unloaded.DropIdle();

    private void Unload(int count)
    {
        for (var position = 0; position < count; position++)
        {
            ref readonly var entry = ref _entries[position];
            _unloaded.Add(entry.Index, entry.Term, _previousTerm);
            (_previousIndex, _previousTerm) = (entry.Index, entry.Term);
        }

        _entries.DropFirst(count);
    }

    private int Position(LogIndex index) => (int)(index - _previousIndex) - 1;
}
