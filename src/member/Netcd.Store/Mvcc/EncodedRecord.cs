using System.Runtime.InteropServices;
using Netcd.Base.Protobuf;
using Netcd.Store.Ranges;

namespace Netcd.Store.Mvcc;

/// <summary>
/// One element of <c>RangeResponse.kvs</c>, or of another field with records: tag, length, and the message in one or
/// two stored parts.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal readonly ref struct EncodedRecord
{
    private readonly byte _tag;
    private readonly ReadOnlySpan<byte> _first;
    private readonly ReadOnlySpan<byte> _second;
    private readonly int _headLength;

    private EncodedRecord(int field, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        _tag = (byte)((field << 3) | (int)WireType.Bytes);
        _first = first;
        _second = second;
        _headLength = 1 + ProtoSize.Varint((ulong)(first.Length + second.Length));
    }

    public int Length => _headLength + _first.Length + _second.Length;

    /// <param name="field">Number of the repeated field, below 16.</param>
    /// <param name="stored">The record.</param>
    /// <param name="keysOnly">Whether to leave out the value.</param>
    public static EncodedRecord Of(int field, ReadOnlySpan<byte> stored, bool keysOnly)
    {
        if (!keysOnly)
        {
            return new EncodedRecord(field, stored, default);
        }

        var parts = KeysOnlyRecord.Of(stored);
        return new EncodedRecord(field, parts.Before, parts.After);
    }

    /// <summary>Writes the whole record, for which there must be room, and returns its length.</summary>
    public int Write(Span<byte> destination)
    {
        WriteHead(destination);
        _first.CopyTo(destination[_headLength..]);
        _second.CopyTo(destination[(_headLength + _first.Length)..]);
        return Length;
    }

    /// <summary>Writes as many bytes from <paramref name="offset"/> on as fit; returns how many.</summary>
    public int WritePart(Span<byte> destination, int offset)
    {
        Span<byte> head = stackalloc byte[11];
        WriteHead(head);
        var written = 0;
        CopyPart(head[.._headLength], 0, offset, destination, ref written);
        CopyPart(_first, _headLength, offset, destination, ref written);
        CopyPart(_second, _headLength + _first.Length, offset, destination, ref written);
        return written;
    }

    // Copies the bytes of a part that are at or after offset + written. The part begins at partStart of the record.
    private static void CopyPart(
        ReadOnlySpan<byte> part, int partStart, int offset, Span<byte> destination, ref int written)
    {
        var from = offset + written - partStart;
        if (from < 0 || from >= part.Length)
        {
            return;
        }

        var length = Math.Min(part.Length - from, destination.Length - written);
        part.Slice(from, length).CopyTo(destination[written..]);
        written += length;
    }

    private void WriteHead(Span<byte> destination)
    {
        var writer = new ProtoWriter(destination);
        writer.Varint(_tag);
        writer.Varint((ulong)(_first.Length + _second.Length));
    }
}
