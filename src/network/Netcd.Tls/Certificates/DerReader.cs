using System.Security.Cryptography;
using System.Text;

namespace Netcd.Tls.Certificates;

/// <summary>
/// Reads DER (X.690) and rejects what Go's reader rejects. The framework's reader draws that line elsewhere: it
/// accepts longer tags and identifiers, and rejects some strings, times and sets that real certificates contain.
/// </summary>
/// <param name="bytes">A series of elements.</param>
/// <param name="error">The message of the <see cref="CryptographicException"/> for malformed input.</param>
internal struct DerReader(ReadOnlyMemory<byte> bytes, string error)
{
    public const byte Boolean = 0x01;
    public const byte Integer = 0x02;
    public const byte BitString = 0x03;
    public const byte OctetString = 0x04;
    public const byte Identifier = 0x06;
    public const byte Sequence = 0x30;
    public const byte Set = 0x31;

    /// <summary>The tag [0] of a simple value. Add the number for the others.</summary>
    public const byte Context = 0x80;

    /// <summary>The tag [0] of a value that contains elements.</summary>
    public const byte NestedContext = 0xa0;

    private ReadOnlyMemory<byte> _rest = bytes;

    public readonly bool HasData => !_rest.IsEmpty;

    public readonly CryptographicException Malformed() => new(error);

    public readonly bool IsAt(int tag) => HasData && _rest.Span[0] == tag;

    /// <summary>Reads the next element, and returns its content.</summary>
    public ReadOnlyMemory<byte> ReadAny(out byte tag)
    {
        var span = _rest.Span;
        if (span.Length < 2 || (span[0] & 0x1f) == 0x1f)
        {
            throw Malformed();
        }

        var (start, length) = (2, (long)span[1]);
        if (length >= 0x80)
        {
            start += span[1] & 0x7f;
            if (start is 2 or > 6 || start > span.Length || span[2] == 0 || (start == 3 && span[2] < 0x80))
            {
                throw Malformed();
            }

            length = 0;
            foreach (var digit in span[2..start])
            {
                length = (length << 8) | digit;
            }
        }

        if (length > span.Length - start)
        {
            throw Malformed();
        }

        tag = span[0];
        var content = _rest.Slice(start, (int)length);
        _rest = _rest[(start + content.Length)..];
        return content;
    }

    public ReadOnlyMemory<byte> Read(int tag) => IsAt(tag) ? ReadAny(out _) : throw Malformed();

    /// <summary>Reads the next element, and returns it with its tag and length.</summary>
    public ReadOnlyMemory<byte> ReadWhole()
    {
        var before = _rest;
        ReadAny(out _);
        return before[..^_rest.Length];
    }

    /// <summary>Returns a reader for the content of the next element.</summary>
    public DerReader Enter(int tag = Sequence) => new(Read(tag), error);

    public bool ReadBoolean() => Read(Boolean).Span switch
    {
        [0] => false,
        [0xff] => true,
        _ => throw Malformed(),
    };

    /// <summary>Reads an integer, and returns it in two's complement, most significant byte first.</summary>
    public ReadOnlyMemory<byte> ReadInteger(int tag = Integer)
    {
        var digits = Read(tag);
        return digits.Span is [] or [0, < 0x80, ..] or [0xff, >= 0x80, ..] ? throw Malformed() : digits;
    }

    public long ReadInt64(int tag = Integer)
    {
        var digits = ReadInteger(tag).Span;
        long value = digits.Length <= sizeof(long) ? (sbyte)digits[0] : throw Malformed();
        foreach (var digit in digits[1..])
        {
            value = (value << 8) | digit;
        }

        return value;
    }

    /// <summary>Reads a bit string, and returns its bytes. The unused bits at the end are zero.</summary>
    public ReadOnlyMemory<byte> ReadBits(out int unused)
    {
        var content = Read(BitString);
        var span = content.Span;
        unused = span is [0] or [<= 7, _, ..] ? span[0] : throw Malformed();
        return (span[^1] & ((1 << unused) - 1)) == 0 ? content[1..] : throw Malformed();
    }

    /// <summary>Reads an object identifier, and returns it with dots. Each number has at most 31 bits.</summary>
    public string ReadIdentifier()
    {
        var content = ReadLongIdentifier().Span;
        var text = new StringBuilder();
        var number = 0L;
        foreach (var digit in content)
        {
            number = (number << 7) | (digit & 0x7fL);
            if (number > int.MaxValue)
            {
                throw Malformed();
            }

            if (digit < 0x80)
            {
                // The first number holds two: 40 * first + second.
                var first = text.Length == 0 ? Math.Min(number / 40, 2) : 0;
                (text.Length == 0 ? text.Append(first) : text).Append('.').Append(number - (40 * first));
                number = 0;
            }
        }

        return text.ToString();
    }

    /// <summary>Reads an object identifier whose numbers may have any size, and returns its content.</summary>
    public ReadOnlyMemory<byte> ReadLongIdentifier()
    {
        var content = Read(Identifier);
        var isAtStart = true;
        foreach (var digit in content.Span)
        {
            isAtStart = isAtStart && digit == 0x80 ? throw Malformed() : digit < 0x80;
        }

        return isAtStart && !content.IsEmpty ? content : throw Malformed();
    }

    /// <summary>Reads an AlgorithmIdentifier. The parameters are a whole element, or empty.</summary>
    public (string Algorithm, ReadOnlyMemory<byte> Parameters) ReadAlgorithm()
    {
        var parts = Enter();
        return (parts.ReadIdentifier(), parts.HasData ? parts.ReadWhole() : default);
    }
}
