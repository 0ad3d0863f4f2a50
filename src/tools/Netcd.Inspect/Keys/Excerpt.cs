using System.Text;
using Netcd.Base;

namespace Netcd.Inspect.Keys;

/// <summary>A match with a little of its context, as one short line of visible text.</summary>
/// <param name="Before">The text before the match. It starts with an ellipsis if there is more.</param>
/// <param name="Match">The match, or its start if it is long.</param>
/// <param name="After">The text after that. It ends with an ellipsis if there is more.</param>
public sealed record Excerpt(string Before, string Match, string After)
{
    private const int BeforeBytesMax = 30;
    private const int MatchBytesMax = 60;
    private const int AfterBytesMax = 40;

    internal static Excerpt Of(string text, int start, int length) => Of(
        Encoding.UTF8.GetBytes(text), Encoding.UTF8.GetByteCount(text.AsSpan(0, start)),
        Encoding.UTF8.GetByteCount(text.AsSpan(start, length)));

    internal static Excerpt Of(ReadOnlySpan<byte> bytes, int start, int length)
    {
        var first = Boundary(bytes, start - BeforeBytesMax);
        var end = length > MatchBytesMax ? Boundary(bytes, start + MatchBytesMax) : start + length;
        var last = Math.Max(end, Boundary(bytes, end + AfterBytesMax));
        return new(
            (first > 0 ? "…" : "") + Line(bytes[first..start]), Line(bytes[start..end]),
            Line(bytes[end..last]) + (last < bytes.Length ? "…" : ""));
    }

    // Steps back to the start of a UTF-8 character, which has at most three continuation bytes.
    private static int Boundary(ReadOnlySpan<byte> bytes, int at)
    {
        at = Math.Clamp(at, 0, bytes.Length);
        for (var steps = 0; steps < 3 && at > 0 && at < bytes.Length && (bytes[at] & 0xc0) == 0x80; steps++)
        {
            at--;
        }

        return at;
    }

    private static string Line(ReadOnlySpan<byte> bytes)
    {
        var line = bytes.ToArray();
        foreach (var space in "\t\r\n"u8)
        {
            line.AsSpan().Replace(space, (byte)' ');
        }

        return VisibleText.Of(line);
    }
}
