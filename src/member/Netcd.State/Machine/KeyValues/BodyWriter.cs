using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Buffers;
using Netcd.Base.Protobuf;
using Netcd.Base.TestBuilds;
using Netcd.Store.Ranges;

namespace Netcd.State.Machine.KeyValues;

/// <summary>
/// A growing buffer for the encoded body of a response. One thread reuses it for many requests. It releases its memory
/// after a large answer.
/// </summary>
/// <remarks>
/// Long lists of records stay in the store until the answer is sent; the writer only notes where they belong
/// (<see cref="Records"/>). An answer therefore takes little time and memory to build, however long it is, and one that
/// is too long for a message is detected before any of it is copied.
/// </remarks>
public sealed class BodyWriter
{
    private static int KeptBodyBytesMax => Knob.Of(256 * 1024, least: 256);

    // Records up to this length are copied, because that costs less than keeping their pages.
    private static int CopiedRecordBytesMax => Knob.Of(64 * 1024, least: 256);

    // Once the buffer has this length, only the shortest records are copied to it. A transaction may have many
    // operations, and each may return a record that is much longer than itself.
    private static int BodyBufferBytesMax => Knob.Of(16 * 1024 * 1024, least: 512);
    private const int ShortBytesMax = 256;

    private readonly List<BodyPart> _parts = [];
    private readonly List<int> _counts = [];
    private byte[] _buffer = Pool.Rent<byte>(4096);
    private int _length;
    private long _partBytes;

    /// <summary>
    /// The bytes written since <see cref="Clear"/>, unless the body is long; valid until the next write.
    /// </summary>
    public ReadOnlySpan<byte> Written
    {
        get
        {
            Invariant.Check(!IsLong, $"a long body is not contiguous");
            return _buffer.AsSpan(0, _length);
        }
    }

    /// <summary>Length of the whole body in bytes.</summary>
    public long Length => _length + _partBytes;

    /// <summary>Whether records were left in the store. If so, <see cref="TakeLong"/> returns the body.</summary>
    public bool IsLong => _partBytes > 0;

    /// <summary>Whether the body is too long for any message. It will not be sent, so nothing need be added.</summary>
    public bool IsTooLong => Length > int.MaxValue;

    /// <summary>Whether only the shortest records are still copied into the body.</summary>
    public bool IsFull => _length >= BodyBufferBytesMax;

    /// <summary>The number of records in each range of a transaction.</summary>
    public IReadOnlyList<int> RangeCounts => _counts;

    public void Clear()
    {
        _length = 0;
        _counts.Clear();
        if (IsLong)
        {
            ReleaseParts();
            _partBytes = 0;
        }

        if (_buffer.Length > KeptBodyBytesMax)
        {
            Pool.Return(_buffer);
            _buffer = Pool.Rent<byte>(4096);
        }
    }

    /// <summary>Returns a long body and empties the writer.</summary>
    public LongBody TakeLong()
    {
        Invariant.Check(IsLong, $"a short body is read from the writer");
        var body = new LongBody(_buffer, _length, [.. _parts], Length);
        _buffer = Pool.Rent<byte>(4096);
        _parts.Clear();
        _partBytes = 0;
        Clear();
        return body;
    }

    /// <summary>Whether records of this length are copied to the body.</summary>
    public bool Copies(long recordBytes) => recordBytes <= (IsFull ? ShortBytesMax : CopiedRecordBytesMax);

    /// <summary>
    /// Appends the records of a selection and takes ownership of it. Long lists are copied when they are sent.
    /// </summary>
    public void Records(RangeSelection selection)
    {
        var bytes = selection.KvsLengthBytes;
        if (Copies(bytes))
        {
            try
            {
                var filled = selection.Fill(Reserve((int)bytes));
                Invariant.Check(filled == bytes);
                return;
            }
            finally
            {
                selection.Release();
            }
        }

        _partBytes += bytes;
        _parts.Add(new BodyPart(_length, selection));
        if (IsTooLong)
        {
            ReleaseParts();
        }
    }

    /// <summary>Notes the number of records in a range of a transaction.</summary>
    public void CountRange(int records) => _counts.Add(records);

    /// <summary>Writes a field; omitted when zero.</summary>
    public void Int64(int field, long value)
    {
        var writer = new ProtoWriter(Reserve(ProtoSize.Int64(field, value)));
        writer.Int64(field, value);
    }

    /// <summary>Writes a field; omitted when false.</summary>
    public void Bool(int field, bool value) => Int64(field, value ? 1 : 0);

    public void Delimited(int field, ReadOnlySpan<byte> value)
    {
        var writer = new ProtoWriter(Reserve(ProtoSize.Delimited(field, value.Length)));
        writer.Delimited(field, value);
    }

    /// <summary>Writes the tag and length of a value whose bytes follow.</summary>
    public void DelimitedHeader(int field, long length)
    {
        var writer = new ProtoWriter(Reserve(ProtoSize.Tag(field) + ProtoSize.Varint((ulong)length)));
        writer.DelimitedHeader(field, length);
    }

    /// <summary>Begins a message of unknown length. Pass the result to <see cref="End"/>.</summary>
    public int Begin(int field)
    {
        var writer = new ProtoWriter(Reserve(ProtoSize.Tag(field)));
        writer.Tag(field, WireType.Bytes);
        return _length;
    }

    /// <summary>Ends a message, and moves its bytes up to make room for their length.</summary>
    public void End(int start)
    {
        var length = _length - start;
        Invariant.Check(length >= 0);
        var total = length + PartBytesFrom(start);
        var lengthSize = ProtoSize.Varint((ulong)total);
        Reserve(lengthSize);
        _buffer.AsSpan(start, length).CopyTo(_buffer.AsSpan(start + lengthSize));
        var writer = new ProtoWriter(_buffer.AsSpan(start, lengthSize));
        writer.Varint((ulong)total);
        for (var i = _parts.Count - 1; i >= 0 && _parts[i].Position >= start; i--)
        {
            _parts[i] = _parts[i] with { Position = _parts[i].Position + lengthSize };
        }
    }

    /// <summary>Returns the next <paramref name="length"/> bytes, for the caller to fill.</summary>
    public Span<byte> Reserve(int length)
    {
        if (_buffer.Length - _length < length)
        {
            Grow(length);
        }

        var span = _buffer.AsSpan(_length, length);
        _length += length;
        return span;
    }

    private long PartBytesFrom(int start)
    {
        var bytes = 0L;
        for (var i = _parts.Count - 1; i >= 0 && _parts[i].Position >= start; i--)
        {
            bytes += _parts[i].Records.KvsLengthBytes;
        }

        return bytes;
    }

    private void ReleaseParts()
    {
        foreach (var part in _parts)
        {
            part.Records.Release();
        }

        _parts.Clear();
    }

    private void Grow(int length)
    {
        var larger = Pool.Rent<byte>(Math.Max(checked(_length + length), _buffer.Length * 2));
        _buffer.AsSpan(0, _length).CopyTo(larger);
        Pool.Return(_buffer);
        _buffer = larger;
    }
}

/// <summary>Records that belong to a body but are still in the store.</summary>
/// <param name="Position">Their position, as an offset in the body's own bytes.</param>
/// <param name="Records">The records, which the owner of this part must release.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BodyPart(int Position, RangeSelection Records);
