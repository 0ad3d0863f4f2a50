using System.Globalization;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>
/// Two revisions to compare, written as <c>A..B</c>. Without A, the range begins at the oldest revision that can be
/// read. Without B, it ends at the latest one.
/// </summary>
public readonly record struct RevisionRange(long First, long Last)
{
    private const string Dots = "..";

    /// <exception cref="FormatException">The text is not such a range, or the store lacks these revisions.</exception>
    public static RevisionRange Parse(string text, StoreSummary state)
    {
        var range = Read(text, Oldest(state), state.Revision);
        if (range.First > range.Last)
        {
            throw new FormatException($"revision {range.First} is later than {range.Last}");
        }

        Require(range.First, state, "store");
        Require(range.Last, state, "store");
        return range;
    }

    /// <summary>Reads a revision for each of two stores. A missing one is the latest.</summary>
    /// <exception cref="FormatException">The text is not such a range, or a store lacks its revision.</exception>
    public static RevisionRange Parse(string text, StoreSummary first, StoreSummary second)
    {
        var range = Read(text, first.Revision, second.Revision);
        Require(range.First, first, "first store");
        Require(range.Last, second, "second store");
        return range;
    }

    private static RevisionRange Read(string text, long first, long last)
    {
        var dots = text.IndexOf(Dots, StringComparison.Ordinal);
        return new RevisionRange(
            Number(dots < 0 ? text : text[..dots], first), Number(dots < 0 ? "" : text[(dots + Dots.Length)..], last));

        long Number(string word, long otherwise) =>
            word.Length == 0 ? otherwise
                : long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
                    : throw new FormatException($"'{text}' is not a range of revisions such as 100..200");
    }

    private static void Require(long revision, StoreSummary state, string name)
    {
        if (revision < Oldest(state) || revision > state.Revision)
        {
            throw new FormatException($"the {name} has the revisions {Oldest(state)} to {state.Revision}");
        }
    }

    private static long Oldest(StoreSummary state) => Math.Max(state.CompactRevision, 1);
}
