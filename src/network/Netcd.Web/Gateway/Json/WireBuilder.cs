using Netcd.Base;
using Netcd.Base.Protobuf;

namespace Netcd.Web.Gateway.Json;

/// <summary>
/// Builds a protobuf message in which the lengths of nested messages are known only at their end. Bytes beyond the
/// limit are counted but not stored, so a request that is too large takes no memory, and its size can still be
/// reported.
/// </summary>
/// <remarks>
/// Values are written to one buffer in the order of their fields. A mark stores the start of each nested message, and
/// later its length. At the end, the buffer is copied once, and the tag and length are inserted at each mark:
/// <code>
/// values  [a a a|b b|c]        marks  (at 3, field 4, 2 bytes)
/// message [a a a|tag 4, 2|b b|c]
/// </code>
/// </remarks>
internal sealed class WireBuilder(int bytesMax) : IDisposable
{
    private byte[] _values = BodyArrays.Take(512);
    private int _length;
    private Mark[] _marks = [];
    private int _markCount;

    /// <summary>
    /// Size of the message so far, including bytes that were not stored, but without the lengths of open nested
    /// messages.
    /// </summary>
    public long Total { get; private set; }

    public bool IsTooLarge => Total > bytesMax;

    public void Varint(JsonField field, ulong value)
    {
        var size = ProtoSize.Varint(field.Tag) + ProtoSize.Varint(value);
        if (TryReserve(size))
        {
            var writer = new ProtoWriter(_values.AsSpan(_length));
            writer.Varint(field.Tag);
            writer.Varint(value);
            _length += size;
        }
    }

    public void Delimited(JsonField field, ReadOnlySpan<byte> value)
    {
        var size = ProtoSize.Varint(field.Tag) + ProtoSize.Varint((ulong)value.Length) + value.Length;
        if (TryReserve(size))
        {
            var writer = new ProtoWriter(_values.AsSpan(_length));
            writer.Varint(field.Tag);
            writer.Varint((ulong)value.Length);
            writer.Raw(value);
            _length += size;
        }
    }

    /// <summary>Begins a nested message. Pass the result to <see cref="EndMessage"/>.</summary>
    public int BeginMessage(JsonField field)
    {
        if (IsTooLarge)
        {
            return -1;
        }

        if (_markCount == _marks.Length)
        {
            Array.Resize(ref _marks, Math.Max(16, _marks.Length * 2));
        }

        _marks[_markCount] = new Mark(_length, field.Tag, 0);
        return _markCount++;
    }

    /// <param name="mark">The result of <see cref="BeginMessage"/>.</param>
    /// <param name="field">The field that contains the message.</param>
    /// <param name="size">Number of bytes between its beginning and end.</param>
    public void EndMessage(int mark, JsonField field, long size)
    {
        Total += ProtoSize.Varint(field.Tag) + ProtoSize.Varint((ulong)size);
        if (mark >= 0 && !IsTooLarge)
        {
            _marks[mark] = _marks[mark] with { Size = (int)size };
        }
    }

    /// <summary>Returns the complete message, which is valid until this object is disposed.</summary>
    public ReadOnlyMemory<byte> Finish()
    {
        Invariant.Check(!IsTooLarge);
        if (_markCount == 0)
        {
            return _values.AsMemory(0, _length);
        }

        var message = BodyArrays.Take((int)Total);
        var writer = new ProtoWriter(message);
        var copied = 0;
        foreach (var mark in _marks.AsSpan(0, _markCount))
        {
            writer.Raw(_values.AsSpan(copied, mark.Position - copied));
            writer.Varint(mark.Tag);
            writer.Varint((ulong)mark.Size);
            copied = mark.Position;
        }

        writer.Raw(_values.AsSpan(copied, _length - copied));
        Invariant.Check(writer.Position == Total);
        BodyArrays.Return(_values);
        _values = message;
        return message.AsMemory(0, (int)Total);
    }

    public void Dispose()
    {
        BodyArrays.Return(_values);
        _values = [];
    }

    private bool TryReserve(int size)
    {
        Total += size;
        if (IsTooLarge)
        {
            return false;
        }

        if (_length + size > _values.Length)
        {
            var grown = BodyArrays.Take(Math.Max(_length + size, _values.Length * 2));
            _values.AsSpan(0, _length).CopyTo(grown);
            BodyArrays.Return(_values);
            _values = grown;
        }

        return true;
    }

    private readonly record struct Mark(int Position, uint Tag, int Size);
}
