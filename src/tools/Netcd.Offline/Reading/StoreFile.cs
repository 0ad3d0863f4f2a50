using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Store.Mvcc;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Offline.Reading;

/// <summary>Opens the store in a single file: a backup, or a copy of a member's database.</summary>
internal static class StoreFile
{
    /// <param name="disk">Reads the file.</param>
    /// <param name="path">Absolute path of the file.</param>
    /// <exception cref="OfflineException">The file is damaged, in use, or neither a backup nor a database.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    internal static MvccStore Open(OverlayDisk disk, string path)
    {
        Check(disk, path);
        var backend = Backend.OpenAsFound(disk, path, new BackendOptions { NoSync = true }, static _ => { });
        try
        {
            return MvccStore.Open(backend, lessor: null, new StoreOptions());
        }
        catch
        {
            backend.Dispose();
            throw;
        }
    }

    internal static OfflineException InUse(string path) =>
        new($"{path} is in use by a running member: use etcdctl instead, which has the same commands")
        {
            IsLocked = true,
        };

    /// <exception cref="OfflineException">The file is damaged, in use, or not a database of etcd.</exception>
    internal static void Check(OverlayDisk disk, string path)
    {
        try
        {
            using var database = DataFile.Open(disk, path, new BboltOptions { ReadOnly = true });
            using var transaction = database.BeginRead();
            if (!transaction.TryGetBucket(Buckets.NameOf(BucketId.Key), out _))
            {
                throw new OfflineException($"{path} is a bbolt database, but not etcd's: it has no bucket \"key\"");
            }
        }
        catch (OfflineException problem) when (problem.InnerException is DatabaseLockedException)
        {
            throw InUse(path);
        }

        if (BackupChecksum.FindMismatch(disk, path) is not null)
        {
            throw new OfflineException(
                $"{path} was changed after it was saved: it does not match the checksum at its end. "
                + "'etcdutl db dump' prints its contents");
        }
    }
}
