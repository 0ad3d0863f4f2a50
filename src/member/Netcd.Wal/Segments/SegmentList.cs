using Netcd.Base;
using Netcd.Disk;

namespace Netcd.Wal.Segments;

/// <summary>Finds the segments in a directory, and those needed to read from a snapshot on.</summary>
internal static class SegmentList
{
    /// <summary>Returns all segments in the order of their sequence numbers; other files are ignored.</summary>
    internal static List<SegmentName> All(IDisk disk, string directory)
    {
        var segments = new List<SegmentName>();
        foreach (var name in disk.List(directory))
        {
            if (SegmentName.TryParse(name, out var segment))
            {
                segments.Add(segment);
            }
        }

        return segments;
    }

    /// <summary>Like <see cref="From"/>, but does not fail if segments are missing.</summary>
    internal static List<SegmentName> Since(IDisk disk, string directory, LogIndex start)
    {
        var segments = All(disk, directory);
        segments.RemoveRange(0, Math.Max(0, segments.FindLastIndex(segment => segment.FirstIndex <= start)));
        return segments;
    }

    /// <summary>Returns the segments from the last one that may contain the entry after a start.</summary>
    /// <exception cref="CorruptionException">No segment reaches back that far, or one in between is
    /// missing.</exception>
    internal static List<SegmentName> From(IDisk disk, string directory, LogIndex start)
    {
        var segments = All(disk, directory);
        var first = segments.FindLastIndex(segment => segment.FirstIndex <= start);
        if (first < 0)
        {
            throw new CorruptionException(
                directory, $"wal: file not found which matches the snapshot index '{start}'");
        }

        segments.RemoveRange(0, first);
        for (var i = 1; i < segments.Count; i++)
        {
            if (segments[i].Sequence != segments[i - 1].Sequence + 1)
            {
                throw new CorruptionException(
                    directory,
                    "wal: file sequence numbers do not increase continuously: "
                    + $"{segments[i]} follows {segments[i - 1]}");
            }
        }

        return segments;
    }
}
