using System.Runtime.InteropServices;
using System.Text;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Schema;

namespace Netcd.Offline.Backups;

/// <summary>
/// Reads the status of a backup, or of any database file that no member uses. First it checks all pages, and the
/// checksum at the end of a backup. Source: Status of etcd's etcdutl/snapshot/v3_snapshot.go.
/// </summary>
public static class BackupStatusReader
{
    /// <exception cref="OfflineException">The file is missing, damaged, in use, or not a database.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static BackupStatus Read(OfflineTools tools, string path)
    {
        DataFile.Require(tools.Disk, path);
        using var database = DataFile.Open(tools, path, new BboltOptions { ReadOnly = true });
        var problems = database.Check();
        if (problems.Count > 0)
        {
            throw new OfflineException(
                $"snapshot file integrity check failed. {problems.Count} errors found.\n"
                + string.Join('\n', problems));
        }

        if (BackupChecksum.FindMismatch(tools.Disk, path) is { } mismatch)
        {
            throw new OfflineException($"snapshot file integrity check failed. {mismatch}");
        }

        using var transaction = database.BeginRead();
        var crc = 0u;
        var revision = 0L;
        var keys = 0L;
        foreach (var name in transaction.BucketNames())
        {
            var bucket = transaction.Bucket(name);
            crc = Crc32C.Update(crc, name);
            var isKeys = name.AsSpan().SequenceEqual(Buckets.NameOf(BucketId.Key));
            var cursor = bucket.Cursor();
            for (var found = cursor.First(); found; found = cursor.Next())
            {
                crc = Crc32C.Update(crc, cursor.Key);
                if (!cursor.IsBucket)
                {
                    crc = Crc32C.Update(crc, cursor.Value);
                }

                keys++;
            }

            if (isKeys && cursor.Last())
            {
                revision = RevisionOf(path, cursor.Key, out _);
            }
        }

        keys = tools.CountsLiveKeys ? CountLiveKeys(transaction, path) : keys;
        return new BackupStatus(crc, revision, keys, transaction.SizeBytes, StoredVersions.Read(database).Storage);
    }

    // As in etcd, the record without a key that a restore with a bumped revision adds counts too.
    private static int CountLiveKeys(BboltReadTransaction transaction, string path)
    {
        if (!transaction.TryGetBucket(Buckets.NameOf(BucketId.Key), out var bucket))
        {
            return 0;
        }

        var live = new HashSet<string>(StringComparer.Ordinal);
        var cursor = bucket.Cursor();
        for (var found = cursor.First(); found; found = cursor.Next())
        {
            RevisionOf(path, cursor.Key, out var isTombstone);
            var key = Encoding.Latin1.GetString(StoredKeyValue.Parse(cursor.IsBucket ? [] : cursor.Value).Key);
            _ = isTombstone ? live.Remove(key) : live.Add(key);
        }

        return live.Count;
    }

    private static long RevisionOf(string path, ReadOnlySpan<byte> key, out bool isTombstone) =>
        RevisionKey.TryRead(key, out var revision, out isTombstone)
            ? revision.Main
            : throw new OfflineException(
                $"{path}: bucket key: '{Convert.ToHexStringLower(key)}' is not a revision");
}

/// <summary>The result of <c>snapshot status</c> for a database file.</summary>
/// <param name="Hash">CRC-32C over the names, keys and values of all buckets.</param>
/// <param name="Revision">The newest revision.</param>
/// <param name="TotalKeys">Number of records in all buckets, or of live keys, depending on the release.</param>
/// <param name="TotalSizeBytes">Logical size of the database.</param>
/// <param name="Version">The storage version; empty before etcd 3.6.</param>
[StructLayout(LayoutKind.Auto)]
public readonly record struct BackupStatus(
    uint Hash, long Revision, long TotalKeys, long TotalSizeBytes, string Version = "");
