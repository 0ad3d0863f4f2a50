using System.Buffers.Binary;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Offline.Backups;
using Netcd.Store.Leases;
using Netcd.Store.Schema;

namespace Netcd.Offline.Continuous;

/// <summary>
/// Replaces the leases of a snapshot by those of the restored moment. Every key's lease is among them.
/// </summary>
internal sealed class RestoredLeases
{
    private readonly BboltDatabase _database;
    private readonly Dictionary<long, LeaseRecord> _saved = [];

    internal RestoredLeases(BboltDatabase database)
    {
        _database = database;
        using var transaction = database.BeginRead();
        if (transaction.TryGetBucket(Buckets.NameOf(BucketId.Lease), out var bucket))
        {
            var cursor = bucket.Cursor();
            for (var isMore = cursor.First(); isMore; isMore = cursor.Next())
            {
                var lease = LeaseRecord.Parse(cursor.Value);
                _saved[lease.Id.Value] = lease;
            }
        }
    }

    internal IEnumerable<GrantedLease> Saved =>
        _saved.Select(static lease => new GrantedLease(lease.Key, lease.Value.TtlSeconds));

    internal IReadOnlyList<GrantedLease> Write(
        OfflineTools tools, LeaseLedger ledger, bool hasNewLeasedKeys, CancellationToken cancellation)
    {
        var certain = ledger.Certain();
        HashSet<long> used = [];
        var holders = new Dictionary<byte[], long>(KeyComparer.Instance);
        if (hasNewLeasedKeys || !_saved.Keys.All(certain.Contains))
        {
            var byKey = holders.GetAlternateLookup<ReadOnlySpan<byte>>();
            KeyScan.Run(
                tools,
                _database,
                "finding the leases",
                (Revision _, bool _, in StoredKeyValue record) =>
                {
                    if (record.Lease.Value is not 0 and var id && !certain.Contains(id))
                    {
                        byKey[record.Key] = id;
                        used.Add(id);
                    }
                    else if (holders.Count > 0)
                    {
                        byKey.Remove(record.Key);
                    }
                },
                cancellation);
        }

        var leases = ledger.Resolve(used, holders.Values.ToHashSet());
        Store(leases);
        return leases;
    }

    private void Store(IReadOnlyList<GrantedLease> leases)
    {
        using var transaction = _database.BeginWrite();
        var bucket = transaction.CreateBucket(Buckets.NameOf(BucketId.Lease));
        RestoredDatabase.Clear(bucket);
        Span<byte> key = stackalloc byte[sizeof(long)];
        Span<byte> value = stackalloc byte[LeaseRecord.BytesMax];
        foreach (var lease in leases)
        {
            // Without a checkpoint of the remaining time, each lease starts with its full time to live.
            BinaryPrimitives.WriteInt64BigEndian(key, lease.Id);
            bucket.Put(key, value[..new LeaseRecord(new LeaseId(lease.Id), lease.TtlSeconds, 0).Write(value)]);
        }

        transaction.Commit();
    }
}
