using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.Protobuf;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Mvcc;
using Netcd.Store.Readers;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Ranges;

/// <summary>
/// The result of a range: the records, their order, and the location of their bytes. It holds a pinned view, so it must
/// be released soon, exactly once. The bytes are copied straight from the store's memory to the caller's span.
/// </summary>
/// <remarks>
/// Pooled: it must not be used after <see cref="Release"/>. Used by one thread at a time, except that the store may
/// copy a slow reader's records out of the file at the same time (<see cref="ISlowReader"/>).
/// </remarks>
public sealed partial class RangeSelection
{
    private const int PooledRecordsMax = 1024;
    private const int KvsField = 2;
    private const int PreviousKvsField = 3;

    // While a record is copied, a later one is prefetched. The processor prefetches several shorter ones by itself, and
    // longer ones as soon as it has seen their beginning.
    private const int RecordsAhead = 2;
    private const int AheadBytesMin = 256;
    private const int AheadBytesMax = 4096;

    private readonly RangeSelectionPool _pool;
    private readonly Lock _lock = new();
    private RecordLocation[] _records = new RecordLocation[1];
    private int _count;
    private BackendView? _view;

    private bool _streamed;
    private int _field;

    // The position at which Fill continues.
    private Position _next;

    internal RangeSelection(RangeSelectionPool pool) => _pool = pool;

    /// <summary>The store's current revision as the reader saw it, for the answer's header.</summary>
    public long HeaderRevision { get; private set; }

    /// <summary>Number of keys in the range at the revision, regardless of the limit and the filters.</summary>
    public long Count { get; private set; }

    /// <summary>Whether keys are missing because of the limit.</summary>
    public bool More { get; private set; }

    /// <summary>Whether values are left out.</summary>
    public bool KeysOnly { get; private set; }

    /// <summary>Number of selected records.</summary>
    public int KvCount => _count;

    /// <summary>
    /// Exact length in bytes of the repeated field <c>kvs</c> of a RangeResponse: tag, length and message for each
    /// record.
    /// </summary>
    public long KvsLengthBytes { get; private set; }

    /// <summary>Bytes of that field that were not written yet.</summary>
    public long RemainingBytes { get; private set; }

    /// <summary>
    /// Writes the next bytes of the <c>kvs</c> field. Returns their number, which fills the span unless the field ends.
    /// </summary>
    /// <exception cref="CorruptionException">A record is damaged. Its last bytes are never returned.</exception>
    public int Fill(Span<byte> destination)
    {
        lock (_lock)
        {
            var written = _view is { } view ? Fill(view, ref _next, destination) : ReadCopy(destination);
            RemainingBytes -= written;
            if (RemainingBytes <= 0 && _view is not null && _next.Record < _count)
            {
                // Damage has made a record without its value longer, so the answer ends before its check.
                _view.ReadChecked(_records[_next.Record]);
            }

            return written;
        }
    }

    /// <summary>
    /// Returns the stored bytes (a whole KeyValue, including the value) of one record; valid until
    /// <see cref="Release"/>. Only allowed before the selection is streamed.
    /// </summary>
    public ReadOnlySpan<byte> StoredAt(int index)
    {
        Invariant.Check(_view is not null && index < _count);
        return _view.ReadChecked(_records[index]);
    }

    /// <summary>Returns a decoded record; its spans are valid until <see cref="Release"/>.</summary>
    public StoredKeyValue KeyValueAt(int index) => StoredKeyValue.Parse(StoredAt(index));

    /// <summary>
    /// Writes the records as field <c>prev_kvs</c> of a DeleteRangeResponse, which has the same length.
    /// </summary>
    public void BecomePrevious() => _field = PreviousKvsField;

    /// <summary>Releases the pinned view and returns the selection to the pool. Must be called exactly once.</summary>
    public void Release()
    {
        if (_streamed)
        {
            _pool.SlowReaders.Remove(this);
            _streamed = false;
        }

        lock (_lock)
        {
            if (_isHeld)
            {
                _isReleased = true;
                return;
            }

            ReleaseState();
            _copy?.Dispose();
            (_copy, _damage) = (null, null);
        }

        _pool.Return(this);
    }

    /// <summary>
    /// Notes that this selection may be read slowly. If its view gets in the way, the store copies its records and
    /// releases the view. Call this once, before the first <see cref="Fill(Span{byte})"/> of a streamed answer.
    /// </summary>
    public void StreamSlowly()
    {
        _streamed = true;
        _pool.SlowReaders.Add(this);
    }

    internal void Begin(BackendView? view, long headerRevision, bool keysOnly)
    {
        _view = view;
        _field = KvsField;
        _count = 0;
        _next = default;
        HeaderRevision = headerRevision;
        KeysOnly = keysOnly;
        Count = 0;
        More = false;
        KvsLengthBytes = 0;
        RemainingBytes = 0;
    }

    /// <summary>Adds a record by its revision. Call <see cref="LocateAll"/> before anything reads it.</summary>
    internal void Add(in IndexEntry entry)
    {
        if (_count == _records.Length)
        {
            Grow();
        }

        _records[_count++] = new RecordLocation(entry.Modified.Main, (int)entry.Modified.Sub, entry.Checksum);
    }

    /// <summary>Replaces the revisions added so far with locations.</summary>
    /// <param name="view">The selection's view.</param>
    /// <param name="keepsAll">Whether all records will be in the answer, so that they can be measured at once.</param>
    internal void LocateAll(BackendView view, bool keepsAll) =>
        BulkLocator.Locate(view, Records, names: KeysOnly && keepsAll ? this : null);

    /// <exception cref="CorruptionException">A record is damaged.</exception>
    internal void CheckAll()
    {
        for (var i = 0; i < _count; i++)
        {
            StoredAt(i);
        }
    }

