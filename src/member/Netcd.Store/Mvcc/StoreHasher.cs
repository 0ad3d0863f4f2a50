using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Checksums;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Mvcc;

/// <summary>
/// The hash that corruption checks compare (upstream: server/storage/mvcc/hash.go): CRC-32C over the bucket's name,
/// then over key and value of every record up to a revision, without those that compaction has removed or will remove.
/// </summary>
/// <remarks>
/// It skips a set of dead revisions, where etcd keeps a set of live ones. No slice of compaction runs while the set is
/// collected. If no key is left, the hash waits for the compaction, and a start skips its corruption check.
/// </remarks>
internal sealed class StoreHasher
{
    // Finding a record takes as long as hashing this many bytes.
    private const int RecordCostBytes = 512;

    private readonly long _compactRevision;
    private readonly long _revision;
    private readonly HashSet<Revision> _skipped;
    private uint _crc;

    // Key of the record at which the next slice begins.
    private byte[] _next = [];

    // Of the committed records; null unless they are checked.
    private RecordDigest? _digest;

    /// <param name="compactRevision">Compact revision for which the hash holds.</param>
    /// <param name="revision">Last main revision hashed.</param>
    /// <param name="skipped">Records up to the compact revision that are left out.</param>
    public StoreHasher(long compactRevision, long revision, HashSet<Revision> skipped)
    {
        _compactRevision = compactRevision;
        _revision = revision;
        _skipped = skipped;
        _crc = Crc32C.Update(0, Buckets.NameOf(BucketId.Key));
    }

    public KeyValueHash Result => new(_crc, _compactRevision, _revision);

    /// <summary>Hashes all records of a view, committed and buffered, and compares them with its seal.</summary>
    /// <exception cref="CorruptionException">They are damaged.</exception>
    public void Add(BackendView view)
    {
        var seal = view.Pages.Seal;
        _digest = seal is null ? null : default(RecordDigest);
        AddSlice(view, long.MaxValue);
        if (seal is not null && _digest?.Matches(seal.Records) == false)
        {
            throw SealCheck.Mismatch();
        }
    }

    /// <summary>
    /// Hashes the next records of a view, about <paramref name="bytesMax"/> of them. True when the hash is complete.
    /// </summary>
    public bool AddSlice(BackendView view, long bytesMax)
    {
        if (AddSlice(view.Pages.Bucket(BucketId.Key), bytesMax) is not { } wantsMore)
        {
            return false;
        }

        if (wantsMore && (view.Frozen is not { } frozen || Add(frozen.Revisions)))
        {
            Add(view.Active.Revisions);
        }

        return true;
    }

    /// <summary>Hashes the records of bucket <c>key</c>.</summary>
    public void Add(BboltBucket keys) => AddSlice(keys, long.MaxValue);

    // Null if the slice ends first; false after the last record that counts; true at the end of the bucket.
    private bool? AddSlice(BboltBucket keys, long bytesMax)
    {
        var cursor = keys.Cursor();
        for (var found = _next.Length == 0 ? cursor.First() : cursor.Seek(_next); found; found = cursor.NextInScan())
        {
            var key = cursor.Key;

            // In a damaged file, a search may lead back. Each slice must end at a greater key than it began with.
            if (bytesMax <= 0 && key.SequenceCompareTo(_next) > 0)
            {
                _next = key.ToArray();
                return null;
            }

            var value = cursor.Value;
            if (value.Length > RecordCostBytes)
            {
                cursor.PrefetchValue();
            }

            if (_digest is { } digest)
            {
                var (revision, checksum) = (RevisionKey.Read(key, out var tombstone), Crc32C.Update(0, value));
                _digest = digest + RecordDigest.Of(revision, tombstone, checksum, default(StoredKeyValue));
            }

            // The seal covers the later records too.
            if (!Add(key, value) && _digest is null)
            {
                return false;
            }

            bytesMax -= RecordCostBytes + value.Length;
        }

        return true;
    }

    private bool Add(RevisionBuffer buffer)
    {
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLengthBytes];
        var count = buffer.Count;
        for (var i = 0; i < count; i++)
        {
            var length = RevisionKey.Write(key, buffer.RevisionAt(i, out var tombstone), tombstone);
            if (!Add(key[..length], buffer.ValueAt(i)))
            {
                return false;
            }
        }

        return true;
    }

    // False after the last record that counts.
    private bool Add(scoped ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var revision = RevisionKey.Read(key, out var tombstone);
        if (revision.Main > _revision)
        {
            return false;
        }

        // Some versions remove a tombstone at the compact revision and others keep it, so it never counts.
        var old = revision.Main <= _compactRevision;
        if ((old && _skipped.Contains(revision)) || (revision.Main == _compactRevision && tombstone))
        {
            return true;
        }

        _crc = Crc32C.Update(_crc, key);
        _crc = Crc32C.Update(_crc, value);
        return true;
    }
}
