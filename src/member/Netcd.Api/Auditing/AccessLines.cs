using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Netcd.Api.Clients;
using Netcd.Base;
using Netcd.Grpc.Counting;
using Netcd.State.Machine.KeyValues;

namespace Netcd.Api.Auditing;

/// <summary>
/// Builds lines of the access log, as docs/formats/access-log.md describes them. For one thread at a time.
/// </summary>
internal sealed class AccessLines
{
    // The longest number.
    private const int ValueBytesMax = 32;

    // An escape takes up to six times the bytes, and Base64 only a third more.
    private const int EscapesMax = 64;

    private static readonly SearchValues<byte> Plain = SearchValues.Create(
        [.. Enumerable.Range(' ', 0x7F - ' ').Where(static one => one is not ('"' or '\\')).Select(one => (byte)one)]);

    // The last time as text, and the ticks at which its millisecond began.
    private readonly byte[] _time = "0001-01-01T00:00:00.0000000Z"u8.ToArray();
    private long _millisecond;

    // An ArrayBufferWriter needs three calls for each piece, which adds 3 % to a put. Inlined, a constant needs none.
    private byte[] _bytes = new byte[256];
    private int _length;

    public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, _length);

    public int Count { get; private set; }

    public void Clear() => (_length, Count) = (0, 0);

    public AccessLines Begin(DateTime time, in Author author, ReadOnlySpan<byte> method)
    {
        Put("{\"time\":\""u8);
        PutTime(time);
        Put("\""u8);
        if (author.User is { } user)
        {
            Text("user"u8, user);
        }

        if (author.Connection is { } connection)
        {
            Put(connection.Description ??= Describe(connection));
        }

        return Word("method"u8, method);
    }

    public void End()
    {
        Put("}\n"u8);
        Count++;
    }

    /// <summary>Adds a text that needs no escapes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public AccessLines Word(ReadOnlySpan<byte> name, ReadOnlySpan<byte> word)
    {
        Name(name, "\":\""u8);
        Put(word);
        Put("\""u8);
        return this;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public AccessLines Number(ReadOnlySpan<byte> name, long number)
    {
        Name(name, "\":"u8);
        number.TryFormat(Room(ValueBytesMax), out var length, provider: CultureInfo.InvariantCulture);
        _length += length;
        return this;
    }

    /// <summary>Adds an ID in hexadecimal digits, as etcdctl prints it.</summary>
    public AccessLines Id(ReadOnlySpan<byte> name, ulong id, byte digits)
    {
        Span<byte> text = stackalloc byte[ValueBytesMax];
        Utf8Formatter.TryFormat(id, text, out var length, new StandardFormat('x', digits));
        return Word(name, text[..length]);
    }

    public AccessLines Lease(LeaseId lease) => Id("lease"u8, (ulong)lease.Value, digits: 16);

    /// <summary>Adds a key, and the end of its range if it has one. The lengths are as in <see cref="Text"/>.</summary>
    public AccessLines Range(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end, int keyBytes = 0, int endBytes = 0)
    {
        Text("key"u8, key, keyBytes);
        return end.IsEmpty ? this : Text("rangeEnd"u8, end, endBytes);
    }

    /// <summary>Adds any bytes of a client.</summary>
    /// <param name="name">The field. It ends in Base64 if the bytes are no text.</param>
    /// <param name="bytes">If they are long, they are cut, and a field that ends in Bytes has their length.</param>
    /// <param name="length">Their length, if they are cut already.</param>
    public AccessLines Text(ReadOnlySpan<byte> name, ReadOnlySpan<byte> bytes, int length = 0)
    {
        length = Math.Max(length, bytes.Length);
        bytes = bytes[..Math.Min(bytes.Length, WrittenKeys.KeyBytesMax)];
        if (!bytes.ContainsAnyExcept(Plain))
        {
            Word(name, bytes);
        }
        else if (IsText(bytes))
        {
            Name(name, "\":\""u8);
            Escape(bytes);
            Put("\""u8);
        }
        else
        {
            Word([.. name, .. "Base64"u8], Encoding.ASCII.GetBytes(Convert.ToBase64String(bytes)));
        }

        return length > bytes.Length ? Number([.. name, .. "Bytes"u8], length) : this;
    }

    private static bool IsHidden(Rune rune) => Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control
        or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;

    private static bool IsText(ReadOnlySpan<byte> bytes)
    {
        for (var escapes = 0; bytes.IndexOfAnyExcept(Plain) is >= 0 and var at;)
        {
            if (Rune.DecodeFromUtf8(bytes[at..], out var rune, out var length) != OperationStatus.Done
                || ((rune.IsAscii || IsHidden(rune)) && ++escapes > EscapesMax))
            {
                return false;
            }

            bytes = bytes[(at + length)..];
        }

        return true;
    }

    private static byte[] Describe(ConnectionUsage connection)
    {
        var fields = new AccessLines();
        if (connection.Certificate.Length > 0)
        {
            fields.Text("certificate"u8, Encoding.UTF8.GetBytes(connection.Certificate));
        }

        return [.. fields.Text("address"u8, Encoding.UTF8.GetBytes(ClientTable.AddressOf(connection.Address))).Written];
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Span<byte> Room(int bytes)
    {
        if (_bytes.Length - _length < bytes)
        {
            Array.Resize(ref _bytes, 2 * (_length + bytes));
        }

        return _bytes.AsSpan(_length);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Put(ReadOnlySpan<byte> piece)
    {
        piece.CopyTo(Room(piece.Length));
        _length += piece.Length;
    }

    private void PutTime(DateTime utc)
    {
        if ((ulong)(utc.Ticks - _millisecond) >= TimeSpan.TicksPerMillisecond)
        {
            Utf8Formatter.TryFormat(utc, _time, out _, 'O');
            _millisecond = utc.Ticks - (utc.Ticks % TimeSpan.TicksPerMillisecond);
        }

        // The four digits before the Z.
        Put(_time);
        var ticks = (uint)(utc.Ticks - _millisecond);
        for (var at = _length - 2; at > _length - 6; at--, ticks /= 10)
        {
            _bytes[at] = (byte)('0' + (ticks % 10));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Name(ReadOnlySpan<byte> name, ReadOnlySpan<byte> after)
    {
        Put(",\""u8);
        Put(name);
        Put(after);
    }

    // JSON needs fewer escapes. The others keep a terminal or an editor from showing anything but the line.
    private void Escape(ReadOnlySpan<byte> text)
    {
        while (text.IndexOfAnyExcept(Plain) is >= 0 and var at)
        {
            Rune.DecodeFromUtf8(text[at..], out var rune, out var length);
            Put(text[..at]);
            if (rune.Value is '"' or '\\' or '\n')
            {
                Put([(byte)'\\', (byte)(rune.Value == '\n' ? 'n' : rune.Value)]);
            }
            else if (IsHidden(rune))
            {
                EscapeUnits(rune);
            }
            else
            {
                Put(text.Slice(at, length));
            }

            text = text[(at + length)..];
        }

        Put(text);
    }

    private void EscapeUnits(Rune rune)
    {
        Span<char> units = stackalloc char[2];
        foreach (var unit in units[..rune.EncodeToUtf16(units)])
        {
            Put("\\u"u8);
            Utf8Formatter.TryFormat((int)unit, Room(4), out var length, new StandardFormat('x', 4));
            _length += length;
        }
    }
}
