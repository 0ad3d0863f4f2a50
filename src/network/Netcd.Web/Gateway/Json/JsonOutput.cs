using System.Buffers;
using System.Buffers.Text;
using System.Text;
using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.Web.Gateway.Json;

/// <summary>Writes JSON tokens to a buffer.</summary>
internal sealed class JsonOutput(IBufferWriter<byte> output)
{
    private const int NumberBytesMax = 24;

    private static readonly SearchValues<byte> Escaped = SearchValues.Create(
        [.. Enumerable.Range(0, 0x20).Select(value => (byte)value), (byte)'"', (byte)'\\']);

    private static readonly SearchValues<byte> EscapedForHtml = SearchValues.Create(
        [.. Enumerable.Range(0, 0x20).Select(value => (byte)value), (byte)'"', (byte)'\\', (byte)'<', (byte)'>',
            (byte)'&', 0xE2]);

    /// <summary>Number of bytes written so far.</summary>
    public long Written { get; private set; }

    public void Raw(ReadOnlySpan<byte> bytes)
    {
        output.Write(bytes);
        Written += bytes.Length;
    }

    public Span<byte> Reserve(int length) => output.GetSpan(length);

    public void Advance(int count)
    {
        output.Advance(count);
        Written += count;
    }

    public void Number(long value)
    {
        Invariant.Check(Utf8Formatter.TryFormat(value, Reserve(NumberBytesMax), out var written));
        Advance(written);
    }

    public void Quoted(long value)
    {
        var span = Reserve(NumberBytesMax);
        span[0] = (byte)'"';
        Invariant.Check(Utf8Formatter.TryFormat(value, span[1..], out var written));
        span[written + 1] = (byte)'"';
        Advance(written + 2);
    }

    public void Quoted(ulong value)
    {
        var span = Reserve(NumberBytesMax);
        span[0] = (byte)'"';
        Invariant.Check(Utf8Formatter.TryFormat(value, span[1..], out var written));
        span[written + 1] = (byte)'"';
        Advance(written + 2);
    }

    /// <summary>Writes UTF-8 text without quotes, with escapes where JSON needs them.</summary>
    public void Text(ReadOnlySpan<byte> text, bool escapesHtml)
    {
        var escaped = escapesHtml ? EscapedForHtml : Escaped;
        while (!text.IsEmpty)
        {
            var plain = text.IndexOfAny(escaped);
            plain = plain < 0 ? text.Length : plain;
            Raw(text[..plain]);
            text = text[plain..];
            if (!text.IsEmpty)
            {
                text = text[Escape(text)..];
            }
        }
    }

    // Returns the number of bytes that it has handled.
    private int Escape(ReadOnlySpan<byte> text)
    {
        Rune.DecodeFromUtf8(text, out var rune, out var length);
        if (GoJson.EscapeOf(rune.Value) is { } escape)
        {
            Advance(Encoding.ASCII.GetBytes(escape, Reserve(escape.Length)));
            return length;
        }

        // Other characters begin with the same byte as U+2028.
        Raw(text[..1]);
        return 1;
    }
}
