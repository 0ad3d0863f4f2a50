using System.Runtime.CompilerServices;
using Netcd.Backup.Age;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;

namespace Netcd.Backup.Replay;

/// <summary>A backup that is open for reading: its store, its catalog and the keys that decrypt it.</summary>
public sealed class BackupArchive(IBackupStore store, BackupCatalog catalog, IReadOnlyList<AgeIdentity> identities)
    : IDisposable
{
    // Segments are fetched ahead, because most are small and each request to S3 takes some ten milliseconds.
    private const int AheadMax = 16;
    private const long AheadBytesMax = 16 << 20;

    public string Location => store.Location;

    public BackupCatalog Catalog => catalog;

    public IReadOnlyList<AgeIdentity> Identities => identities;

    /// <exception cref="BackupException">There is no backup at the location.</exception>
    /// <exception cref="IOException">The store failed.</exception>
    public static async Task<BackupArchive> OpenAsync(
        string location, IReadOnlyList<AgeIdentity> identities, CancellationToken cancellation)
    {
        var store = BackupStores.Open(location);
        try
        {
            var catalog = await BackupCatalog.ReadAsync(store, cancellation);
            return catalog is { IsEmpty: true, Head: null }
                ? throw new BackupException($"there is no continuous backup in {location}")
                : await new BackupArchive(store, catalog, identities).WithEndsAsync(cancellation);
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Returns the backup as it is without a damaged file. Only this object must be disposed.</summary>
    public Task<BackupArchive> WithoutAsync(string file, CancellationToken cancellation) =>
        new BackupArchive(store, catalog.Without([file]), identities).WithEndsAsync(cancellation);

    /// <summary>Lists the files again, which a running writer may have added to or deleted.</summary>
    public Task<BackupCatalog> ListAgainAsync(CancellationToken cancellation) =>
        BackupCatalog.ReadAsync(store, cancellation);

    /// <summary>Opens a snapshot as it is stored.</summary>
    /// <exception cref="DamagedFileException">The file is gone.</exception>
    public async Task<Stream> OpenAsync(SnapshotName name, CancellationToken cancellation)
    {
        try
        {
            return await store.OpenAsync(name.ToString(), cancellation);
        }
        catch (FileNotFoundException problem)
        {
            throw new DamagedFileException(name.ToString(), "is missing", problem);
        }
    }

    /// <exception cref="DamagedFileException">The file is gone or damaged.</exception>
    public async Task<SegmentFile> FetchAsync(ChangesName name, CancellationToken cancellation)
    {
        try
        {
            return SegmentFile.Parse(
                name, await store.ReadAsync(catalog.FileOf(name), SegmentFile.BytesMax, cancellation));
        }
        catch (FileNotFoundException problem)
        {
            throw new DamagedFileException(name.ToString(), "is missing", problem);
        }
    }

    /// <summary>Returns whether the newest snapshot or the newest sound segment is encrypted.</summary>
    /// <remarks>A snapshot is stored after its segments, so a killed writer can leave only those.</remarks>
    /// <exception cref="IOException">The store failed.</exception>
    public async Task<bool> IsEncryptedAsync(CancellationToken cancellation)
    {
        if (catalog.Snapshots is [.., { IsEncrypted: true }])
        {
            return true;
        }

        foreach (var name in catalog.Segments.Reverse())
        {
            try
            {
                return (await FetchAsync(name, cancellation)).Header.IsEncrypted;
            }
            catch (DamagedFileException)
            {
                // The one before it tells.
            }
        }

        return false;
    }

    /// <summary>Returns a task for each segment, in order. The next ones are already on their way.</summary>
    public IEnumerable<Task<SegmentFile>> FetchAll(IReadOnlyList<ChangesName> names, CancellationToken cancellation)
    {
        Queue<(Task<SegmentFile> File, long Bytes)> ahead = new();
        var (next, bytes) = (0, 0L);
        while (next < names.Count || ahead.Count > 0)
        {
            for (; next < names.Count && ahead.Count < AheadMax && bytes < AheadBytesMax; next++)
            {
                var length = catalog.FileOf(names[next]).Bytes;
                ahead.Enqueue((FetchAsync(names[next], cancellation), length));
                bytes += length;
            }

            var first = ahead.Dequeue();
            bytes -= first.Bytes;
            yield return first.File;
        }
    }

    /// <summary>Reads consecutive segments. The records are valid until the next ones are requested.</summary>
    /// <exception cref="DamagedFileException">A segment cannot be used.</exception>
    public async IAsyncEnumerable<(SegmentFile File, ReadOnlyMemory<byte> Records)> ReadAsync(
        IReadOnlyList<ChangesName> names, [EnumeratorCancellation] CancellationToken cancellation)
    {
        byte[] buffer = [];
        SegmentLink? previous = null;
        foreach (var fetching in FetchAll(names, cancellation))
        {
            var file = await fetching;
            cancellation.ThrowIfCancellationRequested();
            RequireLink(previous, file);
            previous = file.Link();
            yield return (file, file.Unpack(identities, ref buffer));
        }
    }

    /// <exception cref="DamagedFileException">The segment was written after another one than this.</exception>
    public static void RequireLink(SegmentLink? previous, SegmentFile file)
    {
        if (previous is not null && file.Header.Previous != previous.Checksum)
        {
            throw new DamagedFileException(
                file.Header.Name, $"does not continue {previous.Name}: one of them is from another backup");
        }
    }

    public void Dispose() => store.Dispose();

    // Names tell neither the cluster, nor whether the writer had caught up. A damaged segment is reported where it is
    // needed, and the one before it still tells the cluster.
    private async Task<BackupArchive> WithEndsAsync(CancellationToken cancellation)
    {
        var positions = catalog.Positions.ToDictionary();
        var chained = catalog.Chained.ToLookup(static one => one.Timeline);
        await ReadAllAsync(catalog.Spans.SelectMany(static span => span.Segments.TakeLast(1)));
        var known = chained.Where(own => own.Any(one => positions.ContainsKey(one) || IsKnown(one))).ToHashSet();
        await ReadAllAsync(chained.Except(known).SelectMany(static own => own.TakeLast(AheadMax)));
        return new BackupArchive(store, catalog.With(positions), identities);

        bool IsKnown(ChangesName name) => catalog.PositionAfter(name) is not null;

        async Task ReadAllAsync(IEnumerable<ChangesName> names)
        {
            foreach (var fetching in FetchAll([.. names.Where(name => !IsKnown(name))], cancellation))
            {
                await ((Task)fetching).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (fetching.Exception?.InnerException is not DamagedFileException)
                {
                    var file = await fetching;
                    positions[file.Name] = file.Header.Position;
                }
            }
        }
    }
}
