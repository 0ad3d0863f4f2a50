using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Wal.Records;
using Netcd.Wal.Segments;

namespace Netcd.Wal.Salvage;

/// <summary>
/// Finds every entry of a log whose checksum is right, also behind damage. Unlike <see cref="LogReplay"/>, it needs no
/// snapshot to start from, and refuses nothing.
/// </summary>
internal sealed class LogSalvage
{
    // Each test for a torn write reads the rest of the segment.
    private const int TornTestsMax = 16;

    // The unit in which file systems and disks lose data.
    private const int BlockBytes = 4096;

    // In the order of the files.
    private readonly List<EntryRun> _runs = [];
    private readonly List<string> _problems = [];
    private byte[]? _metadata;
    private HardState _state;

    // The commit index before the last state.
    private LogIndex _earlierCommit;

    // An entry that has existed, by a snapshot or the name of a segment.
    private LogIndex _reached;
    private uint _crc;
    private bool _continuesRun;
    private bool _followsDamage;
    private bool _isEndLost;
    private bool _hasRequest;
    private bool _mayBeRestored;
    private bool _endsWithBlock;
    private string? _oddEnd;

    private LogIndex LastRead => _runs.Count == 0 ? LogIndex.Zero : _runs[^1].Last;

    /// <summary>Reads the next segment, which must stay open for <see cref="DamagedLog.Read"/>.</summary>
    internal void Add(SegmentName name, IDiskFile file, bool isLast)
    {
        (_continuesRun, _endsWithBlock, _oddEnd) = (false, false, null);
        _reached = name.FirstIndex > _reached ? name.FirstIndex.Previous : _reached;
        var reader = new SegmentReader(file, isLast: true, crc: 0);
        byte[]? bytes = null;
        for (var stops = 0; ; stops++)
        {
            var mayBeTorn = ReadRecords(reader, file) && isLast && stops < TornTestsMax;
            _crc = reader.Crc;
            var offset = reader.Offset;
            if (bytes is null && SegmentTail.Read(file, offset, LastRead, _state) is null)
            {
                End(file, offset, isLast);
                return;
            }

            if (bytes is null)
            {
                bytes = new byte[Math.Min(file.Length, Array.MaxLength)];
                file.Read(0, bytes);
            }

            var rest = bytes.AsSpan((int)Math.Min(offset, bytes.Length));
            if (!rest.ContainsAnyExcept((byte)0))
            {
                End(file, offset, isLast);
                return;
            }

            if (mayBeTorn && SegmentTail.Read(file, offset, LastRead, _state)?.FindDamage(file, _crc) is null)
            {
                _oddEnd = "its last write is incomplete";
                return;
            }

            if (Skip(file, rest, offset) is not { } behind)
            {
                return;
            }

            reader = behind;
        }
    }

    /// <summary>Notes a snapshot file, which shows what the log has reached even if its record is lost.</summary>
    internal void AddSnapshotFile(Term term, LogIndex index)
    {
        _mayBeRestored |= term.Value <= 1;
        _reached = LogIndex.Max(_reached, index);
    }

    internal DamagedLog Finish()
    {
        // Blocks that have changed places are read out of order.
        List<EntryRun> runs = [];
        foreach (var run in _runs.OrderBy(static one => one.First))
        {
            var first = runs.Count == 0 ? run.First : LogIndex.Max(run.First, runs[^1].Last.Next);
            if (first <= run.Last)
            {
                runs.Add(run with { First = first });
            }
        }

        var last = runs.Count == 0 ? LogIndex.Zero : runs[^1].Last;
        return new DamagedLog(runs, LogIndex.Max(last, LogIndex.Max(_reached, _state.Commit)))
        {
            Metadata = _metadata,
            Problems = _problems,
            BeginsEmpty = runs is [{ First.Value: 1 }, ..] && _hasRequest && !_mayBeRestored,
            IsEndLost = _isEndLost,
            OddEnd = _oddEnd,
            EndsWithBlock = _endsWithBlock,
        };
    }

    // Returns false if it has stopped at a record that no torn write explains.
    private bool ReadRecords(SegmentReader reader, IDiskFile file)
    {
        while (true)
        {
            var (offset, crc) = (reader.Offset, reader.Crc);
            try
            {
                if (reader.Next() != RecordStep.Record)
                {
                    return true;
                }

                // The checksum does not cover the type of a record.
                if (!TryTake(reader, new EntryRun(default, default, default, file, offset, crc)))
                {
                    Lose(file, offset, mayBeEntry: true);
                }
            }
            catch (ProtoException)
            {
                Lose(file, offset, mayBeEntry: true);
            }
            catch (CorruptionException)
            {
                return false;
            }
        }
    }

