using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Disk;

namespace Netcd.Wal.Records;

/// <summary>
/// Reads the records of one segment in order and checks the frames and the checksum chain. After a step that read a
/// record, <see cref="Type"/> and <see cref="Data"/> describe it until the next step. Source of the rules: etcd's
/// server/storage/wal/decoder.go.
/// </summary>
internal sealed class SegmentReader
{
    // Small enough to stay in the processor's cache between the read and the checksum.
    private static int WalWindowBytes => Knob.Of(256 * 1024, least: 512);

    private readonly IDiskFile _file;
    private readonly bool _isLast;
    private readonly long _fileBytes;
    private readonly bool _readsDevice;

    // A window of the file: _buffer[_position.._filled] was read ahead. _position corresponds to the file offset Offset
    // plus the consumed part of the current frame.
    private byte[] _buffer;
    private int _position;
    private int _filled;
    private long _filledTo;
    private int _dataStart;
    private int _dataLength;
    private bool _hasBadSector;

    /// <param name="file">The segment.</param>
    /// <param name="isLast">Whether the segment may end in a torn write.</param>
    /// <param name="crc">The checksum chain before the first record read.</param>
    /// <param name="offset">Offset of that record.</param>
    /// <param name="deviceBytes">If set, it reads the device instead of the page cache, and only that far.</param>
    internal SegmentReader(IDiskFile file, bool isLast, uint crc, long offset = 0, long? deviceBytes = null)
    {
        _file = file;
        _isLast = isLast;
        (_fileBytes, _readsDevice) = (deviceBytes ?? file.Length, deviceBytes is not null);
        _buffer = new byte[Math.Clamp(_fileBytes - offset, Frame.HeaderBytes, WalWindowBytes)];
        _filledTo = offset;
        Crc = crc;
        Offset = offset;
    }

    /// <summary>Checksum over the data of all records read so far; continued by the next segment.</summary>
    internal uint Crc { get; private set; }

    /// <summary>Where the last valid record ends.</summary>
    internal long Offset { get; private set; }

    internal RecordType Type { get; private set; }

    /// <summary>Set if the record's frame is damaged. Its own length and its checksum have proved it whole.</summary>
    internal WrongLength? WrongLength { get; private set; }

    internal ReadOnlySpan<byte> Data => _buffer.AsSpan(_dataStart, _dataLength);

    /// <summary>Decodes the record as an entry, whose data is valid until the next step.</summary>
    internal Entry BorrowEntry()
    {
        Invariant.Check(Type == RecordType.Entry);
        return RecordCodec.ReadOwnedEntry(_buffer.AsMemory(_dataStart, _dataLength));
    }

    /// <exception cref="CorruptionException">The record is damaged in a way no torn write explains.</exception>
    internal RecordStep Next()
    {
        var headerBytes = Fill(Frame.HeaderBytes);
        if (headerBytes == 0)
        {
            return RecordStep.End;
        }

        if (headerBytes < Frame.HeaderBytes)
        {
            return Torn("unexpected EOF in the length of a record");
        }

        WrongLength = null;
        var lengthField = BinaryPrimitives.ReadUInt64LittleEndian(_buffer.AsSpan(_position));
        if (lengthField != 0 && Frame.IsUsual(lengthField) && TryTake(lengthField, out _, out _))
        {
            return RecordStep.Record;
        }

        // A torn write can lose a length at the end of a sector, and keep its record in the next one.
        var mayBeUnwritten = lengthField == 0 && (Offset + Frame.HeaderBytes) % Frame.SectorBytes == 0;
        var (offset, head) = (Offset, Fill(Frame.HeaderBytes + RecordHead.BytesMax) - Frame.HeaderBytes);
        if (!mayBeUnwritten && RecordHead.Read(_buffer.AsSpan(_position + Frame.HeaderBytes, head)) is { } own
            && !Frame.Fits(lengthField, own.LengthField) && TryTake(own.LengthField, out _, out _))
        {
            WrongLength = new WrongLength(_file.Path, offset, lengthField, own.LengthField);
            return RecordStep.Record;
        }

        return lengthField == 0 ? RecordStep.End
            : TryTake(lengthField, out var problem, out var mayBeTorn) ? RecordStep.Record
            : mayBeTorn ? Torn(problem) : ThrowCorrupt(problem);
    }

    /// <summary>Reports damage at the record read last.</summary>
    [DoesNotReturn]
    internal RecordStep ThrowCorrupt(string problem) =>
        throw new CorruptionException($"{_file.Path}: offset {Offset}", problem);

