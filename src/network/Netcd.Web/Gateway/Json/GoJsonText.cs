using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Unicode;
using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.Web.Gateway.Json;

/// <summary>
/// Reads the tokens of a JSON value that <see cref="GoJsonScanner"/> has accepted, like protojson's own decoder
/// (internal/encoding/json). It is stricter about strings, which must be valid UTF-8 without unpaired surrogates.
/// </summary>
[StructLayout(LayoutKind.Auto)]
internal ref struct GoJsonText(ReadOnlySpan<byte> value)
{
    private static readonly SearchValues<byte> EndsOfLiteral = SearchValues.Create(" \t\r\n,:]}"u8);
    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdefABCDEF"u8);

    private readonly ReadOnlySpan<byte> _value = value;
    private int _next;
    private byte[]? _unescaped;

    /// <summary>The position of the current token.</summary>
    public int Start { readonly get; private set; }

    /// <summary>The first byte of the current token, which shows its type; 0 at the end.</summary>
    public byte First { readonly get; private set; }

    /// <summary>The current token as it was written.</summary>
    public readonly ReadOnlySpan<byte> Raw => _value[Start.._next];

    /// <summary>The current string without quotes and escapes. Valid until the next token.</summary>
    public ReadOnlySpan<byte> Text { readonly get; private set; }

    /// <summary>The error in the current token, with Go's text after "proto: "; null for none.</summary>
    public string? Problem { readonly get; private set; }

    /// <summary>Moves to the next token, skipping commas and colons. Returns false if there is an error.</summary>
    public bool TryRead()
    {
        First = Peek();
        Start = _next;
        if (_next == _value.Length)
        {
            return true;
        }

        _next++;
        switch (First)
        {
            case (byte)'{' or (byte)'}' or (byte)'[' or (byte)']':
                return true;
            case (byte)'"':
                return TryReadText();
            default:
                var end = _value[_next..].IndexOfAny(EndsOfLiteral);
                _next = end < 0 ? _value.Length : _next + end;
                return true;
        }
    }

    /// <summary>Returns the first byte of the next token; 0 at the end.</summary>
    public byte Peek()
    {
        while (_next < _value.Length && _value[_next] is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n'
            or (byte)',' or (byte)':')
        {
            _next++;
        }

        return _next == _value.Length ? (byte)0 : _value[_next];
    }

    /// <summary>Skips the next value, whatever it contains.</summary>
    public bool TrySkip()
    {
        var open = 0;
        do
        {
            if (!TryRead())
            {
                return false;
            }

            open += First is (byte)'{' or (byte)'[' ? 1 : First is (byte)'}' or (byte)']' ? -1 : 0;
        }
        while (open > 0);
        return true;
    }

    /// <summary>Formats an error with the line and column of the current token, as Go counts them.</summary>
    public readonly string At(string kind, string problem) => At(kind, Start, problem);

    /// <summary>Returns the rented buffer.</summary>
    public readonly void Release()
    {
        if (_unescaped is not null)
        {
            BodyArrays.Return(_unescaped);
        }
    }

    private readonly string At(string kind, int position, string problem)
    {
        var before = _value[..position];
        var line = before.Count((byte)'\n') + 1;
        var column = CountRunes(before[(before.LastIndexOf((byte)'\n') + 1)..]) + 1;
        return $"{kind}(line {line}:{column}): {problem}";
    }

    // Like Go's utf8.RuneCount, counts each invalid byte as one character.
    private static int CountRunes(ReadOnlySpan<byte> text)
    {
        var count = 0;
        while (!text.IsEmpty)
        {
            var status = Rune.DecodeFromUtf8(text, out _, out var length);
            text = text[(status == OperationStatus.Done ? length : 1)..];
            count++;
        }

        return count;
    }

    private bool TryReadText()
    {
        var rest = _value[_next..];
        var stop = rest.IndexOfAny((byte)'"', (byte)'\\');
        Invariant.Check(stop >= 0);
        if (rest[stop] == '"')
        {
            Text = rest[..stop];
            _next += stop + 1;
            return Utf8.IsValid(Text) || Fail("invalid UTF-8 in string");
        }

        var end = stop;
        while (rest[end] != '"')
        {
            end += rest[end] == '\\' ? 2 : 1;
        }

        return TryUnescape(rest[..end], end + 1);
    }

    private bool TryUnescape(ReadOnlySpan<byte> text, int used)
    {
        if (_unescaped is null || _unescaped.Length < text.Length)
        {
            Release();
            _unescaped = BodyArrays.Take(text.Length);
        }

        var written = 0;
        var rest = text;
        while (!rest.IsEmpty)
        {
            var plain = rest.IndexOf((byte)'\\');
            plain = plain < 0 ? rest.Length : plain;

            // Errors are reported in the order of the text.
            if (!Utf8.IsValid(rest[..plain]))
            {
                return Fail("invalid UTF-8 in string");
            }

            rest[..plain].CopyTo(_unescaped.AsSpan(written));
            written += plain;
            rest = rest[plain..];
            if (rest.IsEmpty)
            {
                break;
            }

            if (!TryEscape(ref rest, Start + 1 + text.Length, ref written))
            {
                return false;
            }
        }

        Text = _unescaped.AsSpan(0, written);
        _next += used;
        return true;
    }

    // The rest of the text extends to the closing quote, whose position is given.
    private bool TryEscape(ref ReadOnlySpan<byte> rest, int end, scoped ref int written)
    {
        Span<byte> output = _unescaped.AsSpan(written);
        if (rest[1] != 'u')
        {
            output[0] = rest[1] switch
            {
                (byte)'b' => (byte)'\b',
                (byte)'f' => (byte)'\f',
                (byte)'n' => (byte)'\n',
                (byte)'r' => (byte)'\r',
                (byte)'t' => (byte)'\t',
                var itself => itself,
            };
            written++;
            rest = rest[2..];
            return true;
        }

        var unit = Hex(rest[2..6]);
        rest = rest[6..];
        Rune rune;
        if (char.IsSurrogate(unit))
        {
            // The decoder searches for the second half in the whole rest, including the closing quote.
            if (_value.Length - (end - rest.Length) < 6)
            {
                Problem = "unexpected EOF";
                return false;
            }

            var pair = _value.Slice(end - rest.Length, 6);
            var isPair = pair[0] == '\\' && pair[1] == 'u' && !pair[2..].ContainsAnyExcept(HexDigits);
            if (!isPair || !Rune.TryCreate(unit, Hex(pair[2..]), out rune))
            {
                return Fail($"invalid escape code {GoText.Quote(pair)} in string");
            }

            rest = rest[6..];
        }
        else
        {
            rune = new Rune(unit);
        }

        written += rune.EncodeToUtf8(output);
        return true;
    }

    private static char Hex(ReadOnlySpan<byte> digits)
    {
        var unit = 0;
        foreach (var digit in digits)
        {
            unit = (unit << 4) | (char.IsAsciiDigit((char)digit) ? digit - '0' : (digit | 0x20) - 'a' + 10);
        }

        return (char)unit;
    }

    private bool Fail(string problem)
    {
        Problem = At("syntax error ", problem);
        return false;
    }
}
