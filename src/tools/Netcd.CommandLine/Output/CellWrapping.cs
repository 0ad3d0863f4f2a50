namespace Netcd.CommandLine.Output;

/// <summary>Breaks a long cell into lines at the same blanks as the tables of etcdctl 3.6.</summary>
internal static class CellWrapping
{
    /// <summary>The width of a wrapped cell, unless one of its words is wider.</summary>
    internal const int Width = 30;

    private const long OverflowCost = 100_000;

    /// <summary>Returns the lines for which the sum of the squared gaps at their ends is smallest.</summary>
    internal static List<string> Lines(string cell)
    {
        var words = cell.Split(' ', '\n');
        var widths = Array.ConvertAll(words, TextWidth.Of);
        var limit = Math.Max(Math.Min(Width, cell.Split('\n').Max(TextWidth.Of)), widths.Max());

        // For each word: the cost of the text from there on, and the first word of the next line.
        var costs = new long[words.Length];
        var breaks = new int[words.Length];
        var rest = -1;
        for (var first = words.Length - 1; first >= 0; first--)
        {
            rest += widths[first] + 1;
            (costs[first], breaks[first]) = (rest <= limit ? 0 : long.MaxValue, words.Length);
            for (var (next, width) = (first + 1, -1L); rest > limit && next < words.Length; next++)
            {
                width += widths[next - 1] + 1;
                var cost = ((limit - width) * (limit - width)) + costs[next] + (width > limit ? OverflowCost : 0);
                if (cost < costs[first])
                {
                    (costs[first], breaks[first]) = (cost, next);
                }
            }
        }

        var lines = new List<string>();
        for (var first = 0; first < words.Length; first = breaks[first])
        {
            lines.Add(string.Join(' ', words[first..breaks[first]]));
        }

        return lines;
    }
}
