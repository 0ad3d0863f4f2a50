namespace Netcd.Inspect.Values;

/// <summary>A line of two texts that stand side by side. The side that lacks the line is null.</summary>
public sealed record LinePair(string? Before, string? After)
{
    /// <summary>Returns all lines of both texts, with equal lines beside each other.</summary>
    public static List<LinePair> Align(string before, string after) => LineDifference.Pairs(before, after);
}
