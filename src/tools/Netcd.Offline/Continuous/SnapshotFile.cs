using Netcd.Backup;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Store.Schema;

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

    /// <summary>Checks the pages, the keys and the leases of a snapshot that is not packed.</summary>
    /// <exception cref="OfflineException">The database is damaged.</exception>
    public static void Check(OfflineTools tools, string path, CancellationToken cancellation)
    {
        using var database = DataFile.Open(
            tools.Disk, path, new BboltOptions { ReadOnly = true, NoLock = true, ReleasesPages = true });
        try
        {
            if (database.Check() is [var problem, ..])
            {
                throw new OfflineException($"{problem}");
            }

            KeyScan.Run(
                tools,
                database,
                "checking the snapshot",
                static (Revision revision, bool isDeletion, in StoredKeyValue record) =>
                {
                    // A restore with a bumped revision creates one empty record.
                    if (!isDeletion && record.ModRevision != revision.Main
                        && !(record.Key.IsEmpty && record.ModRevision == 0))
                    {
                        throw new OfflineException($"revision {revision} has a change of {record.ModRevision}");
                    }
                },
                cancellation);
            _ = new RestoredLeases(database);
        }
        catch (CorruptionException corruption)
        {
            throw new OfflineException(corruption.Problem, corruption);
        }
    }

    /// <summary>Checks a stored snapshot, in a temporary file.</summary>
    /// <exception cref="DamagedFileException">The snapshot cannot be used.</exception>
    public static async Task CheckAsync(
        OfflineTools tools, BackupArchive archive, SnapshotName name, CancellationToken cancellation)
    {
        using var file = NamelessFile.Create();
        await Task.Run(() => UnpackAsync(tools, archive, name, NamelessFile.PathOf(file), cancellation), cancellation);
    }

    /// <summary>
    /// Writes a snapshot's database to a file, and checks its hash and its revision. It also checks the database,
    /// unless the writer did.
    /// </summary>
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

        try
        {
            if (!archive.Catalog.WasChecked(name))
            {
                Check(tools, path, cancellation);
            }

            if (RevisionOf(tools, path) is var revision && revision != name.Revision)
            {
                throw new DamagedFileException(name.ToString(), $"holds revision {revision}, not the one in its name");
            }
        }
        catch (OfflineException problem)
        {
            throw new DamagedFileException(name.ToString(), $"holds a damaged database: {problem.Message}", problem);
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
