using System.Security.Cryptography;
using Netcd.Backup;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Offline.Backups;

namespace Netcd.Offline.Continuous;

/// <summary>
/// Reads every file of a continuous backup. Without a key, it compares encrypted files only with their checksums.
/// </summary>
public sealed class BackupVerifier(OfflineTools tools, BackupArchive archive)
{
    private const int BufferBytes = 1 << 20;

    // A running writer counts the time to keep from a later moment than the last segment's.
    private static readonly TimeSpan RetentionMargin = TimeSpan.FromHours(1);

    private readonly BackupCatalog _catalog = archive.Catalog;
    private readonly List<BackupProblem> _damaged = [];
    private readonly Dictionary<ChangesName, ClusterPosition> _positions = [];
    private readonly long _totalBytes = archive.Catalog.TotalBytes;
    private long _doneBytes;
    private int _unopened;

    /// <summary>
    /// Whether to restore all snapshots and changes, and compare them with the cluster's hashes. Otherwise that happens
    /// only around seams.
    /// </summary>
    public bool Restores { get; init; }

    /// <exception cref="IOException">The store failed.</exception>
    /// <exception cref="BackupException">A restore needs a key, and there is none.</exception>
    public async Task<BackupVerdict> RunAsync(CancellationToken cancellation)
    {
        if (Restores && archive.Identities.Count == 0 && _catalog.Snapshots.Any(static one => one.IsEncrypted))
        {
            throw new BackupException("the backup is encrypted: --restore needs --identity");
        }

        foreach (var snapshot in _catalog.Snapshots.Where(one => !_catalog.IsCut(one)))
        {
            await TryAsync(() => CheckAsync(snapshot, cancellation));
        }

        byte[] buffer = [];
        SegmentLink? previous = null;
        foreach (var fetching in archive.FetchAll(_catalog.Chained, cancellation))
        {
            await TryAsync(async () =>
            {
                var (before, file) = (previous, await fetching);
                previous = file.Link();
                Check(before, file, ref buffer);
                _positions[file.Name] = file.Header.Position;
                tools.Progress?.Invoke("verifying", _doneBytes += file.Content.Length, _totalBytes);
            });
        }

        var unusable = _damaged.Select(static problem => problem.File).ToList();
        if (_damaged.Count > 0)
        {
            // A running writer deletes the oldest files.
            var now = await archive.ListAgainAsync(cancellation);
            var hasMovedOn = now.Snapshots is [var oldest, ..] && _catalog.Snapshots.Skip(1).Contains(oldest);
            _damaged.RemoveAll(problem => hasMovedOn && !now.Has(problem.File));
        }

        var verdict = new BackupVerdict(
            [.. _damaged, .. _catalog.Problems, .. FindMissingSnapshots()],
            _catalog.With(_positions).Without(unusable).Spans,
            _unopened);
        return await new TrialRestore(tools, archive, _positions) { IsForSeams = !Restores }
            .RunAsync(verdict, cancellation);
    }

    // Segments name the snapshot before them. Retention deletes only the oldest, and only after the time to keep.
    private IEnumerable<BackupProblem> FindMissingSnapshots()
    {
        if (_catalog is not { Snapshots: [var oldest, ..], Chained: [.., var last] })
        {
            return [];
        }

        var end = _catalog.Chained.Max(static one => one.End);
        var wasKept = _catalog.Head is { Keep: { } keep } head && head.KeepSince < oldest.Time
            && (keep == TimeSpan.Zero || end - oldest.Time + RetentionMargin < keep);
        return _positions
            .Where(one => SnapshotName.Parse(one.Value.Snapshot ?? "") is { } name
                && (name.Order.CompareTo(oldest.Order) > 0
                    || (wasKept && one.Key != last && Retention.IsBefore(one.Key, oldest))))
            .Select(static one => one.Value.Snapshot ?? "").Distinct()
            .Where(name => !_catalog.Has(name) && name != _catalog.Head?.Snapshot)
            .Select(static name => new BackupProblem(name, "is missing"));
    }

    private async Task TryAsync(Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (DamagedFileException damage)
        {
            _damaged.Add(new BackupProblem(damage.File, damage.Problem));
        }
    }

    private bool CanOpen(bool isEncrypted)
    {
        var canOpen = !isEncrypted || archive.Identities.Count > 0;
        _unopened += canOpen ? 0 : 1;
        return canOpen;
    }

    private void Check(SegmentLink? before, SegmentFile file, ref byte[] buffer)
    {
        if (before?.Name.Timeline == file.Name.Timeline && before.Name.Number + 1 == file.Name.Number)
        {
            BackupArchive.RequireLink(before, file);
        }

        if (!CanOpen(file.Header.IsEncrypted))
        {
            return;
        }

        var records = file.Unpack(archive.Identities, ref buffer);
        for (var reader = new RecordReader(file.Name, records.Span); reader.MoveNext();)
        {
            if (reader.Kind is RecordKind.Put or RecordKind.Deletion)
            {
                RecordedChange.Parse(file.Name, reader);
            }
        }
    }

    private async Task CheckAsync(SnapshotName name, CancellationToken cancellation)
    {
        using var outer = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        await using var stored = new CountingStream(await archive.OpenAsync(name, cancellation), outer);
        var buffer = new byte[BufferBytes];
        if (CanOpen(name.IsEncrypted))
        {
            using var inner = new TrailingHash(BackupFileWriter.TrailerBytes);
            await using var source = Packing.Unpack(name.ToString(), stored, name.IsEncrypted, archive.Identities);
            var length = 0L;
            for (; Read(source) is var count and > 0; length += count)
            {
                inner.Append(buffer.AsSpan(0, count));
            }

            SnapshotFile.RequireHash(name, length, inner.Finish());
        }

        while (Read(stored) > 0)
        {
            // The stream hashes what is read.
        }

        _doneBytes += stored.Count;
        if (!Convert.ToHexStringLower(outer.GetHashAndReset()).StartsWith(name.Checksum, StringComparison.Ordinal))
        {
            throw new DamagedFileException(
                name.ToString(), "is truncated or was changed: it does not match the checksum in its name");
        }

        if (!_catalog.WasChecked(name) && (!name.IsEncrypted || archive.Identities.Count > 0))
        {
            await SnapshotFile.CheckAsync(tools, archive, name, cancellation);
        }

        int Read(Stream source)
        {
            cancellation.ThrowIfCancellationRequested();
            tools.Progress?.Invoke("verifying", _doneBytes + stored.Count, _totalBytes);
            return source.Read(buffer);
        }
    }
}
