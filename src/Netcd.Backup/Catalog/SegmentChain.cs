using Netcd.Backup.Format;

namespace Netcd.Backup.Catalog;

/// <summary>Orders the segments of one timeline by their names, and finds those that are missing or overlap.</summary>
internal sealed class SegmentChain
{
    private readonly List<List<ChangesName>> _runs = [];

    internal SegmentChain(IEnumerable<ChangesName> segments, List<BackupProblem> problems)
    {
        var byNumber = segments.ToLookup(static segment => segment.Number);
        foreach (var rivals in byNumber.OrderBy(static same => same.Key))
        {
            // A later writer continued from what it found. An earlier one may have added a file after that.
            var chosen = rivals.Where(segment => Last is null || !Overlaps(segment, Last))
                .OrderByDescending(segment => Last is not null && Follows(segment, Last))
                .ThenByDescending(static segment => segment.Writer)
                .ThenByDescending(segment => byNumber[rivals.Key + 1].Any(next => Follows(next, segment)))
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
