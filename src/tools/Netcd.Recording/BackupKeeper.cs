using System.Collections.Concurrent;
using System.Security.Cryptography;
using Netcd.Backup;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Backup.Stores;
using Netcd.Disk;
using Netcd.Offline;
using Netcd.Offline.Continuous;

namespace Netcd.Recording;

/// <summary>
/// Deletes old files, and notices snapshots that the store has lost. The calls of one kind must not overlap.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="writerLock">The right to change it.</param>
/// <param name="keep">How far back moments stay restorable; zero for ever.</param>
/// <param name="report">Receives the messages.</param>
/// <param name="time">The time.</param>
/// <param name="end">The time at which the backup ended before this run.</param>
internal sealed class BackupKeeper(
    IBackupStore store, IWriterLock writerLock, TimeSpan keep, RecorderReport report, TimeProvider time,
    DateTimeOffset end)
{
    private readonly long _startedAt = time.GetTimestamp();
    private readonly ConcurrentDictionary<SnapshotName, bool> _lost = [];
    private SnapshotName? _sound;
    private StoredFile _latest;

    /// <summary>How often to delete. A full store takes no new snapshot, so that cannot be the only occasion.</summary>
    public TimeSpan Interval { get; } =
        TimeSpan.FromSeconds(keep > TimeSpan.Zero ? Math.Clamp(keep.TotalSeconds / 10, 1, 600) : 600);

    /// <summary>Whether a snapshot was found missing, damaged or cut off from later changes. Thread safe.</summary>
    public bool IsLost(SnapshotName name) => _lost.ContainsKey(name);

    /// <summary>Notes the length of the latest snapshot. The caller of <see cref="LookAsync"/> calls it.</summary>
    public void Expect(SnapshotName name, long bytes) => _latest = new StoredFile(name.ToString(), bytes);

    /// <summary>Looks whether a snapshot is still there, with all its bytes.</summary>
    public async Task LookAsync(SnapshotName name, CancellationToken cancellation)
    {
        try
        {
            // A disk that is not mounted has lost nothing.
            var latest = _latest;
            var bytes = await store.LengthAsync(name.ToString(), cancellation);
            await writerLock.ConfirmAsync(cancellation);
            if (bytes is null || (latest.Name == name.ToString() && bytes != latest.Bytes))
            {
                Lose(name, bytes is null ? "is missing" : "is truncated or was changed");
            }
        }
        catch (IOException)
        {
            // The uploader reports a store that is away.
        }
    }

    /// <summary>
    /// Looks for missing segments, and deletes the files that are no longer needed. If that fails, the next call does.
    /// </summary>
    public async Task DeleteExpiredAsync(CancellationToken cancellation)
    {
        try
        {
            var catalog = await BackupCatalog.ReadAsync(store, cancellation);
            if (catalog is { Snapshots: [.., var latest], Chained: [.., var last], Spans: [.., var span] }
                && latest.Timeline == last.Timeline && span.Last.Revision < last.Last)
            {
                Lose(latest, "is followed by missing segments");
            }

            var retention = new Retention(catalog);
            var expired = retention.Expired(await FindOldestAsync(catalog, retention, cancellation));
            foreach (var name in expired)
            {
                await writerLock.ConfirmAsync(cancellation);
                await store.DeleteAsync(name, cancellation);
            }

            if (expired.Count > 0)
            {
                report.Info($"Deleted {expired.Count} files that are no longer needed");
            }
        }
        catch (IOException problem)
        {
            report.Failed(FailureSource.Retention, $"cannot delete old files: {problem.Message}");
        }
    }

    // Returns the oldest snapshot that stays. The files before it are deleted, so it must be sound.
    private async Task<SnapshotName?> FindOldestAsync(
        BackupCatalog catalog, Retention retention, CancellationToken cancellation)
    {
        // A pause of the backup or a jump of the clock must not make all of it old at once.
        var (now, reach) = (time.GetUtcNow(), end + (2 * time.GetElapsedTime(_startedAt)));
        var present = now < reach ? now : reach;
        if (keep <= TimeSpan.Zero || keep > present - DateTimeOffset.UnixEpoch)
        {
            return null;
        }

        foreach (var name in retention.Before(present - keep).Where(name => !IsLost(name)))
        {
            if (name == _sound || retention.Expired(name).Count == 0 || await CheckAsync(catalog, name, cancellation))
            {
                return name;
            }
        }

        return null;
    }

    private async Task<bool> CheckAsync(BackupCatalog catalog, SnapshotName name, CancellationToken cancellation)
    {
        // The writer cannot decrypt a snapshot of an early release, so a later one must be known to be sound.
        var isUnknown = !catalog.WasChecked(name);
        if (isUnknown && name.IsEncrypted && !catalog.Snapshots.Any(one => catalog.WasChecked(one) && !IsLost(one)))
        {
            return false;
        }

        try
        {
            await (isUnknown && !name.IsEncrypted
                ? SnapshotFile.CheckAsync(
                    new OfflineTools(RealDisk.Instance), new BackupArchive(store, catalog, []), name, cancellation)
                : CompareAsync(name, cancellation));
            _sound = name;
            return true;
        }
        catch (DamagedFileException damage)
        {
            Lose(name, $"{damage.Problem}, so the files before it are kept");
            return false;
        }
    }

    private async Task CompareAsync(SnapshotName name, CancellationToken cancellation)
    {
        await using var content = await store.OpenAsync(name.ToString(), cancellation);
        var checksum = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellation));
        if (!checksum.StartsWith(name.Checksum, StringComparison.Ordinal))
        {
            throw new DamagedFileException(name.ToString(), "is truncated or was changed");
        }
    }

    private void Lose(SnapshotName name, string problem)
    {
        if (_lost.TryAdd(name, true))
        {
            report.Metrics.Lost(name);
            report.Warn($"{name} {problem}");
        }
    }
}
