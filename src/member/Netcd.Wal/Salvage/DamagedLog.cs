using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Wal.Records;

namespace Netcd.Wal.Salvage;

/// <summary>
/// The entries that <see cref="LogSalvage"/> has found. It keeps only their places, so a log of any size fits.
/// </summary>
/// <param name="Runs">In ascending order, without overlaps.</param>
/// <param name="Last">The highest entry that is known to have existed.</param>
internal sealed record DamagedLog(IReadOnlyList<EntryRun> Runs, LogIndex Last)
{
    /// <summary>Empty if no segment has it.</summary>
    internal ReadOnlyMemory<byte> Metadata { get; init; }

    internal IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>Whether it begins with an empty store. A restored log has entry 1 too, but does not.</summary>
    internal bool BeginsEmpty { get; init; }

    /// <summary>Whether damage after the last readable entry has destroyed what may have been entries.</summary>
    internal bool IsEndLost { get; init; }

    /// <summary>A sign that the log may have been longer, which a crash explains too; null if there is none.</summary>
    internal string? OddEnd { get; init; }

    /// <summary>
    /// Whether its last record ends with a block of the disk. One in 512 sound logs does, and so does each one whose
    /// later blocks have turned to zeros without leaving a part of a record.
    /// </summary>
    internal bool EndsWithBlock { get; init; }

    internal LogIndex LastReadable => Runs.Count == 0 ? LogIndex.Zero : Runs[^1].Last;

    internal Term? TermAt(LogIndex index) =>
        Runs.Where(run => run.First <= index && index <= run.Last).Select(static run => (Term?)run.Term)
            .FirstOrDefault();

    /// <summary>Returns the entries after one and up to another that cannot be read.</summary>
    internal List<(LogIndex First, LogIndex Last)> Holes(LogIndex after, LogIndex last)
    {
        List<(LogIndex, LogIndex)> holes = [];
        foreach (var run in Runs.Where(run => run.First <= last))
        {
            if (run.First.Previous > after)
            {
                holes.Add((after.Next, run.First.Previous));
            }

            after = LogIndex.Max(after, run.Last);
        }

        return after < last ? [.. holes, (after.Next, last)] : holes;
    }

    internal IEnumerable<EntryRun> RunsOf(LogIndex after, LogIndex last) =>
        Runs.Where(run => run.Last > after && run.First <= last);

    /// <summary>Reads the entries after one and up to another. An entry's data is valid until the next one.</summary>
    /// <exception cref="CorruptionException">The disk has returned other bytes than before.</exception>
    internal IEnumerable<Entry> Read(LogIndex after, LogIndex last)
    {
        foreach (var run in RunsOf(after, last))
        {
            var reader = new SegmentReader(run.File, isLast: false, run.Crc, run.Offset);
            for (var next = LogIndex.Max(run.First, after.Next); next <= LogIndex.Min(run.Last, last);)
            {
                if (reader.Next() != RecordStep.Record)
                {
                    reader.ThrowCorrupt("the file has changed while it was read");
                }

                if (reader.Type == RecordType.Entry && reader.BorrowEntry() is var entry && entry.Index == next)
                {
                    next = next.Next;
                    yield return entry;
                }
            }
        }
    }
}
