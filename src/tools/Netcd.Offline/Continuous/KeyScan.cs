using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Schema;

namespace Netcd.Offline.Continuous;

/// <summary>Reads all records of a database, oldest first, without keeping its pages in memory.</summary>
internal static class KeyScan
{
    private const int BytesPerRelease = 8 << 20;

    // A record shares its page with few others if it is long, or if a compaction has deleted the others.
    private const int RecordBytesMin = 1024;

    internal delegate void Visitor(Revision revision, bool isDeletion, in StoredKeyValue record);

    internal static void Run(
        OfflineTools tools, BboltDatabase database, string work, Visitor visit, CancellationToken cancellation)
    {
        using var transaction = database.BeginRead();
        if (!transaction.TryGetBucket(Buckets.NameOf(BucketId.Key), out var keys))
        {
            return;
        }

        var (done, unreleased) = (0L, 0L);
        var cursor = keys.Cursor();
        for (var isMore = cursor.First(); isMore; isMore = cursor.NextInScan())
        {
            var value = cursor.Value;
            visit(RevisionKey.Read(cursor.Key, out var isDeletion), isDeletion, StoredKeyValue.Parse(value));
            done += value.Length;
            if ((unreleased += Math.Max(value.Length, RecordBytesMin)) >= BytesPerRelease)
            {
                unreleased = 0;
                transaction.ReleasePages();
                cancellation.ThrowIfCancellationRequested();
                tools.Progress?.Invoke(work, done, transaction.SizeBytes);
            }
        }
    }
}
