using Netcd.Base;
using Netcd.Bbolt.Walking;
using Netcd.Store.Checksums;
using Netcd.Store.Indexing;
using Netcd.Store.Schema;

namespace Netcd.Store.Opening;

/// <summary>Adds the records of bucket <c>key</c> to an index, in order, and sums them up.</summary>
/// <param name="index">Gets the records with their checksums.</param>
/// <param name="leases">Gets their leases.</param>
/// <param name="historyFrom">The main revision from which watchers can read them.</param>
/// <param name="known">Damaged records.</param>
internal sealed class RecordIndexer(
    KeyIndex index, ILeaseKeys leases, long historyFrom, IReadOnlyList<DamagedRecord>? known) : IEntryVisitor
{
    private Revision _previous = new(1, -1);

    public KeyIndex Index => index;

    public RecordTally Tally { get; } = new(known);

    /// <summary>Whether records may come in the short form of <see cref="DatabaseScanner"/>.</summary>
    public bool MayBeShortened { get; init; }

    public long Records { get; private set; }

    /// <summary>Main revision of the last record; 1 if there was none.</summary>
    public long LastRevision => _previous.Main;

    /// <summary>The options of a walk that passes all records to this.</summary>
    public WalkOptions Walk => new() { Bucket = Buckets.NameOf(BucketId.Key).ToArray(), Visitor = this };

    /// <summary>Decodes the key of the record that follows a revision.</summary>
    /// <exception cref="CorruptionException">It is not a later revision.</exception>
    public static Revision ReadNext(ReadOnlySpan<byte> key, Revision previous, out bool tombstone)
    {
        var revision = RevisionKey.Read(key, out tombstone);
        return revision > previous
            ? revision
            : throw new CorruptionException("bucket key", $"revision {revision} follows {previous}");
    }

    public void Visit(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        _previous = ReadNext(key, _previous, out var tombstone);
        var record = StoredKeyValue.Parse(value);
        var checksum = (MayBeShortened ? DatabaseScanner.ChecksumIn(record) : null) ?? Crc32C.Update(0, value);
        checksum = Tally.Add(_previous, tombstone, checksum, record);
        index.Restore(record.Key, _previous, tombstone, record.CreateRevision, record.Version, checksum);
        if (_previous.Main >= historyFrom)
        {
            index.History.Checksums.Add(_previous, checksum);
        }

        leases.Set(record.Key, tombstone ? LeaseId.None : record.Lease);
        Records++;
    }
}
