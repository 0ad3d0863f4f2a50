using Netcd.Base.TestBuilds;
using Netcd.Store.Indexing;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;

namespace Netcd.Store.Ranges;

/// <summary>
/// Reads ranges. The order of steps makes a read correct during writes and compactions, without a lock: determine the
/// revision, pin a view, search the index, check that the revision is still not compacted, then locate the records.
/// </summary>
/// <remarks>A compaction raises the compact revision before it removes anything.</remarks>
internal static class RangeReader
{
    // Limits of a brief read. Finding and copying a record takes about half a microsecond, and passing a key of the
    // index or a change of the count about 20 ns. The record after the limit shows whether there are more.
    private static int BriefRecordsMax => Knob.Of(100 + 1, least: 2);
    private static long BriefStepsMax => Knob.Of(1024, least: 4);

    /// <summary>Reads at the requested revision, or at the store's current one.</summary>
    public static StoreStatus Read(
        StoreState state, RangeSelectionPool pool, in RangeQuery query, out RangeSelection? selection)
    {
        while (true)
        {
            var status = Read(state, pool, query, state.CurrentRevision, out selection);
            if (status == StoreStatus.Compacted && query.Revision <= 0)
            {
                // The revision taken as current was compacted in the meantime, so there is a newer one now.
                continue;
            }

            return status;
        }
    }

    /// <summary>
    /// Does the same with the caller's current revision. Inside a write transaction, that is the revision that the
    /// transaction will have.
    /// </summary>
    public static StoreStatus Read(
        StoreState state,
        RangeSelectionPool pool,
        in RangeQuery query,
        long currentRevision,
        out RangeSelection? selection)
    {
        selection = null;
        if (query.Revision > currentRevision)
        {
            return StoreStatus.FutureRevision;
        }

        var revision = query.Revision <= 0 ? currentRevision : query.Revision;
        if (revision < state.CompactRevision)
        {
            return StoreStatus.Compacted;
        }

        var view = query.CountOnly ? null : state.Backend.AcquireView();
        var chosen = pool.Rent();
        chosen.Begin(view, currentRevision, query.KeysOnly);
        var completed = false;
        try
        {
            var total = Search(state, query, revision, chosen);
            if (revision < state.CompactRevision)
            {
                return StoreStatus.Compacted;
            }

            if (total is null)
            {
                return StoreStatus.NotBrief;
            }

            Finish(query, chosen, view, total.Value);

            // The records are checked while they are copied. By then a long answer can no longer have an error.
            if (state.Backend.Options.Damage is { Known.Count: > 0 })
            {
                chosen.CheckAll();
            }

            completed = true;
            selection = chosen;
            return StoreStatus.Ok;
        }
        finally
        {
            if (!completed)
            {
                chosen.Release();
            }
        }
    }

    // Fills the selection with revisions, not yet with locations, and returns the number of keys in the range; null
    // if a brief read gives up.
    private static long? Search(StoreState state, in RangeQuery query, long revision, RangeSelection selection)
    {
        var index = state.Index;
        if (query.RangeEnd.IsEmpty)
        {
            if (!index.TryGet(query.Key, revision, out var entry))
            {
                return 0;
            }

            if (!query.CountOnly && query.Admits(entry.CreateRevision, entry.Modified.Main))
            {
                selection.Add(entry);
            }

            return 1;
        }

        var stepsMax = query.IsBrief ? BriefStepsMax : long.MaxValue;
        if (query.CountOnly)
        {
            return index.CountWithin(query.Key, query.RangeEnd, revision, stepsMax);
        }

        if (query is { Limit: 1, SortTarget: RangeSortTarget.Create or RangeSortTarget.Mod }
            && query.SortOrder != RangeSortOrder.None
            && TrySearchExtreme(index, query, revision, stepsMax, selection, out var total))
        {
            return total;
        }

        // Comparing two values takes time in proportion to their length.
        return query.IsBrief && query.SortTarget == RangeSortTarget.Value
            ? null
            : SearchMany(state, query, revision, stepsMax, selection);
    }