    private bool TryTake(SegmentReader reader, EntryRun place)
    {
        // A segment begins with a checksum, which has 16 or 24 bytes, and the metadata.
        var isHead = place.Offset <= 3 * Frame.HeaderBytes;
        switch (reader.Type)
        {
            case RecordType.Crc when place.Offset == 0:
                _followsDamage |= _runs.Count > 0 && reader.Crc != _crc;
                return true;
            case RecordType.Metadata when isHead:
                _metadata = reader.Data.ToArray();
                return true;
            case RecordType.Entry when reader.BorrowEntry() is { Index.Value: > 0, Term.Value: > 0 } entry
                && (entry.Type == EntryType.Normal || (entry.Type == EntryType.ConfChange && !entry.Data.IsEmpty)):
                Take(entry, place with { First = entry.Index, Last = entry.Index, Term = entry.Term });
                return true;
            case RecordType.State when !isHead && RecordCodec.ReadHardState(reader.Data) is { Term.Value: > 0 } state:
                (_earlierCommit, _state) = (_state.Commit, state.Commit < _state.Commit ? _state : state);
                return true;
            case RecordType.Snapshot when !isHead:
                Take(WalSnapshotCodec.Read(reader.Data));
                return true;
            default:
                return false;
        }
    }

    private void Take(in Entry entry, EntryRun run)
    {
        // The lost records may have had a new leader's entries, which replaced those that were not committed.
        if (_followsDamage && _runs.Count > 0 && entry.Term != _runs[^1].Term)
        {
            CutAfter(_state.Commit);
        }
        else if (!_followsDamage && entry.Index <= LastRead)
        {
            CutAfter(entry.Index.Previous);
            _reached = LogIndex.Min(_reached, entry.Index);
        }

        if (_continuesRun && entry.Index == LastRead.Next && entry.Term == _runs[^1].Term)
        {
            _runs[^1] = _runs[^1] with { Last = entry.Index, Bytes = _runs[^1].Bytes + entry.Data.Length };
        }
        else
        {
            _runs.Add(run with { Bytes = entry.Data.Length });
        }

        _hasRequest |= entry.Type == EntryType.Normal;
        (_continuesRun, _followsDamage, _isEndLost) = (true, false, false);
    }

    private void Take(WalSnapshot snapshot)
    {
        if (snapshot.Index == LogIndex.Zero)
        {
            return;
        }

        // A restore writes the members as entries, and then a snapshot.
        _mayBeRestored |= !_hasRequest;
        _reached = LogIndex.Max(_reached, snapshot.Index);

        // A leader's snapshot replaces a log that does not match it. Old releases commit it before they record it.
        if (snapshot.Index > LastRead || _runs.Exists(
            run => run.First <= snapshot.Index && snapshot.Index <= run.Last && run.Term != snapshot.Term))
        {
            CutAfter(_state.Commit == snapshot.Index ? _earlierCommit : _state.Commit);
        }
    }

    private void CutAfter(LogIndex last)
    {
        _runs.RemoveAll(run => run.First > last);
        for (var i = 0; i < _runs.Count; i++)
        {
            _runs[i] = _runs[i] with { Last = LogIndex.Min(_runs[i].Last, last) };
        }

        _continuesRun = false;
    }

    // A member allocates its last segment in advance, and begins the next one when that space is used up.
    private void End(IDiskFile file, long offset, bool isLast)
    {
        _endsWithBlock = offset > 0 && offset % BlockBytes == 0;
        if (offset == 0)
        {
            Lose(file, offset, mayBeEntry: true);
        }
        else if (isLast && offset + Frame.HeaderBytes > file.Length)
        {
            _oddEnd = "its last file has no free space, so that file may be truncated, or a later one may be missing";
        }
    }

    private void Lose(IDiskFile file, long offset, bool mayBeEntry)
    {
        _problems.Add($"{file.Path}: the record at offset {offset} is damaged");
        _mayBeRestored |= mayBeEntry && !_hasRequest;
        _isEndLost |= mayBeEntry;
        (_continuesRun, _followsDamage) = (false, _followsDamage || mayBeEntry);
    }

    // Returns a reader at the next record that continues the checksum which the one before it states.
    private SegmentReader? Skip(IDiskFile file, ReadOnlySpan<byte> rest, long offset)
    {
        var (first, end) = (RecordHead.OfFrame(rest), rest.LastIndexOfAnyExcept((byte)0) + 1);
        var position = 0;
        while (position < end)
        {
            if (RecordHead.OfFrame(rest[position..]) is not { } head)
            {
                position += Frame.HeaderBytes - (int)((offset + position) % Frame.HeaderBytes);
                continue;
            }

            position += head.FrameBytes;
            if (RecordHead.OfFrame(rest[position..]) is { } next && next.Crc == Crc32C.Update(
                head.Crc, rest.Slice(position + Frame.HeaderBytes + next.DataStart, next.DataBytes)))
            {
                Lose(file, offset, mayBeEntry: first?.Type != RecordType.State || position > first?.FrameBytes);
                return new SegmentReader(file, isLast: true, head.Crc, offset + position);
            }
        }

        Lose(file, offset, mayBeEntry: first?.Type != RecordType.State || end > first?.FrameBytes);
        return null;
    }
}
