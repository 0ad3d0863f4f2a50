using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Netcd.Api.Clients;
using Netcd.Grpc.Counting;
using Netcd.Server.Observing;

namespace Netcd.Api.Auditing;

/// <summary>
/// Builds lines of the access log, as docs/formats/access-log.md describes them. For one thread at a time.
/// </summary>
internal sealed class AccessLines
{
    // The longest number or time.
    private const int ValueBytesMax = 32;

    // An escape takes up to six times the bytes, and Base64 only a third more.
    private const int EscapesMax = 64;

    private static readonly SearchValues<byte> Plain = SearchValues.Create(
        [.. Enumerable.Range(' ', 0x7F - ' ').Where(static one => one is not ('"' or '\\')).Select(one => (byte)one)]);

    private readonly ArrayBufferWriter<byte> _bytes = new();

    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    public int Count { get; private set; }

    public void Clear()
    {
        _bytes.ResetWrittenCount();
        Count = 0;
    }

    public AccessLines Begin(DateTime time, in Author author, ReadOnlySpan<byte> method)
    {
        _bytes.Write("{\"time\":\""u8);
        Utf8Formatter.TryFormat(time, _bytes.GetSpan(ValueBytesMax), out var length, 'O');
        _bytes.Advance(length);
        _bytes.Write("\""u8);
        if (author.User is { } user)
        {
            Text("user"u8, user);
        }

        if (author.Connection is { } connection)
        {
            _bytes.Write(connection.Description ??= Describe(connection));
        }

        return Word("method"u8, method);
    }

    public void End()
    {
        _bytes.Write("}\n"u8);
        Count++;
    }

    /// <summary>Adds a text that needs no escapes.</summary>
    public AccessLines Word(ReadOnlySpan<byte> name, ReadOnlySpan<byte> word)
    {
        Name(name, "\":\""u8);
        _bytes.Write(word);
        _bytes.Write("\""u8);
        return this;
    }

    public AccessLines Number(ReadOnlySpan<byte> name, long number)
    {
        Name(name, "\":"u8);
        Utf8Formatter.TryFormat(number, _bytes.GetSpan(ValueBytesMax), out var length);
        _bytes.Advance(length);
        return this;
    }

    /// <summary>Adds an ID in hexadecimal digits, as etcdctl prints it.</summary>
    public AccessLines Id(ReadOnlySpan<byte> name, ulong id, byte digits)
    {
        Span<byte> text = stackalloc byte[ValueBytesMax];
        Utf8Formatter.TryFormat(id, text, out var length, new StandardFormat('x', digits));
        return Word(name, text[..length]);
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
            _bytes.Write("\""u8);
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

    private void Name(ReadOnlySpan<byte> name, ReadOnlySpan<byte> after)
    {
        _bytes.Write(",\""u8);
        _bytes.Write(name);
        _bytes.Write(after);
    }

    // JSON needs fewer escapes. The others keep a terminal or an editor from showing anything but the line.
    private void Escape(ReadOnlySpan<byte> text)
    {
        while (text.IndexOfAnyExcept(Plain) is >= 0 and var at)
        {
            Rune.DecodeFromUtf8(text[at..], out var rune, out var length);
            _bytes.Write(text[..at]);
            if (rune.Value is '"' or '\\' or '\n')
            {
                _bytes.Write([(byte)'\\', (byte)(rune.Value == '\n' ? 'n' : rune.Value)]);
            }
            else if (IsHidden(rune))
            {
                EscapeUnits(rune);
            }
            else
            {
                _bytes.Write(text.Slice(at, length));
            }

            text = text[(at + length)..];
        }

        _bytes.Write(text);
    }

    private void EscapeUnits(Rune rune)
    {
        Span<char> units = stackalloc char[2];
        foreach (var unit in units[..rune.EncodeToUtf16(units)])
        {
            _bytes.Write("\\u"u8);
            Utf8Formatter.TryFormat((int)unit, _bytes.GetSpan(4), out var length, new StandardFormat('x', 4));
            _bytes.Advance(length);
        }
    }
}
