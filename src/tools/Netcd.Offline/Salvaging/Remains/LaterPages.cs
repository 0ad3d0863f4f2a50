using Netcd.Base;
using Netcd.State.Machine.Requests;
using Netcd.Store.Schema;
using Netcd.Wal.Salvage;

namespace Netcd.Offline.Salvaging.Remains;

/// <summary>What the pages of a database without its last commit tell about writes that the log lacks.</summary>
/// <param name="AreSure">Whether there were such writes.</param>
/// <param name="ArePossible">Whether a page suggests them, but may be damaged or from before a restore.</param>
internal readonly record struct LaterPages(bool AreSure, bool ArePossible)
{
    /// <param name="work">Reads the files.</param>
    /// <param name="remains">The member.</param>
    /// <param name="state">The state onto which the log was replayed.</param>
    /// <param name="revision">The revision after the replay; null if that has renumbered the revisions.</param>
    internal static LaterPages Find(SalvageWork work, MemberRemains remains, FoundState state, long? revision)
    {
        if (remains.WithoutLastCommit is not { } pages)
        {
            return default;
        }

        // A flipped bit can raise a revision. A put stores its revision twice, so it is proof, but a tombstone is not.
        var (log, reached) = (remains.Log, revision ?? state.Surveyed?.Last.Main ?? 0);
        var search = LeafSearch.FindRecords(work, [pages], found => found.Main > reached);
        var hasPut = search.LastPut() is { } put && (revision is not null || !IsIn(work, log, put));
        var term = log.TermAt(log.LastReadable) ?? default;
        var hasRoot = search.Roots.Select(root => SmallBuckets.Read(pages, root, null))
            .Any(buckets => buckets.Index > remains.Last && (buckets.Term.Value == 0 || buckets.Term >= term));

        // The free pages of a snapshot that was saved during writes have later records of its cluster.
        return new(hasPut && log.BeginsEmpty, hasPut || hasRoot || (revision is not null && search.HasTombstone));
    }

    private static bool IsIn(SalvageWork work, DamagedLog log, byte[] stored)
    {
        var isFound = false;
        foreach (var entry in work.Read("comparing the database with the log", log, LogIndex.Zero, log.Last))
        {
            LoggedWrites.VisitPuts(entry, (in PutRequestView put, bool _) =>
            {
                var record = StoredKeyValue.Parse(stored);
                isFound |= put.Key.SequenceEqual(record.Key)
                    && (put.IgnoreValue || put.Value.SequenceEqual(record.Value));
            });
        }

        return isFound;
    }
}
