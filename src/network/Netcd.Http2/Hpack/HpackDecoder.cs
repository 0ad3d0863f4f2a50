using System.Runtime.CompilerServices;

namespace Netcd.Http2.Hpack;

/// <summary>Decodes the header blocks of one direction of a connection (RFC 7541). Not thread safe.</summary>
public sealed class HpackDecoder
{
    private const int InitialCapacityBytes = 4096;
    private const int SizeUpdatesPerBlockMax = 2;
    private const int RepeatableBytesMax = 64;

    private readonly DynamicTable _table = new();

    // The largest table size that the encoder may use, given which of our SETTINGS it has acknowledged.
    private int _capacityMax = InitialCapacityBytes;

    // Set if the encoder acknowledged a limit below its table size. Its next block must begin with a size update.
    private bool _sizeUpdateDue;

    // The last block if it was short, and has left the table as it was. Otherwise the length is 0.
    private RepeatableBlock _last;
    private int _lastLength;

    /// <summary>Number of bytes that the dynamic table has allocated.</summary>
    public int MemoryBytes => _table.MemoryBytes;

    internal DynamicTable Table => _table;

    /// <summary>Called when our SETTINGS_HEADER_TABLE_SIZE is sent. A higher limit applies at once.</summary>
    public void OnLimitSent(int bytes) => _capacityMax = Math.Max(_capacityMax, bytes);

    /// <summary>Called when the encoder has acknowledged our SETTINGS. A lower limit applies only now.</summary>
    public void OnLimitAcknowledged(int bytes)
    {
        _capacityMax = bytes;
        _sizeUpdateDue = _table.CapacityBytes > bytes;
        _lastLength = 0;
    }

    /// <summary>
    /// Whether a block is known to have the same fields as the last one, so that it need not be decoded. That is usual
    /// for clients that call one method again and again without a deadline.
    /// </summary>
    public bool IsRepeated(ReadOnlySpan<byte> block) => _lastLength > 0 && block.SequenceEqual(_last[.._lastLength]);

    /// <summary>
    /// Decodes a whole block into <paramref name="headers"/>, which the caller has reset. If a field is not allowed, or
    /// there are too many, this is recorded there, and decoding continues to keep the dynamic table in sync.
    /// </summary>
    /// <returns>Null, or what is wrong with the encoding. That is a connection error of type
    /// COMPRESSION_ERROR.</returns>
    public string? Decode(ReadOnlySpan<byte> block, Http2Headers headers)
    {
        _table.BeginBlock();
        _lastLength = 0;
        var position = 0;
        if (DecodeSizeUpdates(block, ref position) is { } problem)
        {
            return problem;
        }

        var changesTable = position > 0;
        while (position < block.Length)
        {
            var first = block[position];
            if ((first & 0x80) != 0)
            {
                problem = DecodeIndexed(block, ref position, headers);
            }
            else if ((first & 0x40) != 0)
            {
                changesTable = true;
                problem = DecodeLiteral(block, ref position, 6, true, headers);
            }
            else if ((first & 0x20) == 0)
            {
                problem = DecodeLiteral(block, ref position, 4, false, headers);
            }
            else
            {
                problem = "size update after a field";
            }

            if (problem is not null)
            {
                return problem;
            }
        }

        if (block.Length <= RepeatableBytesMax && !changesTable)
        {
            block.CopyTo(_last);
            _lastLength = block.Length;
        }

        return null;
    }

    private string? DecodeSizeUpdates(ReadOnlySpan<byte> block, ref int position)
    {
        var updates = 0;
        while (position < block.Length && (block[position] & 0xe0) == 0x20)
        {
            if (!HpackInteger.TryRead(block, ref position, 5, out var capacity) || capacity > _capacityMax)
            {
                return "size update beyond the limit";
            }

            if (++updates > SizeUpdatesPerBlockMax)
            {
                return "too many size updates";
            }

            _table.SetCapacity(capacity);
            _sizeUpdateDue = false;
        }

        return _sizeUpdateDue ? "size update missing after the limit was lowered" : null;
    }

    private string? DecodeIndexed(ReadOnlySpan<byte> block, ref int position, Http2Headers headers)
    {
        if (!HpackInteger.TryRead(block, ref position, 7, out var index) || !IsIndex(index))
        {
            return "invalid index";
        }

        if (index <= StaticTable.Count)
        {
            object? resolved = null;
            headers.Add(StaticTable.Get(index), ref resolved);
        }
        else
        {
            var entry = index - StaticTable.Count - 1;
            headers.Add(_table.Get(entry), ref _table.Resolved(entry));
        }

        return null;
    }

    private string? DecodeLiteral(
        ReadOnlySpan<byte> block, ref int position, int prefixBits, bool insert, Http2Headers headers)
    {
        if (!HpackInteger.TryRead(block, ref position, prefixBits, out var index) || (index != 0 && !IsIndex(index)))
        {
            return "invalid name index";
        }

        var scratch = headers.Scratch(block.Length - position);
        var nameLength = 0;
        HeaderName known;
        scoped ReadOnlySpan<byte> name;
        if (index == 0)
        {
            if (!TryReadString(block, ref position, scratch, out nameLength))
            {
                return "invalid name string";
            }

            name = scratch[..nameLength];
            known = HeaderNames.Classify(name);
        }
        else
        {
            var named = index <= StaticTable.Count ? StaticTable.Get(index) : _table.Get(index - StaticTable.Count - 1);
            name = named.Name;
            known = named.Known == HeaderName.Invalid ? HeaderNames.Classify(name) : named.Known;
        }

        if (!TryReadString(block, ref position, scratch[nameLength..], out var valueLength))
        {
            return "invalid value string";
        }

        var value = scratch.Slice(nameLength, valueLength);
        known = HeaderNames.CheckValue(known, value);
        if (insert && _table.TryInsert(name, value, known))
        {
            headers.Add(_table.Get(0), ref _table.Resolved(0));
        }
        else
        {
            headers.AddLiteral(name, value, nameLength != 0, known);
        }

        return null;
    }

    private bool IsIndex(int index) => index > 0 && index <= StaticTable.Count + _table.Count;

    private static bool TryReadString(
        ReadOnlySpan<byte> block, ref int position, Span<byte> destination, out int length)
    {
        length = 0;
        if (position >= block.Length)
        {
            return false;
        }

        var huffman = (block[position] & 0x80) != 0;
        if (!HpackInteger.TryRead(block, ref position, 7, out var encoded) || encoded > block.Length - position)
        {
            return false;
        }

        var source = block.Slice(position, encoded);
        position += encoded;
        if (huffman)
        {
            length = Huffman.Decode(source, destination);
            return length >= 0;
        }

        source.CopyTo(destination);
        length = encoded;
        return true;
    }

    [InlineArray(RepeatableBytesMax)]
    private struct RepeatableBlock
    {
        private byte _first;
    }
}
