using Netcd.Bbolt;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>A part of a list of removed revisions, as keys of bucket <c>key</c>. Used by one thread.</summary>
internal sealed class RevisionKeyList(IReadOnlyList<RemovedRevision> revisions, int start, int count) : IKeyList
{
    private readonly byte[] _key = new byte[RevisionKey.TombstoneLengthBytes];

    public int Count => count;

    /// <summary>The number of records that a deletion has found.</summary>
    public int DeletedCount { get; private set; }

    /// <summary>The digest of those records, with the checksums that they should have had.</summary>
    public RecordDigest DeletedDigest { get; private set; }

    public void Deleted(int index, ReadOnlySpan<byte> value)
    {
        var (revision, isTombstone, checksum) = revisions[start + index];
        DeletedDigest += RecordDigest.Of(revision, isTombstone, checksum, value);
        DeletedCount++;
    }

    public ReadOnlySpan<byte> KeyAt(int index)
    {
        var removed = revisions[start + index];
        return _key.AsSpan(0, RevisionKey.Write(_key, removed.Revision, removed.IsTombstone));
    }
}
