using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>
/// Writes one state of the backend densely to an empty database, and then the changes made in the meantime. Used by one
/// thread.
/// </summary>
/// <param name="target">The empty database.</param>
/// <param name="throwIfStopped">Called before each transaction.</param>
internal sealed class BackendCopy(BboltDatabase target, Action throwIfStopped)
{
    // Keys are copied in order, so full pages stay full (upstream: defragdb).
    private const double FillPercent = 0.9;

    // Size of one transaction. A sync of the log may wait until the disk has written it.
    private const int TransactionBytes = 4 << 20;

    private Revision _lastRevision = new(0, -1);

    /// <summary>Copies every bucket of a state.</summary>
    public void CopyAll(BackendPages source)
    {
        foreach (var name in source.Transaction.BucketNames())
        {
            Invariant.Check(source.Transaction.TryGetBucket(name, out var bucket));
            var cursor = bucket.Cursor();
            CopyRest(name, ref cursor, cursor.First());
            if (name.AsSpan().SequenceEqual(Buckets.NameOf(BucketId.Key)) && cursor.Last())
            {
                _lastRevision = RevisionKey.Read(cursor.Key, out _);
            }
        }
    }

    /// <summary>Copies what has changed since the last copied state. Returns the number of records.</summary>
    public long CopyChanges(
        BackendPages source,
        IReadOnlyCollection<(BucketId Bucket, byte[] Key)> changedKeys,
        IReadOnlyList<RemovedRevision> deletes)
    {
        var copied = (long)changedKeys.Count + deletes.Count;
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        var cursor = source.KeyCursor();
        var next = new Revision(_lastRevision.Main, _lastRevision.Sub + 1);
        var found = cursor.Seek(key[..RevisionKey.Write(key, next, tombstone: false)]);
        copied += CopyRest(Buckets.NameOf(BucketId.Key), ref cursor, found);
        if (cursor.Last())
        {
            _lastRevision = RevisionKey.Read(cursor.Key, out _);
        }

        using var transaction = target.BeginWrite();
        var keys = BackendCommit.Bucket(transaction, BucketId.Key);
        keys.Delete(new RevisionKeyList(deletes, 0, deletes.Count));
        foreach (var (id, changed) in changedKeys)
        {
            var bucket = BackendCommit.Bucket(transaction, id);
            if (source.Bucket(id).TryGet(changed, out var value))
            {
                bucket.Put(changed, value);
            }
            else
            {
                bucket.Delete(changed);
            }
        }

        transaction.Commit();
        return copied;
    }

    private long CopyRest(ReadOnlySpan<byte> name, ref BboltCursor cursor, bool found)
    {
        var copied = 0L;
        do
        {
            throwIfStopped();
            using var transaction = target.BeginWrite();
            var bucket = transaction.CreateBucket(name);
            bucket.FillPercent = FillPercent;
            for (var bytes = 0; found && bytes < TransactionBytes; found = cursor.NextInScan())
            {
                bucket.Append(cursor.Key, cursor.Value);
                bytes += cursor.Key.Length + cursor.ValueBytes;
                copied++;
            }

            // The file gets the database's name only when it is complete.
            transaction.Commit(isAtomic: false);
        }
        while (found);

        return copied;
    }
}
