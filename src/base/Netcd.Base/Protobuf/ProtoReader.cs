using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace Netcd.Base.Protobuf;

/// <summary>
/// Reads one protobuf message from a span, field by field, without allocating. The spans it returns are parts of the
/// input and live as long as the input does.
/// </summary>
/// <remarks>
/// <code>
/// var reader = new ProtoReader(message);
/// while (reader.TryReadTag(out var field, out var wireType))
/// {
///     switch (field)
///     {
///         case 1: key = reader.ReadBytes(wireType); break;
///         default: reader.Skip(wireType); break;
///     }
/// }
/// </code>
/// The common cases are inlined, and the others are static, so that the compiler can keep a reader in registers.
/// </remarks>
[StructLayout(LayoutKind.Auto)]
public ref struct ProtoReader(ReadOnlySpan<byte> message)
{
    private readonly ReadOnlySpan<byte> _message = message;
    private int _position;

    /// <summary>Bytes consumed so far.</summary>
    public readonly int Position => _position;

    /// <summary>Whether bytes are left.</summary>
    public readonly bool HasMore => _position < _message.Length;

    /// <summary>
    /// Reads the next field's number and wire type; false at the end of the message. As in Go's generated decoders, the
    /// number is the tag's low 32 bits after the shift, and a wire type above 5 is rejected only when the value is
    /// read.
    /// </summary>
    /// <exception cref="ProtoException">The tag is malformed, ends a group or has a field number below 1.</exception>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryReadTag(out int field, out WireType wireType)
    {
        if (_position == _message.Length)
        {
            field = 0;
            wireType = default;
            return false;
        }

        var tag = ReadVarint();
        field = (int)(tag >> 3);
        wireType = (WireType)(tag & 7);
        if (wireType == WireType.EndGroup)
        {
            ThrowEndGroup();
        }

        if (field <= 0)
        {
            ThrowIllegalTag(field, tag);
        }

        return true;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong ReadVarint()
    {
        var position = _position;
        if ((uint)position < (uint)_message.Length && _message[position] < 0x80)
        {
            _position = position + 1;
            return _message[position];
        }

        (var value, _position) = ReadLongVarint(_message, position);
        return value;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong ReadUInt64(WireType wireType)
    {
        Expect(wireType, WireType.Varint);
        return ReadVarint();
    }

    public long ReadInt64(WireType wireType) => (long)ReadUInt64(wireType);

    public int ReadInt32(WireType wireType) => (int)ReadUInt64(wireType);

    public bool ReadBool(WireType wireType) => ReadUInt64(wireType) != 0;

    /// <summary>Reads four bytes without a tag, as a little-endian number.</summary>
    public uint ReadFixed32()
    {
        Advance(sizeof(uint));
        return System.Buffers.Binary.BinaryPrimitives.ReadUInt32LittleEndian(_message[(_position - sizeof(uint))..]);
    }

    /// <summary>Reads a length-delimited value (bytes, string or nested message) as a slice of the input.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> ReadBytes(WireType wireType)
    {
        Expect(wireType, WireType.Bytes);

        // The lengths of most values have two bytes.
        ulong length;
        if ((uint)_position + 1 < (uint)_message.Length
            && _message[_position] >= 0x80 && _message[_position + 1] < 0x80)
        {
            length = (uint)((_message[_position + 1] << 7) | (_message[_position] & 0x7F));
            _position += 2;
        }
        else
        {
            length = ReadVarint();
        }

        if (length > (ulong)(_message.Length - _position))
        {
            ThrowUnexpectedEnd();
        }

        var value = _message.Slice(_position, (int)length);
        _position += (int)length;
        return value;
    }

    /// <summary>Reads a string field. Like Go's decoder, it rejects bytes that are not UTF-8.</summary>
    public string ReadString(WireType wireType)
    {
        var bytes = ReadBytes(wireType);
        if (!System.Text.Unicode.Utf8.IsValid(bytes))
        {
            throw new ProtoException("string field contains invalid UTF-8");
        }

        return Encoding.UTF8.GetString(bytes);
    }

    /// <summary>Skips the value of an unknown field, including groups.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Skip(WireType wireType)
    {
        if (wireType == WireType.Bytes)
        {
            ReadBytes(wireType);
        }
        else
        {
            _position += LengthOf(wireType, _message[_position..]);
        }
    }

    private static int LengthOf(WireType wireType, ReadOnlySpan<byte> rest)
    {
        var reader = new ProtoReader(rest);
        reader.SkipAny(wireType);
        return reader._position;
    }

    private void SkipAny(WireType wireType)
    {
        var depth = 0;
        while (true)
        {
            switch (wireType)
            {
                case WireType.Varint:
                    ReadVarint();
                    break;
                case WireType.Fixed64:
                    Advance(8);
                    break;
                case WireType.Bytes:
                    ReadBytes(wireType);
                    break;
                case WireType.Fixed32:
                    Advance(4);
                    break;
                case WireType.StartGroup:
                    depth++;
                    break;
                case WireType.EndGroup:
                    if (depth == 0)
                    {
                        throw new ProtoException("unexpected end of group");
                    }

                    depth--;
                    break;
                default:
                    throw new ProtoException($"illegal wireType {(int)wireType}");
            }

            if (depth == 0)
            {
                return;
            }

            // Field numbers inside a group are ignored, as in Go's skip functions.
            wireType = (WireType)(ReadVarint() & 7);
        }
    }

    private void Advance(int count)
    {
        if (count > _message.Length - _position)
        {
            ThrowUnexpectedEnd();
        }

        _position += count;
    }

    private static (ulong Value, int End) ReadLongVarint(ReadOnlySpan<byte> message, int position)
    {
        // Tags of fields from 16 on have two bytes.
        if (message[position..] is [>= 0x80 and var low, < 0x80 and var high, ..])
        {
            return ((uint)((high << 7) | (low & 0x7F)), position + 2);
        }

        ulong value = 0;
        for (var shift = 0; shift < 64; shift += 7)
        {
            if ((uint)position >= (uint)message.Length)
            {
                ThrowUnexpectedEnd();
            }

            ulong b = message[position++];
            value |= (b & 0x7F) << shift;
            if (b < 0x80)
            {
                return (value, position);
            }
        }

        throw new ProtoException("integer overflow");
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Expect(WireType actual, WireType expected)
    {
        if (actual != expected)
        {
            ThrowWrongType(actual);
        }
    }

    [DoesNotReturn]
    private static void ThrowWrongType(WireType actual) => throw WrongType(actual);

    private static ProtoException WrongType(WireType actual) => new($"wrong wireType = {(int)actual}");

    [DoesNotReturn]
    private static void ThrowUnexpectedEnd() => throw ProtoException.EndsEarly();

    [DoesNotReturn]
    private static void ThrowEndGroup() => throw new ProtoException("wiretype end group for non-group");

    [DoesNotReturn]
    private static void ThrowIllegalTag(int field, ulong tag) => throw IllegalTag(field, tag);

    private static ProtoException IllegalTag(int field, ulong tag) => new($"illegal tag {field} (wire type {tag})");
}
