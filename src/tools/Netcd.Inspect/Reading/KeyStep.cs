using System.Numerics;

namespace Netcd.Inspect.Reading;

/// <summary>A distance between keys, if we read a key as a binary fraction.</summary>
/// <remarks>
/// For each request, a server counts all keys up to the request's end, and Go's servers block writes during that. So
/// readers of large spans end a request one step after its start. A wrong step only costs time.
/// </remarks>
/// <param name="Bit">The step is a single bit, this far from the start of a key. Below 0, it passes all keys.</param>
public readonly record struct KeyStep(int Bit)
{
    /// <summary>Returns the smallest step that exceeds the difference in the first byte that differs.</summary>
    public static KeyStep Between(ReadOnlySpan<byte> first, ReadOnlySpan<byte> last)
    {
        var at = first.CommonPrefixLength(last);
        return new((8 * at) + (at == first.Length ? 0 : 6 - BitOperations.Log2((uint)(last[at] - first[at]))));
    }

    /// <summary>Returns the part of a span that lies within one step of its start.</summary>
    public KeySpan Limit(KeySpan span)
    {
        if (Bit < 0)
        {
            return span;
        }

        var end = new byte[(Bit / 8) + 1];
        span.Start.Span[..Math.Min(span.Start.Length, end.Length)].CopyTo(end);
        for (var (at, carry) = (end.Length - 1, 0x80 >> (Bit % 8)); at >= 0; at--, carry = 1)
        {
            if (end[at] + carry <= byte.MaxValue)
            {
                end[at] += (byte)carry;
                return span.Contains(end.AsSpan(0, at + 1)) ? span with { End = end.AsMemory(0, at + 1) } : span;
            }
        }

        return span;
    }
}
