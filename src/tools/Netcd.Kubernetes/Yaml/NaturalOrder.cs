using System.Buffers;
using System.Text;
using System.Text.Json.Nodes;

namespace Netcd.Kubernetes.Yaml;

/// <summary>
/// The order of keys in kubectl's YAML: numbers in texts are compared by value, so <c>a2</c> is before <c>a10</c>, and
/// letters are after other characters.
/// </summary>
internal static class NaturalOrder
{
    private static readonly SearchValues<char> Letters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>
    /// Sorts the members of an object by merging, because the order has cycles: <c>a10</c> is before <c>a1b</c>, that
    /// before <c>a01</c>, and that before <c>a10</c>. The library's sort can throw an exception for such an order.
    /// </summary>
    public static KeyValuePair<string, JsonNode?>[] Sort(JsonObject members)
    {
        var sorted = members.ToArray();
        var other = new KeyValuePair<string, JsonNode?>[sorted.Length];
        for (var width = 1; width < sorted.Length; width *= 2)
        {
            for (var start = 0; start < sorted.Length; start += 2 * width)
            {
                var middle = Math.Min(start + width, sorted.Length);
                Merge(sorted, start, middle, Math.Min(middle + width, sorted.Length), other);
            }

            (sorted, other) = (other, sorted);
        }

        return sorted;
    }

    private static void Merge(
        KeyValuePair<string, JsonNode?>[] from, int left, int middle, int end, KeyValuePair<string, JsonNode?>[] to)
    {
        var right = middle;
        for (var index = left; index < end; index++)
        {
            var isLeft = left < middle && (right == end || Compare(from[left].Key, from[right].Key) <= 0);
            to[index] = from[isLeft ? left++ : right++];
        }
    }

    private static int Compare(string x, string y)
    {
        if (!x.AsSpan().ContainsAnyExcept(Letters) && !y.AsSpan().ContainsAnyExcept(Letters))
        {
            return string.CompareOrdinal(x, y);
        }

        Rune[] left = [.. x.EnumerateRunes()];
        Rune[] right = [.. y.EnumerateRunes()];
        var shorter = Math.Min(left.Length, right.Length);
        for (var index = 0; index < shorter; index++)
        {
            if (left[index] != right[index])
            {
                return CompareFrom(left, right, index);
            }
        }

        return left.Length.CompareTo(right.Length);
    }

    private static int CompareFrom(Rune[] left, Rune[] right, int index)
    {
        var isLetter = (Left: Rune.IsLetter(left[index]), Right: Rune.IsLetter(right[index]));
        if (isLetter.Left || isLetter.Right)
        {
            return isLetter is (true, true) ? left[index].CompareTo(right[index]) : isLetter.Right ? -1 : 1;
        }

        // After another digit a zero is part of a number, as in 10 and 19. At its beginning it has no value.
        var first = 0L;
        if (left[index].Value == '0' || right[index].Value == '0')
        {
            for (var before = index - 1; before >= 0 && Rune.IsDigit(left[before]); before--)
            {
                if (left[before].Value != '0')
                {
                    first = 1;
                    break;
                }
            }
        }

        var leftNumber = Number(left, index, first, out var leftEnd);
        var rightNumber = Number(right, index, first, out var rightEnd);
        return leftNumber != rightNumber ? leftNumber.CompareTo(rightNumber)
            : leftEnd != rightEnd ? leftEnd.CompareTo(rightEnd)
            : left[index].CompareTo(right[index]);
    }

    // Overflow is harmless: it only changes the order of absurdly long numbers.
    private static long Number(Rune[] text, int index, long first, out int end)
    {
        var number = first;
        for (end = index; end < text.Length && Rune.IsDigit(text[end]); end++)
        {
            number = unchecked((number * 10) + (text[end].Value - '0'));
        }

        return number;
    }
}
