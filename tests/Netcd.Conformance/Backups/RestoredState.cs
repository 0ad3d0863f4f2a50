using System.Buffers.Binary;
using Google.Protobuf;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Conformance.Backups;

/// <summary>The keys and leases in a data directory, found by the simplest walk through its database.</summary>
/// <param name="Revision">The revision of its last record.</param>
/// <param name="Keys">The keys in order.</param>
/// <param name="Leases">The time to live of each lease.</param>
internal sealed record RestoredState(long Revision, List<KeyValue> Keys, SortedDictionary<long, long> Leases)
{
    private const int TombstoneBytes = 18;

    public static RestoredState Read(string directory)
    {
        using var database = BboltDatabase.Open(
            RealDisk.Instance, $"{directory}/member/snap/db", new BboltOptions { ReadOnly = true });
        Assert.Empty(database.Check());
        using var transaction = database.BeginRead();
        Assert.True(transaction.TryGetBucket("key"u8, out var records));
        var (revision, keys) = (1L, new Dictionary<ByteString, KeyValue>());
        var cursor = records.Cursor();
        for (var isMore = cursor.First(); isMore; isMore = cursor.Next())
        {
            revision = BinaryPrimitives.ReadInt64BigEndian(cursor.Key);
            var record = KeyValue.Parser.ParseFrom(cursor.Value);
            keys[record.Key] = record;
            if (cursor.Key.Length == TombstoneBytes || record.Key.IsEmpty)
            {
                keys.Remove(record.Key);
            }
        }

        Assert.True(transaction.TryGetBucket("lease"u8, out var stored));
        SortedDictionary<long, long> leases = [];
        cursor = stored.Cursor();
        for (var isMore = cursor.First(); isMore; isMore = cursor.Next())
        {
            // The record has the ID in field 1 and the time to live in field 2; this message has them swapped.
            var lease = LeaseGrantRequest.Parser.ParseFrom(cursor.Value);
            leases[lease.TTL] = lease.ID;
        }

        return new RestoredState(
            revision, [.. keys.Values.OrderBy(static one => Convert.ToHexString(one.Key.Span), StringComparer.Ordinal)], leases);
    }
}