    // Each waiter for a lock asks for the oldest key and for the one before its own. Selects that key, and another one
    // if there are more. Returns false if two keys share the extreme.
    private static bool TrySearchExtreme(
        KeyIndex index, in RangeQuery query, long revision, long stepsMax, RangeSelection selection, out long? total)
    {
        var isByCreation = query.SortTarget == RangeSortTarget.Create;
        var sign = query.SortOrder == RangeSortOrder.Descend ? -1 : 1;
        var (keys, admitted, bestRank, isShared) = (0L, 0L, long.MaxValue, false);
        IndexEntry best = default, other = default;
        using var cursor = index.OpenCursor(query.Key, query.RangeEnd, revision, stepsMax);
        for (; cursor.MoveNext(); keys++)
        {
            var entry = cursor.Current;
            if (query.Admits(entry.CreateRevision, entry.Modified.Main))
            {
                var rank = sign * (isByCreation ? entry.CreateRevision : entry.Modified.Main);
                var isBest = admitted++ == 0 || rank < bestRank;
                isShared = !isBest && (isShared || rank == bestRank);
                (best, other, bestRank) = isBest ? (entry, best, rank) : (best, entry, bestRank);
            }
        }

        total = cursor.HasGivenUp ? null : keys;
        if (admitted > 0 && !isShared)
        {
            selection.Add(best);
        }

        if (admitted > 1 && !isShared)
        {
            selection.Add(other);
        }

        return !isShared;
    }

    private static long? SearchMany(
        StoreState state, in RangeQuery query, long revision, long stepsMax, RangeSelection selection)
    {
        // One key more than the limit shows whether there are more. An order or a filter needs all keys first. A target
        // without an order does not (upstream: txn/range.go), so only the first limit + 1 keys are sorted.
        var cut = query.SortOrder == RangeSortOrder.None && !query.HasFilters;
        var wanted = cut && query.Limit is > 0 and < int.MaxValue ? query.Limit + 1 : long.MaxValue;
        var recordsMax = query.IsBrief ? BriefRecordsMax : int.MaxValue;
        var total = 0L;

        // Inside a write transaction, the count of its own revision may still change.
        var pageKeys = wanted < long.MaxValue && revision <= state.CurrentRevision ? query.Limit : 0;
        byte[]? lastKey = null;
        using (var cursor = state.Index.OpenCursor(query.Key, query.RangeEnd, revision, stepsMax))
        {
            while (cursor.MoveNext())
            {
                total++;
                ref readonly var entry = ref cursor.Current;
                if (query.Admits(entry.CreateRevision, entry.Modified.Main))
                {
                    selection.Add(entry);
                }

                if (total == pageKeys && PageCounts.Wants(query, cursor.Key))
                {
                    lastKey = cursor.Key.ToArray();
                }

                if (total == wanted || selection.KvCount > recordsMax)
                {
                    break;
                }
            }

            if (cursor.HasGivenUp || selection.KvCount > recordsMax)
            {
                return null;
            }
        }

        if (total < wanted)
        {
            return total;
        }

        var count = state.PageCounts.Take(query, revision)
            ?? state.Index.CountWithin(query.Key, query.RangeEnd, revision, stepsMax);
        if (count is { } known && lastKey is not null)
        {
            state.PageCounts.Add(revision, lastKey, query.RangeEnd, known - pageKeys);
        }

        return count;
    }

    private static void Finish(in RangeQuery query, RangeSelection selection, BackendView? view, long total)
    {
        var more = false;
        if (view is not null)
        {
            more = query.Limit > 0 && selection.KvCount > query.Limit;
            selection.LocateAll(view, keepsAll: !more);
            RangeSorter.Sort(selection, query.SortOrder, query.SortTarget);
            if (more)
            {
                selection.Truncate((int)query.Limit);
            }
        }

        selection.End(total, more);
    }
}
