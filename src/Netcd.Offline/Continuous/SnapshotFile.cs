using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Backups;

namespace Netcd.Offline.Continuous;

/// <summary>The full snapshots of a continuous backup.</summary>
public static class SnapshotFile
{
    /// <summary>Returns the revision of a snapshot that is not packed. No other call can tell it reliably.</summary>
    /// <exception cref="OfflineException">The file is not a database of etcd.</exception>
    public static long RevisionOf(OfflineTools tools, string path)
    {
        using var database = DataFile.Open(tools.Disk, path, new BboltOptions { ReadOnly = true, NoLock = true });
        try
        {
            return Math.Max(1, new RestoredDatabase(tools, path).LatestRevision(database));
        }
        catch (CorruptionException corruption)
        {
            throw new OfflineException(corruption.Message, corruption);
        }
    }

    /// <summary>Writes a snapshot's database to a file, and checks its hash and its revision.</summary>
    /// <exception cref="DamagedFileException">The snapshot cannot be used.</exception>
    internal static async Task UnpackAsync(
        OfflineTools tools, BackupArchive archive, SnapshotName name, string path, CancellationToken cancellation)
    {
        var total = archive.Catalog.FileOf(name).Bytes;
        await using var stored = new CountingStream(await archive.OpenAsync(name, cancellation), hash: null);
        await using var source = Packing.Unpack(name.ToString(), stored, name.IsEncrypted, archive.Identities);
        using (var target = tools.Disk.Open(path, DiskOpenMode.Create))
        {
            await using var writer = new BackupFileWriter(
                target, isUncached: false, isHashed: true, BackupFileWriter.TrailerBytes);
            while (source.Read((await writer.RoomAsync(cancellation)).Span) is var count and > 0)
            {
                writer.Advance(count);
                cancellation.ThrowIfCancellationRequested();
                tools.Progress?.Invoke("unpacking the snapshot", stored.Count, total);
            }

            RequireHash(name, writer.Length, await writer.CompleteAsync());
            target.SetLength(writer.Length - BackupFileWriter.TrailerBytes);
        }

        if (RevisionOf(tools, path) is var revision && revision != name.Revision)
        {
            throw new DamagedFileException(name.ToString(), $"holds revision {revision}, not the one in its name");
        }
    }

    /// <exception cref="DamagedFileException">The snapshot does not end with the hash of its contents.</exception>
    internal static void RequireHash(SnapshotName name, long length, (byte[] Hash, byte[] Trailer)? sum)
    {
        if (!BackupChecksum.IsIn(length) || sum is not var (hash, trailer) || !hash.AsSpan().SequenceEqual(trailer))
        {
            throw new DamagedFileException(
                name.ToString(), length == 0 ? "is empty" : "was changed: it does not match the hash at its end");
        }
    }
}
