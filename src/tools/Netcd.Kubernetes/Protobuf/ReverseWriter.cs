using Netcd.Base.Protobuf;

namespace Netcd.Kubernetes.Protobuf;

/// <summary>
/// Writes a protobuf message from its end to its beginning, so the length of each part is known when it is written.
/// </summary>
internal sealed class ReverseWriter
{
    private byte[] _buffer = new byte[1024];
    private int _start = 1024;

    /// <summary>Bytes written so far.</summary>
    public int Length => _buffer.Length - _start;

    public byte[] ToArray() => _buffer[_start..];

    public void Bytes(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > _start)
        {
            var larger = new byte[(_buffer.Length * 2) + bytes.Length];
            var start = larger.Length - Length;
            _buffer.AsSpan(_start).CopyTo(larger.AsSpan(start));
            (_buffer, _start) = (larger, start);
        }

        _start -= bytes.Length;
        bytes.CopyTo(_buffer.AsSpan(_start));
    }

    public void Varint(ulong value)
    {
        Span<byte> bytes = stackalloc byte[10];
        var writer = new ProtoWriter(bytes);
        writer.Varint(value);
        Bytes(bytes[..writer.Position]);
    }

    public void Tag(int field, WireType wireType) => Varint(((ulong)(uint)field << 3) | (uint)wireType);

    /// <summary>Writes the length and the tag of a field before its content, which has already been written.</summary>
    /// <param name="field">The field's number.</param>
    /// <param name="end">The <see cref="Length"/> before the content was written.</param>
    public void Close(int field, int end)
    {
        Varint((ulong)(Length - end));
        Tag(field, WireType.Bytes);
    }

    public void Number(int field, long value)
    {
        Varint((ulong)value);
        Tag(field, WireType.Varint);
    }

    public void Delimited(int field, ReadOnlySpan<byte> value)
    {
        var end = Length;
        Bytes(value);
        Close(field, end);
    }
}
