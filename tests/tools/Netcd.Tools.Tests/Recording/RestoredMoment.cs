using System.Text;
using Netcd.Backup.Replay;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Continuous;
using Netcd.Proto.Mvcc;

namespace Netcd.Recording.Tests;

/// <summary>The contents of a restored database.</summary>
internal sealed record RestoredMoment(
    RestorePoint Point, BuiltPoint Built, SortedDictionary<string, KeyValue> Keys, List<long> Leases, List<string> Users)
{
    private const int RevisionBytes = 17;

    public string Warnings => string.Join('\n', [.. Point.Warning is null ? [] : new[] { Point.Warning }, .. Built.Warnings]);

    public string this[string key] => Keys[key].Value.ToStringUtf8();

    public static RestoredMoment Read(string path, RestorePoint point, BuiltPoint built)
    {
        using var database = BboltDatabase.Open(RealDisk.Instance, path, new BboltOptions { ReadOnly = true });
        using var transaction = database.BeginRead();
        SortedDictionary<string, KeyValue> keys = new(StringComparer.Ordinal);
        foreach (var (revision, record) in Records("key"))
        {
            var key = KeyValue.Parser.ParseFrom(record);
            keys[key.Key.ToStringUtf8()] = key;
            if (revision.Length > RevisionBytes)
            {
                keys.Remove(key.Key.ToStringUtf8());
            }
        }

        return new RestoredMoment(
            point, built, keys,
            [.. Records("lease").Select(static one => System.Buffers.Binary.BinaryPrimitives.ReadInt64BigEndian(one.Key))],
            [.. Records("authUsers").Select(static one => Encoding.UTF8.GetString(one.Key))]);

        List<(byte[] Key, byte[] Value)> Records(string name)
        {
            Assert.True(transaction.TryGetBucket(Encoding.UTF8.GetBytes(name), out var bucket));
            List<(byte[], byte[])> records = [];
            var cursor = bucket.Cursor();
            for (var isMore = cursor.First(); isMore; isMore = cursor.Next())
            {
                records.Add((cursor.Key.ToArray(), cursor.Value.ToArray()));
            }

            return records;
        }
    }
}
