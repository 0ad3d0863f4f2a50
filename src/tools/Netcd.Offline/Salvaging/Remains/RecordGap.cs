using Netcd.Base;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>A place in bucket <c>key</c> where records may be missing, between two that are there.</summary>
/// <param name="After">The record before it.</param>
/// <param name="Before">The record behind it; <see cref="End"/> if there is none.</param>
internal readonly record struct RecordGap(Revision After, Revision Before)
{
    /// <summary>Before all records. An empty store is at revision 1.</summary>
    internal static readonly Revision Start = new(1, int.MaxValue);

    internal static readonly Revision End = new(long.MaxValue, 0);

    /// <summary>Whether a revision lies in one of some gaps, which are in ascending order.</summary>
    internal static bool AnyHas(IReadOnlyList<RecordGap> gaps, Revision revision)
    {
        var (low, high) = (0, gaps.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = gaps[middle].Before <= revision ? (middle + 1, high) : (low, middle);
        }

        return low < gaps.Count && gaps[low].After < revision;
    }

    /// <summary>The main revisions, in words.</summary>
    internal (string First, string Last) Shown()
    {
        var last = Before.Sub > 0 ? Before.Main : Before.Main - 1;
        return ($"{Math.Min(After.Main + 1, last)}", Before == End ? "the last" : $"{last}");
    }
}
