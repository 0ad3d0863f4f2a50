using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>Writes a frozen buffer as one bbolt transaction.</summary>
internal static class BackendCommit
{
    // Revisions are only added at the end, so full pages stay full (upstream: UnsafeSeqPut).
    private const double SequentialFillPercent = 0.9;

    // Deletions between two pauses: less than half a millisecond if they empty whole pages.
    private const int DeletesPerBatch = 2048;

    public static void Write(BboltDatabase database, WriteBuffer buffer, Action? pause)
    {
        using var transaction = database.BeginWrite();
        WriteRevisions(Bucket(transaction, BucketId.Key), buffer, pause);
        for (var id = 0; id < Buckets.Count; id++)
        {
            if (buffer.OverlayOf((BucketId)id) is { } overlay)
            {
                WriteOverlay(Bucket(transaction, (BucketId)id), overlay);
            }
        }

        WriteConsistency(Bucket(transaction, BucketId.Meta), buffer);
        transaction.Commit();
    }

    /// <summary>Returns a bucket, which must exist since the file was opened.</summary>
    public static BboltWriteBucket Bucket(BboltWriteTransaction transaction, BucketId id) =>
        transaction.Bucket(Buckets.NameOf(id))
        ?? throw new CorruptionException("backend", $"bucket {id} is missing");

    private static void WriteRevisions(BboltWriteBucket bucket, WriteBuffer buffer, Action? pause)
    {
        bucket.FillPercent = SequentialFillPercent;
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        var revisions = buffer.Revisions;

        // A record that was written and compacted within one buffer never reaches the file.
        var deletes = buffer.Deletes;
        var neverWritten = NeverWritten(revisions, deletes);
        for (var i = 0; i < revisions.Count; i++)
        {
            if (neverWritten is not null && neverWritten[i])
            {
                continue;
            }

            var length = RevisionKey.Write(key, revisions.RevisionAt(i, out var tombstone), tombstone);
            bucket.Put(key[..length], revisions.ValueAt(i));
        }

        for (var start = 0; start < deletes.Count; start += DeletesPerBatch)
        {
            if (start > 0)
            {
                pause?.Invoke();
            }

            bucket.Delete(new RevisionKeyList(deletes, start, Math.Min(DeletesPerBatch, deletes.Count - start)));
        }
    }

    private static bool[]? NeverWritten(RevisionBuffer revisions, IReadOnlyList<RemovedRevision> ascendingDeletes)
    {
        bool[]? marks = null;
        for (var i = ascendingDeletes.Count - 1; i >= 0; i--)
        {
            // The buffer has the newest revisions, so all earlier deletions are of records in the file.
            var index = revisions.IndexOf(ascendingDeletes[i].Revision);
            if (index < 0)
            {
                break;
            }

            marks ??= new bool[revisions.Count];
            marks[index] = true;
        }

        return marks;
    }

    private static void WriteOverlay(BboltWriteBucket bucket, BucketOverlay overlay)
    {
        foreach (var (key, value) in overlay.Sorted())
        {
            if (value is null)
            {
                bucket.Delete(key);
            }
            else
            {
                bucket.Put(key, value);
            }
        }
    }

    private static void WriteConsistency(BboltWriteBucket meta, WriteBuffer buffer)
    {
        Span<byte> number = stackalloc byte[8];
        if (buffer.ConsistentIndex > LogIndex.Zero)
        {
            BinaryPrimitives.WriteUInt64BigEndian(number, buffer.ConsistentIndex.Value);
            meta.Put(MetaBucket.ConsistentIndexKey, number);
            if (buffer.Term > Term.Zero)
            {
                BinaryPrimitives.WriteUInt64BigEndian(number, buffer.Term.Value);
                meta.Put(MetaBucket.TermKey, number);
            }
        }

        if (buffer.ConfState is not null)
        {
            meta.Put(MetaBucket.ConfStateKey, ConfStateJson.Write(buffer.ConfState));
        }
    }
}