    // Reads the next record as if its frame had this length, and advances if it passes its checks.
    private bool TryTake(ulong lengthField, [NotNullWhen(false)] out string? problem, out bool mayBeTorn)
    {
        mayBeTorn = true;
        var (recordBytes, padding) = Frame.Parse(lengthField);
        var bodyBytes = recordBytes + padding;
        if (bodyBytes > Math.Min(_fileBytes - Offset, Array.MaxLength) - Frame.HeaderBytes)
        {
            problem = $"unexpected EOF: record of {recordBytes} bytes in a file of {_fileBytes}";
            return false;
        }

        var frameBytes = Frame.HeaderBytes + (int)bodyBytes;
        if (Fill(frameBytes) < frameBytes)
        {
            problem = "unexpected EOF in a record";
            return false;
        }

        var body = _buffer.AsSpan(_position + Frame.HeaderBytes, (int)bodyBytes);
        problem = Check(body[..(int)recordBytes]);
        if (problem is not null)
        {
            mayBeTorn = LacksSector(body);
            return false;
        }

        _dataStart += _position + Frame.HeaderBytes;
        _position += frameBytes;
        Offset += frameBytes;
        Invariant.Check(Offset == _filledTo - (_filled - _position), $"the window has lost offset {Offset}");
        return true;
    }

    // Parses and checks the record and advances the checksum chain. Returns the problem, if there is one. Leaves
    // _dataStart relative to the record.
    private string? Check(ReadOnlySpan<byte> record)
    {
        uint crc;
        try
        {
            crc = Parse(record);
        }
        catch (ProtoException malformed)
        {
            return $"malformed record: {malformed.Message}";
        }

        if (Type == RecordType.Crc)
        {
            // A reader that starts at this segment has no checksum yet.
            if (Crc != 0 && Crc != crc)
            {
                return $"wal: crc mismatch: segment continues from {crc:x8}, the one before ended with {Crc:x8}";
            }

            Crc = crc;
            return null;
        }

        var computed = Crc32C.Update(Crc, record.Slice(_dataStart, _dataLength));
        if (computed != crc)
        {
            return $"walpb: crc mismatch: expected: {crc:x} computed: {computed:x}";
        }

        Crc = computed;
        return null;
    }

    private uint Parse(ReadOnlySpan<byte> record)
    {
        uint crc = 0;
        Type = default;
        _dataStart = 0;
        _dataLength = 0;
        var reader = new ProtoReader(record);
        while (reader.TryReadTag(out var field, out var wireType))
        {
            switch (field)
            {
                case 1:
                    Type = (RecordType)reader.ReadInt64(wireType);
                    break;
                case 2:
                    crc = (uint)reader.ReadUInt64(wireType);
                    break;
                case 3:
                    _dataLength = reader.ReadBytes(wireType).Length;
                    _dataStart = reader.Position - _dataLength;
                    break;
                default:
                    reader.Skip(wireType);
                    break;
            }
        }

        return crc;
    }

    private RecordStep Torn(string problem) => _isLast ? RecordStep.Torn : ThrowCorrupt(problem);

    // Sectors reach the disk one by one, and unwritten space is zero. If the record has only zeros between two sector
    // boundaries, that sector was not written.
    private bool LacksSector(ReadOnlySpan<byte> body)
    {
        var offset = Offset + Frame.HeaderBytes;
        while (!body.IsEmpty)
        {
            var length = (int)Math.Min(Frame.SectorBytes - (offset % Frame.SectorBytes), body.Length);
            if (!body[..length].ContainsAnyExcept((byte)0))
            {
                return true;
            }

            body = body[length..];
            offset += length;
        }

        return false;
    }

    // Reads ahead until this many bytes from _position are available, or the file ends; returns how many are.
    private int Fill(int bytes)
    {
        if (_filled - _position >= bytes)
        {
            return bytes;
        }

        _buffer.AsSpan(_position, _filled - _position).CopyTo(_buffer);
        _filled -= _position;
        _position = 0;
        if (bytes > _buffer.Length)
        {
            Array.Resize(ref _buffer, (int)Math.Min((long)bytes + WalWindowBytes, Array.MaxLength));
        }

        var room = _buffer.AsSpan(_filled);
        var read = _readsDevice
            ? CachedBytes.ReadDevice(_file, _filledTo, room[..(int)Math.Min(room.Length, _fileBytes - _filledTo)])
            : ReadAhead(room, needed: bytes - _filled);
        _filled += read;
        _filledTo += read;
        return Math.Min(_filled, bytes);
    }

    // A bad sector may lie behind the last record, where it does no harm.
    private int ReadAhead(Span<byte> room, int needed)
    {
        try
        {
            return _file.Read(_filledTo, _hasBadSector ? room[..needed] : room);
        }
        catch (IOException failure) when (!_hasBadSector && BadSector.Explains(failure))
        {
            _hasBadSector = true;
            return ReadAhead(room, needed);
        }
    }
}
