using System.Globalization;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Continuous;
using Netcd.Offline.Reading;
using Netcd.State.Machine;
using Netcd.State.Machine.Requests;

namespace Netcd.Offline.Backups;

/// <summary>
/// Creates the data directory for a member of a new cluster from anything that <see cref="FileReader"/> reads.
/// </summary>
public sealed class FileRestore(OfflineTools tools, RestoreOptions options, StoreFileOptions files)
{
    private const int ChunkBytes = 1 << 20;

    /// <param name="bump">Returns the bump for the revision that the file has.</param>
    /// <param name="cancellation">Stops the restore.</param>
    /// <returns>The revision that was restored.</returns>
    /// <exception cref="OfflineException">The restore was refused.</exception>
    /// <exception cref="IOException">The disk failed or is full.</exception>
    public async Task<long> RunAsync(Func<long, ulong> bump, CancellationToken cancellation)
    {
        using var source = new StoreSource(options.BackupPath, files);
        source.Unpack(tools with
        {
            Progress = (work, done, total) =>
            {
                cancellation.ThrowIfCancellationRequested();
                tools.Progress?.Invoke(work, done, total);
            },
        });
        using var locked = Prepare(source);
        var revision = SnapshotFile.RevisionOf(tools with { Disk = source.Disk }, source.Database);
        var bumped = options with { BumpRevision = bump(revision), ClearsAlarms = true };
        await new BackupRestore(tools, bumped).RunAsync(
            path =>
            {
                Copy(source, path, cancellation);

                // Members that were restored to different revisions get different cluster IDs.
                return Task.FromResult(string.Create(
                    CultureInfo.InvariantCulture, $"{options.InitialClusterToken} {revision} {bumped.BumpRevision}"));
            },
            cancellation);
        return revision;
    }

    // Checks a snapshot, or writes the changes in a member's log into the database in memory. The result holds a lock,
    // so that no member starts on the source while it is copied.
    private IDisposable Prepare(StoreSource source)
    {
        if (!source.IsDirectory)
        {
            StoreFile.Check(source.Disk, source.Database);
            using var file = source.Disk.Open(source.Database, DiskOpenMode.Read);
            if (!BackupChecksum.IsIn(file.Length))
            {
                tools.Warn($"{options.BackupPath} has no checksum, so damage in its values may go unnoticed");
            }

            return DataFile.Open(source.Disk, source.Database, new BboltOptions { ReadOnly = true });
        }

        try
        {
            var store = source.OpenStore(out var uncommitted);
            if (uncommitted > 0)
            {
                tools.Warn($"{uncommitted} entries at the end of the log may not be committed, and are left out");
            }

            return store.Backend;
        }
        catch (Exception problem) when (problem is MemberStartException or UnsupportedEntryException)
        {
            throw new OfflineException(problem.Message, problem);
        }
    }

    private void Copy(StoreSource source, string path, CancellationToken cancellation)
    {
        var length = DataFile.RequireWhole(source.Disk, source.Database);
        using var from = source.Disk.Open(source.Database, DiskOpenMode.Read);
        using var to = tools.Disk.Open(path, DiskOpenMode.Create);
        to.Allocate(length);
        var buffer = new byte[ChunkBytes];
        for (var offset = 0L; offset < length; offset += ChunkBytes)
        {
            cancellation.ThrowIfCancellationRequested();
            var chunk = buffer.AsSpan(0, (int)Math.Min(ChunkBytes, length - offset));
            if (from.Read(offset, chunk) < chunk.Length)
            {
                throw new OfflineException($"read {from.Path}: the file became shorter while it was read");
            }

            to.Write(offset, chunk);
            to.BeginSync(offset, chunk.Length);
            tools.Progress?.Invoke("copying", offset + chunk.Length, length);
        }

        to.SyncData();
    }
}
