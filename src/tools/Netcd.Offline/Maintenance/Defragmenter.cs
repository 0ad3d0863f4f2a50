using System.Diagnostics;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Bbolt;
using Netcd.Bbolt.Compaction;
using Netcd.Disk;
using Netcd.Store.Checksums;
using Netcd.Store.Storage;

namespace Netcd.Offline.Maintenance;

/// <summary>
/// Rewrites the database of a stopped member without free pages. The new file replaces the old one when it is complete
/// and synced; until then the old file is unchanged. Source: Defrag of etcd's server/storage/backend/backend.go.
/// </summary>
public static class Defragmenter
{
    /// <exception cref="OfflineException">The database is missing or damaged.</exception>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public static void Run(OfflineTools tools, string dataDirectory, CancellationToken cancellation)
    {
        var layout = new DataDirectory(dataDirectory);
        DataFile.Require(tools.Disk, layout.Database);
        var clock = Stopwatch.StartNew();
        using var database = DataFile.OpenWhenFree(tools, layout.Database, cancellation);
        DeleteLeftovers(tools, layout.Snapshots);
        var (sizeBytes, inUseBytes) = (database.SizeBytes, database.SizeInUseBytes);
        tools.Info(
            "defragmenting",
            ("path", layout.Database),
            ("current-db-size-bytes", sizeBytes),
            ("current-db-size", HumanBytes.Format((ulong)sizeBytes)),
            ("current-db-size-in-use-bytes", inUseBytes),
            ("current-db-size-in-use", HumanBytes.Format((ulong)inUseBytes)));
        var temporary = layout.Snapshots + "/" + Backend.TemporaryPrefix + ".0";
        try
        {
            // The copy has no checksums, so it must not have damage either.
            SealCheck.Run(database);
            var (newSizeBytes, newInUseBytes) = Copy(tools, database, temporary, cancellation);
            tools.Disk.Rename(temporary, layout.Database);
            tools.Disk.SyncDirectory(layout.Snapshots);
            tools.Info(
                "finished defragmenting directory",
                ("path", layout.Database),
                ("current-db-size-bytes-diff", newSizeBytes - sizeBytes),
                ("current-db-size-bytes", newSizeBytes),
                ("current-db-size", HumanBytes.Format((ulong)newSizeBytes)),
                ("current-db-size-in-use-bytes-diff", newInUseBytes - inUseBytes),
                ("current-db-size-in-use-bytes", newInUseBytes),
                ("current-db-size-in-use", HumanBytes.Format((ulong)newInUseBytes)),
                ("took", clock.Elapsed));
        }
        catch (CorruptionException corruption)
        {
            throw new OfflineException(corruption.Message, corruption);
        }
        finally
        {
            if (tools.Disk.FileExists(temporary))
            {
                tools.Disk.DeleteFile(temporary);
            }
        }
    }

    /// <summary>Writes a copy without free pages, and syncs it.</summary>
    internal static (long SizeBytes, long InUseBytes) Copy(
        OfflineTools tools, BboltDatabase database, string temporary, CancellationToken cancellation)
    {
        long sizeBytes;
        long inUseBytes;

        // Nothing depends on the copy before it is complete, so one sync at the end is enough.
        using (var copy = BboltDatabase.Open(tools.Disk, temporary, new BboltOptions { NoSync = true }))
        {
            using var transaction = database.BeginRead();
            var total = database.SizeInUseBytes;
            DatabaseCopy.Run(
                transaction,
                copy,
                done => tools.Progress?.Invoke("defragmenting", Math.Min(done, total), total),
                cancellation);

            // Pages that the last commit freed count as free only when the next write transaction begins.
            copy.BeginWrite().Dispose();
            sizeBytes = copy.SizeBytes;
            inUseBytes = copy.SizeInUseBytes;
        }

        using var file = tools.Disk.Open(temporary, DiskOpenMode.ReadWrite);
        file.SyncData();
        return (sizeBytes, inUseBytes);
    }

    private static void DeleteLeftovers(OfflineTools tools, string directory)
    {
        foreach (var name in tools.Disk.List(directory))
        {
            if (name.StartsWith(Backend.TemporaryPrefix, StringComparison.Ordinal))
            {
                tools.Disk.DeleteFile($"{directory}/{name}");
            }
        }
    }
}
