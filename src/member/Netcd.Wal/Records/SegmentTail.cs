using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Disk;

namespace Netcd.Wal.Records;

/// <summary>
/// Looks at what follows the last readable record of a log, and tells damage from a torn write. Both can leave valid
/// records there, because the sectors of one write reach the disk in any order. docs/formats/wal.md has the rules.
/// </summary>
/// <remarks>
/// It reads only as far as the file system has data, because space that was never written reads as zeros. If the file
/// system does not tell, it reads the whole segment.
/// </remarks>
internal sealed class SegmentTail
{
    // A record may end in zeros that the file system keeps as a hole. This covers the longest usual request.
    private const int ZerosAfterDataBytes = 2 * 1024 * 1024;

    private const ulong TermMax = 1UL << 62;

    private readonly byte[] _bytes;
    private readonly long _offset;
    private readonly LogIndex _lastIndex;
    private readonly HardState _state;

    // Whether the tail is known to have held an entry before the present record.
    private bool _hasEntry;
    private bool _hasValidRecord;
    private bool _hasLaterWrite;
    private Term _term;

    // What the present run of records without a gap says about the end of the log.
    private (Term Term, LogIndex Index)? _last;
    private bool _hasState;

    private SegmentTail(byte[] bytes, long offset, LogIndex lastIndex, HardState state) =>
        (_bytes, _offset, _lastIndex, _state) = (bytes, offset, lastIndex, state);

    private static int WalTailChunkBytes => Knob.Of(64 * 1024, least: 512);

    /// <summary>Returns null if only zeros follow the offset. Bad sectors count as zeros.</summary>
    /// <param name="file">The last segment.</param>
    /// <param name="offset">Where its readable records end.</param>
    /// <param name="lastIndex">The last entry or snapshot in those records.</param>
    /// <param name="state">The last state in them.</param>
    internal static SegmentTail? Read(IDiskFile file, long offset, LogIndex lastIndex, HardState state)
    {
        var end = file.DataEnd();
        var chunk = new byte[Math.Clamp(end - offset, 0, WalTailChunkBytes)];
        for (var position = offset; position < end; position += chunk.Length)
        {
            if (chunk.AsSpan(0, BadSector.ReadAround(file, position, chunk)).ContainsAnyExcept((byte)0))
            {
                end = Math.Min(file.Length, end + ZerosAfterDataBytes);
                var bytes = new byte[Math.Clamp(end - offset, 0, Array.MaxLength)];
                BadSector.ReadAround(file, offset, bytes);
                return new SegmentTail(bytes, offset, lastIndex, state);
            }
        }

        return null;
    }

    /// <summary>Returns null if a torn write explains the tail.</summary>
    /// <param name="file">The segment.</param>
    /// <param name="crc">The checksum chain at the end of its readable records.</param>
    internal LogDamage? FindDamage(IDiskFile file, uint crc)
    {
        var isEndKnown = TakeRecords();
        var isDamaged = _hasLaterWrite || (_hasValidRecord && !BeginsLikeTornWrite());

        // A running member may have written all this since its records were read.
        return isDamaged && new SegmentReader(file, isLast: true, crc, _offset).Next() != RecordStep.Record
            ? new LogDamage($"{file.Path}: offset {_offset}", _term, isEndKnown ? _last : null)
            : null;
    }

    // Returns whether the last run of records has the member's last state, and only zeros follow it.
    private bool TakeRecords()
    {
        var (position, runEnd) = ((int)(-_offset & 7), 0);
        var end = _bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        var (previous, endsWrite) = (default(RecordHead?), false);
        while (position < end)
        {
            if (RecordHead.OfFrame(_bytes.AsSpan(position)) is not { } head)
            {
                (position, previous) = (position + Frame.HeaderBytes, null);
                continue;
            }

            // The first record after a gap cannot be checked, because the chain is lost. The next one continues from
            // the checksum that it states.
            var data = _bytes.AsMemory(position + Frame.HeaderBytes + head.DataStart, head.DataBytes);
            var isChained = previous is { } before && Crc32C.Update(before.Crc, data.Span) == head.Crc;
            if (Decode(head.Type, data) is not var (term, index) || !MayFollow(head.Type, term, index))
            {
                (position, previous) = (position + head.FrameBytes, null);
                continue;
            }

            if (isChained)
            {
                _hasValidRecord = true;
                _hasLaterWrite |= endsWrite && head.Type != RecordType.Snapshot;
                Take(head.Type, term, index);
            }
            else
            {
                (_last, _hasState) = (null, false);
            }

            // A write ends with the state after its entries, unless a snapshot follows, which may bring another state.
            _hasEntry |= head.Type == RecordType.Entry || (head.Type == RecordType.State && index > _lastIndex);
            endsWrite = head.Type == RecordType.State && _hasEntry;
            (previous, position) = (head, position + head.FrameBytes);
            runEnd = position;
        }

        return _hasState && runEnd >= end;
    }

    // The index of a state is its commit index. Null for a record that cannot be in the middle of a segment.
    private static (Term Term, LogIndex Index)? Decode(RecordType type, ReadOnlyMemory<byte> data)
    {
        try
        {
            return type switch
            {
                RecordType.Entry when RecordCodec.ReadOwnedEntry(data) is var entry => (entry.Term, entry.Index),
                RecordType.State when RecordCodec.ReadHardState(data.Span) is var state => (state.Term, state.Commit),
                RecordType.Snapshot when WalSnapshotCodec.Read(data.Span) is var saved => (saved.Term, saved.Index),
                _ => null,
            };
        }
        catch (ProtoException)
        {
            return null;
        }
    }

    // The value of a torn entry may be a piece of a log. No later record of this log goes back behind its last state,
    // and terms must have room to rise.
    private bool MayFollow(RecordType type, Term term, LogIndex index) => term.Value < TermMax && type switch
    {
        RecordType.Entry => index > _state.Commit,
        RecordType.State => term >= _state.Term && index >= _state.Commit,
        _ => true,
    };

    private void Take(RecordType type, Term term, LogIndex index)
    {
        _term = term > _term ? term : _term;
        _hasState |= type == RecordType.State;
        if (type == RecordType.Entry
            || (type == RecordType.Snapshot && _last is { } last && (index > last.Index || term > last.Term)))
        {
            _last = (term, index);
        }
    }

    // A torn write leaves a length that is zero or right. The record's own length may lie in the next, lost sector.
    private bool BeginsLikeTornWrite()
    {
        var length = BinaryPrimitives.ReadUInt64LittleEndian(_bytes);
        var next = (int)(Frame.SectorBytes - (_offset % Frame.SectorBytes));
        return length == 0 || RecordHead.Read(_bytes.AsSpan(Frame.HeaderBytes))?.LengthField == length
            || (next < Frame.HeaderBytes + RecordHead.BytesMax
                && BinaryPrimitives.ReadUInt64LittleEndian(_bytes.AsSpan(next)) == 0);
    }
}
