using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Store.Schema;

namespace Netcd.Store.Storage;

/// <summary>Checks a backend file that nobody has open.</summary>
public static class BackendFile
{
    /// <summary>
    /// Checks the whole file, without changing it, and returns the index of the last entry whose effects it contains;
    /// zero if none is recorded.
    /// </summary>
    /// <exception cref="CorruptionException">The file is damaged or incomplete.</exception>
    public static LogIndex Check(IDisk disk, string path)
    {
        using var database = BboltDatabase.Open(disk, path, new BboltOptions { ReadOnly = true, NoLock = true });
        var problems = database.Check();
        if (problems.Count > 0)
        {
            throw new CorruptionException(path, problems[0].ToString());
        }

        using var transaction = database.BeginRead();
        return ReadConsistentIndex(transaction, path);
    }

    /// <exception cref="CorruptionException">The file is not a database of etcd.</exception>
    internal static LogIndex ReadConsistentIndex(BboltReadTransaction transaction, string path)
    {
        if (!transaction.TryGetBucket(Buckets.NameOf(BucketId.Meta), out var meta)
            || !transaction.TryGetBucket(Buckets.NameOf(BucketId.Key), out _))
        {
            throw new CorruptionException(path, "not an etcd database: bucket meta or key is missing");
        }

        return meta.TryGet(MetaBucket.ConsistentIndexKey, out var value) && value.Length == sizeof(ulong)
            ? new LogIndex(System.Buffers.Binary.BinaryPrimitives.ReadUInt64BigEndian(value))
            : LogIndex.Zero;
    }
}
