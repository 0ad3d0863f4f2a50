using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Netcd.Base.Protobuf;

/// <summary>
/// Writes one protobuf message into a span that the caller sized with <see cref="ProtoSize"/>. Fields must be written
/// in ascending order: stored bytes are hashed and compared with those of Go members.
/// </summary>
[StructLayout(LayoutKind.Auto)]
public ref struct ProtoWriter(Span<byte> buffer)
{
    private readonly Span<byte> _buffer = buffer;
    private int _position;

    /// <summary>Bytes written so far.</summary>
    public readonly int Position => _position;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Varint(ulong value)
    {
        if (value < 0x80)
        {
            _buffer[_position++] = (byte)value;
        }
        else
        {
            _position = WriteLongVarint(_buffer, _position, value);
        }
    }

    public void Tag(int field, WireType wireType) => Varint(((ulong)(uint)field << 3) | (uint)wireType);

    /// <summary>Writes a proto3 field; omitted when zero.</summary>
    public void Int64(int field, long value) => UInt64(field, (ulong)value);

    /// <inheritdoc cref="Int64"/>
    public void UInt64(int field, ulong value)
    {
        if (value != 0)
        {
            RequiredUInt64(field, value);
        }
    }

    /// <summary>Writes a field that is required or non-nullable in proto2, even when it is zero.</summary>
    public void RequiredUInt64(int field, ulong value)
    {
        Tag(field, WireType.Varint);
        Varint(value);
    }

    public void Bool(int field, bool value)
    {
        if (value)
        {
            RequiredUInt64(field, 1);
        }
    }

    /// <summary>Writes a proto3 field; omitted when empty.</summary>
    public void Bytes(int field, ReadOnlySpan<byte> value)
    {
        if (!value.IsEmpty)
        {
            Delimited(field, value);
        }
    }

    /// <summary>Writes a length-delimited field, even when it is empty.</summary>
    public void Delimited(int field, ReadOnlySpan<byte> value)
    {
        DelimitedHeader(field, value.Length);
        Raw(value);
    }

    /// <summary>Writes the tag and length of a value whose bytes follow in later calls.</summary>
    public void DelimitedHeader(int field, long length)
    {
        Tag(field, WireType.Bytes);
        Varint((ulong)length);
    }

    public void Raw(scoped ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_buffer[_position..]);
        _position += bytes.Length;
    }

    private static int WriteLongVarint(Span<byte> buffer, int position, ulong value)
    {
        while (value >= 0x80)
        {
            buffer[position++] = (byte)(value | 0x80);
            value >>= 7;
        }

        buffer[position] = (byte)value;
        return position + 1;
    }
}
