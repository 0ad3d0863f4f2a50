using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Store.Mvcc;

namespace Netcd.Offline.Maintenance;

/// <summary>
/// Computes the hash of the key space in a file, which members compare with each other. It only reads the file, and
/// supports keys with leases. (etcd's own tool changes the file, and fails on keys with leases.)
/// </summary>
public static class HashReader
{
    /// <param name="tools">Gives access to the disk.</param>
    /// <param name="path">A backup, or a database that no member uses.</param>
    /// <param name="revision">The last revision to include; 0 for the newest.</param>
    /// <exception cref="OfflineException">
    /// The file is missing, damaged or in use, or the revision is compacted or does not exist yet.
    /// </exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static FileKeyHash Read(OfflineTools tools, string path, long revision)
    {
        DataFile.Require(tools.Disk, path);
        using var database = DataFile.Open(tools, path, new BboltOptions { ReadOnly = true });
        try
        {
            using var transaction = database.BeginRead();
            return FileHash.Read(transaction, revision, out var hash) switch
            {
                StoreStatus.Ok => new FileKeyHash(hash.Hash, hash.Revision, hash.CompactRevision),
                StoreStatus.Compacted => throw new OfflineException(
                    "mvcc: required revision has been compacted"),
                _ => throw new OfflineException("mvcc: required revision is a future revision"),
            };
        }
        catch (CorruptionException corruption)
        {
            throw new OfflineException(corruption.Message, corruption);
        }
    }
}

/// <summary>The hash of the keys in a file, from its last compaction up to a revision.</summary>
public readonly record struct FileKeyHash(uint Hash, long Revision, long CompactRevision);
