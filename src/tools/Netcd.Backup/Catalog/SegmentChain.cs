using Netcd.Backup.Format;

namespace Netcd.Backup.Catalog;

/// <summary>Orders the segments of one timeline by their names, and finds those that are missing or overlap.</summary>
internal sealed class SegmentChain
{
    private readonly List<List<ChangesName>> _runs = [];

    /// <param name="segments">The segments, ordered by number.</param>
    /// <param name="problems">Receives what is wrong.</param>
    internal SegmentChain(ChangesName[] segments, List<BackupProblem> problems)
    {
        for (var start = 0; start < segments.Length;)
        {
            var rivals = SameNumber(segments, start);
            start += rivals.Count;
            var chosen = rivals is [var only] && Last is { } before && Follows(only, before) && !Overlaps(only, before)
                ? only
                : Choose(rivals, SameNumber(segments, start), problems);
            if (chosen is not null)
            {
                Add(chosen, problems);
            }
        }
    }

    /// <summary>The series of consecutive segments, oldest first.</summary>
    internal IReadOnlyList<IReadOnlyList<ChangesName>> Runs => _runs;

    /// <summary>The segments that a writer added after it had lost the lock.</summary>
    internal List<ChangesName> Superseded { get; } = [];

    internal ChangesName? Last => _runs.Count == 0 ? null : _runs[^1][^1];

    internal static BackupProblem Missing(
        int timeline, long firstNumber, long lastNumber, long first, long last) => new(
        FileNames.FolderOf(timeline),
        (firstNumber == lastNumber ? $"lacks segment {lastNumber}"
            : firstNumber < lastNumber ? $"lacks segments {firstNumber} to {lastNumber}"
            : "lacks segments")
        + (first <= last ? $", with revisions {first} to {last}" : ", with changes of leases"));

    private static bool Follows(ChangesName segment, ChangesName before) =>
        segment.Number == before.Number + 1 && segment.First == before.Last + 1;

    private static bool Overlaps(ChangesName segment, ChangesName before) =>
        segment.First <= before.Last || segment.Writer < before.Writer;

    private static ArraySegment<ChangesName> SameNumber(ChangesName[] segments, int start)
    {
        var end = start;
        while (end < segments.Length && segments[end].Number == segments[start].Number)
        {
            end++;
        }

        return new ArraySegment<ChangesName>(segments, start, end - start);
    }

    // A later writer continued from what it found. An earlier one may have added a file after that.
    private ChangesName? Choose(
        ArraySegment<ChangesName> rivals, ArraySegment<ChangesName> later, List<BackupProblem> problems)
    {
        var chosen = rivals.Where(segment => Last is null || !Overlaps(segment, Last))
            .OrderByDescending(segment => Last is not null && Follows(segment, Last))
            .ThenByDescending(static segment => segment.Writer)
            .ThenByDescending(segment => later.Any(next => Follows(next, segment)))
            .ThenBy(static segment => segment.ToString(), StringComparer.Ordinal)
            .FirstOrDefault();
        foreach (var other in rivals.Where(segment => segment != chosen))
        {
            problems.Add(new BackupProblem($"{other}", $"overlaps {chosen ?? Last}, and is left out"));
            if (other.Writer < (chosen ?? Last)?.Writer)
            {
                Superseded.Add(other);
            }
        }

        return chosen;
    }

    private void Add(ChangesName segment, List<BackupProblem> problems)
    {
        if (Last is { } before && Follows(segment, before))
        {
            _runs[^1].Add(segment);
            return;
        }

        if (Last is { } last)
        {
            problems.Add(
                Missing(segment.Timeline, last.Number + 1, segment.Number - 1, last.Last + 1, segment.First - 1));
        }

        _runs.Add([segment]);
    }
}
