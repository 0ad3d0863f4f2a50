using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Checksums;

/// <summary>Changes the buckets of a file, and keeps its seal up to date.</summary>
/// <remarks>It updates the sums without reading the file. Each scan, scrub, hash and copy adds them up anew.</remarks>
/// <param name="seal">The seal before the changes.</param>
internal sealed class SealedWriter(Seal seal)
{
    public Seal Seal { get; private set; } = seal;

    /// <summary>Notes records that the caller adds to bucket <c>key</c>.</summary>
    public void NoteAppended(RecordDigest records) =>
        Seal = Seal with { Records = Seal.Records + records, Appended = Seal.Appended + records };

    /// <summary>Notes records that the caller leaves out after all.</summary>
    public void NoteDeleted(RecordDigest records) => Seal = Seal with { Records = Seal.Records - records };

    /// <summary>Notes records that the caller adds to another bucket: the sum of their terms.</summary>
    public void NoteAdded(BucketId id, ulong sum) => Seal = Seal.Plus(id, sum);

    /// <summary>Deletes records of bucket <c>key</c>, and returns how many of them existed.</summary>
    public int Delete(BboltWriteBucket keys, IReadOnlyList<RemovedRevision> revisions, int start, int count)
    {
        var list = new RevisionKeyList(revisions, start, count);
        keys.Delete(list);
        NoteDeleted(list.DeletedDigest);
        return list.DeletedCount;
    }

    /// <summary>Sets keys in a bucket other than <c>key</c>, and deletes those without a value.</summary>
    public void Write(BboltWriteBucket bucket, BucketId id, IEnumerable<KeyValuePair<byte[], byte[]?>> changes)
    {
        Invariant.Check(id != BucketId.Key);
        var sum = 0UL;
        foreach (var (key, value) in changes)
        {
            // If the old value is damaged, the sum stays wrong. It may have been used.
            sum -= bucket.TryGet(key, out var old) ? RecordDigest.OfEntry(id, key, old) : 0;
            if (value is null)
            {
                bucket.Delete(key);
            }
            else
            {
                bucket.Put(key, value);
                sum += RecordDigest.OfEntry(id, key, value);
            }
        }

        NoteAdded(id, sum);
    }
}
