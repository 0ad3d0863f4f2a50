using System.Buffers.Binary;

namespace Netcd.Wal.Records;

/// <summary>
/// The first bytes of a record, as every release writes them: <c>08 type 10 crc</c>, and <c>1a length</c> if it has
/// data. They state the record's length a second time, so a record can be found without its frame.
/// </summary>
/// <param name="Type">The record's type.</param>
/// <param name="Crc">The checksum chain after this record.</param>
/// <param name="DataStart">Offset of the data in the record.</param>
/// <param name="DataBytes">Length of the data.</param>
internal readonly record struct RecordHead(RecordType Type, uint Crc, int DataStart, int DataBytes)
{
    internal const int BytesMax = 2 + 6 + 6;

    private const int DataBytesMax = int.MaxValue - 1024;

    internal int RecordBytes => DataStart + DataBytes;

    /// <summary>The value that the frame of this record must begin with.</summary>
    internal ulong LengthField => Frame.LengthField(RecordBytes);

    internal int FrameBytes => Frame.HeaderBytes + RecordBytes + Frame.Padding(RecordBytes);

    /// <summary>Returns null if no record begins with these bytes.</summary>
    internal static RecordHead? Read(ReadOnlySpan<byte> bytes)
    {
        var position = 3;
        if (bytes is not [0x08, >= (byte)RecordType.Metadata and <= (byte)RecordType.Snapshot, 0x10, ..]
            || ReadVarint(bytes, ref position) is not { } crc)
        {
            return null;
        }

        var type = (RecordType)bytes[1];
        if (type == RecordType.Crc)
        {
            return new RecordHead(type, crc, position, 0);
        }

        return bytes[position++..] is [0x1A, ..] && ReadVarint(bytes, ref position) is { } length
            && length <= DataBytesMax
            ? new RecordHead(type, crc, position, (int)length)
            : null;
    }

    /// <summary>Returns null unless the bytes begin with a whole frame whose two lengths agree.</summary>
    internal static RecordHead? OfFrame(ReadOnlySpan<byte> bytes) =>
        bytes.Length > Frame.HeaderBytes && Read(bytes[Frame.HeaderBytes..]) is { } head
        && head.LengthField == BinaryPrimitives.ReadUInt64LittleEndian(bytes) && head.FrameBytes <= bytes.Length
            ? head
            : null;

    private static uint? ReadVarint(ReadOnlySpan<byte> bytes, ref int position)
    {
        var value = 0UL;
        for (var shift = 0; shift < 35 && position < bytes.Length; shift += 7)
        {
            var next = bytes[position++];
            value |= (ulong)(next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value <= uint.MaxValue ? (uint)value : null;
            }
        }

        return null;
    }
}
