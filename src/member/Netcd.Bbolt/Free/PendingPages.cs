using System.Runtime.InteropServices;
using Netcd.Base;

namespace Netcd.Bbolt.Free;

/// <summary>
/// Pages freed by committed transactions that an open reader may still see. A page allocated by transaction A and freed
/// by transaction F belongs to the states A to F - 1, so it is free once no reader pins one of those.
/// Not thread safe: the write transaction owns it.
/// </summary>
internal sealed class PendingPages
{
    private readonly List<Batch> _batches = [];

    // The transaction that allocated a page, for pages younger than the oldest reader. All others count as allocated by
    // transaction 0.
    private readonly Dictionary<int, ulong> _allocatedBy = [];
    private readonly Queue<(ulong TxId, int[] Starts)> _allocations = [];

    /// <summary>Number of pending pages.</summary>
    public long Count { get; private set; }

    /// <summary>Records what a committed transaction allocated and freed.</summary>
    public void AddCommitted(ulong txId, List<PageSpan> allocated, List<PageSpan> freed)
    {
        var batch = new Batch(txId);
        batch.Entries.Capacity = freed.Count;
        foreach (var span in freed)
        {
            _allocatedBy.Remove(span.Start, out var allocatedBy);
            batch.Entries.Add(new Entry(span, allocatedBy));
            Count += span.Count;
        }

        if (batch.Entries.Count > 0)
        {
            _batches.Add(batch);
        }

        var starts = new int[allocated.Count];
        for (var i = 0; i < starts.Length; i++)
        {
            starts[i] = allocated[i].Start;
            _allocatedBy[allocated[i].Start] = txId;
        }

        _allocations.Enqueue((txId, starts));
    }

    /// <summary>Moves the pages that no reader can see to <paramref name="free"/>.</summary>
    /// <param name="free">Receives the pages.</param>
    /// <param name="readers">Pinned transaction numbers, ascending.</param>
    /// <param name="readersVersion">
    /// Changes when a reader ends. As long as it stays the same, no more pages can be released.
    /// </param>
    /// <param name="file">The file's name, for the error if a page is freed twice.</param>
    public void Release(FreePages free, ReadOnlySpan<ulong> readers, long readersVersion, string file)
    {
        var oldest = readers.IsEmpty ? ulong.MaxValue : readers[0];
        ForgetAllocationsUpTo(oldest);
        foreach (var batch in _batches)
        {
            if (batch.TxId <= oldest || batch.SeenVersion != readersVersion)
            {
                ReleaseFrom(batch, free, readers, file);
                batch.SeenVersion = readersVersion;
            }
        }

        _batches.RemoveAll(static batch => batch.Entries.Count == 0);
    }

    /// <summary>Counts the pending pages that the reader of one state can see.</summary>
    public long CountSeenBy(ulong reader)
    {
        var count = 0L;
        foreach (var batch in _batches)
        {
            foreach (var entry in batch.Entries)
            {
                count += IsSeen(entry.AllocatedBy, batch.TxId, [reader]) ? entry.Span.Count : 0;
            }
        }

        return count;
    }

    /// <summary>Adds every pending page to a set; false if one was in it already.</summary>
    public bool TryAddTo(PageSet pages)
    {
        var fresh = true;
        foreach (var batch in _batches)
        {
            foreach (var entry in batch.Entries)
            {
                for (var i = 0; i < entry.Span.Count; i++)
                {
                    fresh &= pages.Add(entry.Span.Start + i);
                }
            }
        }

        return fresh;
    }

    private void ForgetAllocationsUpTo(ulong oldestReader)
    {
        while (_allocations.TryPeek(out var allocation) && allocation.TxId <= oldestReader)
        {
            _allocations.Dequeue();
            foreach (var start in allocation.Starts)
            {
                // The page may have been freed and allocated again since.
                if (_allocatedBy.TryGetValue(start, out var txId) && txId == allocation.TxId)
                {
                    _allocatedBy.Remove(start);
                }
            }
        }
    }

    private void ReleaseFrom(Batch batch, FreePages free, ReadOnlySpan<ulong> readers, string file)
    {
        var kept = 0;

        // Neighbours are freed together, because a compaction releases tens of thousands of them.
        PageSpan run = default;
        var entries = CollectionsMarshal.AsSpan(batch.Entries);
        foreach (var entry in entries)
        {
            if (IsSeen(entry.AllocatedBy, batch.TxId, readers))
            {
                entries[kept++] = entry;
                continue;
            }

            Count -= entry.Span.Count;
            if (entry.Span.Start == run.Start + run.Count)
            {
                run = new PageSpan(run.Start, run.Count + entry.Span.Count);
                continue;
            }

            Free(run, free, file);
            run = entry.Span;
        }

        Free(run, free, file);
        batch.Entries.RemoveRange(kept, batch.Entries.Count - kept);
    }

    private static void Free(PageSpan run, FreePages free, string file)
    {
        if (run.Count > 0 && !free.TryFree(run.Start, run.Count))
        {
            var page = Enumerable.Range(run.Start, run.Count).First(free.Contains);
            throw new CorruptionException(
                $"{file}: page {page}", "already freed: the page had more than one reference");
        }
    }

    // Whether a reader pins one of the states allocatedBy to freedBy - 1.
    private static bool IsSeen(ulong allocatedBy, ulong freedBy, ReadOnlySpan<ulong> readers)
    {
        var index = readers.BinarySearch(allocatedBy);
        index = index < 0 ? ~index : index;
        return index < readers.Length && readers[index] < freedBy;
    }

    private readonly record struct Entry(PageSpan Span, ulong AllocatedBy);

    private sealed class Batch(ulong txId)
    {
        public ulong TxId { get; } = txId;

        public List<Entry> Entries { get; } = [];

        public long SeenVersion { get; set; } = -1;
    }
}
