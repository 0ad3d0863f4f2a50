using Netcd.Base;

namespace Netcd.Inspect.Values;

/// <summary>Lists the lines in which two texts differ.</summary>
internal static class LineDifference
{
    // The number of comparisons is the product of both line counts. Longer texts are shown as removed and added.
    private const int ComparisonsMax = 4_000_000;

    public static List<string> Lines(string before, string after)
    {
        List<string> lines =
        [
            .. Pairs(before, after).Where(static pair => pair.Before != pair.After).Select(static pair =>
                pair.Before is { } removed ? "- " + VisibleText.Of(removed) : "+ " + VisibleText.Of(pair.After ?? "")),
        ];
        if (before.Length > 0 && after.Length > 0 && before.EndsWith('\n') != after.EndsWith('\n'))
        {
            lines.Add(after.EndsWith('\n') ? "+ (newline at the end)" : "- (newline at the end)");
        }

        return lines;
    }

    /// <summary>Returns all lines. Each is on both sides, or was removed, or was added.</summary>
    public static List<LinePair> Pairs(string before, string after)
    {
        var old = Split(before);
        var present = Split(after);
        var start = 0;
        while (start < old.Length && start < present.Length && old[start] == present[start])
        {
            start++;
        }

        var end = 0;
        while (end < old.Length - start && end < present.Length - start && old[^(end + 1)] == present[^(end + 1)])
        {
            end++;
        }

        return
        [
            .. old[..start].Select(static line => new LinePair(line, line)),
            .. Compare(old[start..^end], present[start..^end]),
            .. old[^end..].Select(static line => new LinePair(line, line)),
        ];
    }

    // An empty text has no lines, and a newline at the end does not start another line.
    private static string[] Split(string text) =>
        text.Length == 0 ? [] : (text.EndsWith('\n') ? text[..^1] : text).Split('\n');

    private static List<LinePair> Compare(string[] old, string[] present)
    {
        var lines = new List<LinePair>();
        var common = (long)old.Length * present.Length <= ComparisonsMax ? CommonLines(old, present) : null;
        var (removed, added) = (0, 0);
        while (removed < old.Length || added < present.Length)
        {
            if (removed < old.Length && added < present.Length && common is not null && old[removed] == present[added])
            {
                lines.Add(new LinePair(old[removed++], present[added++]));
            }
            else if (removed < old.Length
                && (common is null || added == present.Length
                    || common[removed + 1, added] >= common[removed, added + 1]))
            {
                lines.Add(new LinePair(old[removed++], After: null));
            }
            else
            {
                lines.Add(new LinePair(Before: null, present[added++]));
            }
        }

        return lines;
    }

    // Returns for each pair of lines the length of the longest common subsequence of the texts from there on.
    private static int[,] CommonLines(string[] old, string[] present)
    {
        var common = new int[old.Length + 1, present.Length + 1];
        for (var row = old.Length - 1; row >= 0; row--)
        {
            for (var column = present.Length - 1; column >= 0; column--)
            {
                common[row, column] = old[row] == present[column]
                    ? common[row + 1, column + 1] + 1
                    : Math.Max(common[row + 1, column], common[row, column + 1]);
            }
        }

        return common;
    }
}

/// <summary>A line of two texts that stand side by side. The side that lacks the line is null.</summary>
public sealed record LinePair(string? Before, string? After)
{
    /// <summary>Returns all lines of both texts, with equal lines beside each other.</summary>
    public static List<LinePair> Align(string before, string after) => LineDifference.Pairs(before, after);
}