    /// <summary>The records selected so far, for filters and sorting.</summary>
    internal Span<RecordLocation> Records => _records.AsSpan(0, _count);

    internal ReadOnlySpan<byte> Read(RecordLocation location) => _view!.Read(location); // Selecting holds the view.

    internal void Truncate(int count) => _count = count;

    /// <summary>Ends the selection and adds up the lengths.</summary>
    internal void End(long count, bool more)
    {
        Count = count;
        More = more;
        var isMeasured = KvsLengthBytes > 0;
        foreach (var record in isMeasured ? [] : Records)
        {
            if (KeysOnly)
            {
                MeasureName(record);
            }
            else
            {
                KvsLengthBytes += ProtoSize.Delimited(KvsField, record.Length);
            }
        }

        RemainingBytes = KvsLengthBytes;
    }

    /// <summary>Adds the length of a record without its value. The record is checked when it is copied.</summary>
    internal void MeasureName(RecordLocation record)
    {
        Invariant.Check(_view is not null);
        try
        {
            KvsLengthBytes += ProtoSize.Delimited(KvsField, KeysOnlyRecord.Of(_view.Read(record)).Length);
        }
        catch (ProtoException)
        {
            _view.ReadChecked(record);
            throw;
        }
    }

    private int Fill(BackendView view, ref Position next, Span<byte> destination)
    {
        var written = 0;
        while (written < destination.Length && next.Record < _count)
        {
            var rest = destination[written..];
            var count = next.Offset > 0 || _field != KvsField ? 0
                : KeysOnly ? FillWholeNames(view, ref next, rest) : FillWholeRecords(view, ref next, rest);
            written += count > 0 ? count : FillPart(view, ref next, rest);
        }

        return written;
    }

    // Nearly all bytes of long answers pass through this loop. Returns 0 if it cannot write the next record.
    private int FillWholeRecords(BackendView view, ref Position position, Span<byte> destination)
    {
        var writer = new ProtoWriter(destination);
        var next = position.Record;
        for (; next < _count; next++)
        {
            var record = _records[next];
            if (ProtoSize.Delimited(KvsField, record.Length) > destination.Length - writer.Position)
            {
                break;
            }

            FetchAhead(view, next);

            // The copy is checked, because the file may change under its map.
            writer.Delimited(KvsField, view.Read(record));
            var copy = destination[(writer.Position - record.Length)..writer.Position];
            if (Crc32C.Update(0, copy) != record.Checksum)
            {
                throw DamagedRecordException.Of(copy, record.Checksum);
            }
        }

        position.Record = next;
        return writer.Position;
    }

    // The same without values. It leaves records with an unusual order of fields, and damaged ones, to FillPart.
    private int FillWholeNames(BackendView view, ref Position position, Span<byte> destination)
    {
        var writer = new ProtoWriter(destination);
        var (next, written) = (position.Record, 0);
        for (; next < _count; next++)
        {
            FetchAhead(view, next);
            var stored = view.Read(_records[next]);
            if (!StoredKeyValue.TrySplitAtValue(stored, out var before, out var after)
                || ProtoSize.Delimited(KvsField, before.Length + after.Length) > destination.Length - written)
            {
                break;
            }

            writer.DelimitedHeader(KvsField, before.Length + after.Length);
            writer.Raw(before);
            writer.Raw(after);
            if (Crc32C.Update(0, stored) != _records[next].Checksum)
            {
                break;
            }

            written = writer.Position;
        }

        position.Record = next;
        return written;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void FetchAhead(BackendView view, int current)
    {
        var index = current + RecordsAhead;
        if (index < _count && _records[index].Length is >= AheadBytesMin and <= AheadBytesMax)
        {
            view.Prefetch(_records[index]);
        }
    }

    private int FillPart(BackendView view, ref Position next, Span<byte> destination)
    {
        FetchAhead(view, next.Record);
        var location = _records[next.Record];
        var record = Encode(view, location, next.Offset);
        var length = next.Offset == 0 && destination.Length >= record.Length
            ? record.Write(destination)
            : record.WritePart(destination, next.Offset);
        next.Offset += length;
        if (next.Offset == record.Length)
        {
            // After the copy, so that it also finds damage that has happened since the first part.
            view.ReadChecked(location);
            next = new Position { Record = next.Record + 1 };
        }

        return length;
    }

    // Damage since the selection can make a record malformed, or shorter than what was sent of it.
    private EncodedRecord Encode(BackendView view, RecordLocation location, int sentBytes)
    {
        try
        {
            var record = EncodedRecord.Of(_field, view.Read(location), KeysOnly);
            return sentBytes < record.Length ? record : EncodedRecord.Of(_field, view.ReadChecked(location), KeysOnly);
        }
        catch (ProtoException)
        {
            view.ReadChecked(location);
            throw;
        }
    }

    private void ReleaseState()
    {
        _view?.Release();
        _view = null;
        if (_records.Length > PooledRecordsMax)
        {
            Pool.Return(_records);
            _records = new RecordLocation[1];
        }
    }

    private void Grow()
    {
        if (_records.Length < PooledRecordsMax)
        {
            Array.Resize(ref _records, _records.Length == 1 ? 16 : _records.Length * 2);
            return;
        }

        var larger = Pool.Rent<RecordLocation>(_records.Length * 2);
        _records.CopyTo(larger, 0);
        if (_records.Length > PooledRecordsMax)
        {
            Pool.Return(_records);
        }

        _records = larger;
    }

    /// <summary>A record, and the number of its encoded bytes (tag, length, message) that were written.</summary>
    [StructLayout(LayoutKind.Auto)]
    private struct Position
    {
        public int Record;
        public int Offset;
    }
}
