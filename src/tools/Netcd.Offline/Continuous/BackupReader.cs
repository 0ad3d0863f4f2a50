using System.Runtime.CompilerServices;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Replay;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Inspect.Reading;
using Netcd.Offline.Reading;

namespace Netcd.Offline.Continuous;

/// <summary>
/// Reads a continuous backup as a store whose latest revision is a chosen moment. Its history reaches back to the start
/// of the span, whatever the cluster has compacted. Changes come from the segments. For keys, the database of a
/// revision is built in a temporary file.
/// </summary>
public sealed class BackupReader(OfflineTools tools, BackupArchive archive, RestorePoint point)
    : IStoreReader, IRawStore
{
    // Shared with the reader of the newest state.
    private DatabaseCache<TemporaryDatabase> Databases { get; init; } = new();

    public string Name => archive.Location;

    /// <summary>The newest state of this cluster, or of one that was restored from it.</summary>
    public IStoreReader Newest => archive.Catalog.Spans.Last(IsRelated) is var span
        && (span != point.Span || span.Last.Revision != point.Revision)
            ? new BackupReader(tools, archive, new RestorePoint(span, span.Last.Revision, span.Last.Time))
            {
                Databases = Databases,
            }
            : this;

    public IReadOnlyList<string> EarlierParts =>
    [
        .. archive.Catalog.Spans.TakeWhile(span => span != point.Span).Reverse()
            .Select(span => $"{FlagsOf(span)} selects {span}"
                + (IsRelated(span) ? "" : $", of another cluster ({span.ClusterId})")),
    ];

    /// <summary>Receives what the user should know about a database that was built.</summary>
    public Action<string>? Warn { get; init; }

    /// <summary>The display behind the tools' progress reports. This object disposes it.</summary>
    public IDisposable? Progress { get; init; }

    /// <summary>The times of the oldest revision and of the chosen one, or else of the part's end.</summary>
    public (DateTimeOffset First, DateTimeOffset Last) Times =>
        (point.Span.First.Time, point.Time ?? point.Span.Last.Time);

    private long Oldest => point.Span.First.Revision;

    public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) =>
        new(new StoreSummary(point.Revision, Oldest > 1 ? Oldest : 0, DatabaseBytes: 0));

    public async IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
    {
        revision = revision == 0 ? point.Revision : revision;
        var database = await AcquireAsync(revision, cancellation);
        try
        {
            await foreach (var key in database.Reader.ReadKeysAsync(span, revision, withValues, cancellation))
            {
                yield return key;
            }
        }
        finally
        {
            Databases.Release(database);
        }
    }

    public async Task<CountedKeys> ReadPageAsync(KeySpan span, long revision, int limit, CancellationToken cancellation)
    {
        revision = revision == 0 ? point.Revision : revision;
        var database = await AcquireAsync(revision, cancellation);
        try
        {
            return await database.Reader.ReadPageAsync(span, revision, limit, cancellation);
        }
        finally
        {
            Databases.Release(database);
        }
    }

    /// <summary>Returns the latest revision at a time, and what the user should know about it.</summary>
    /// <exception cref="StoreReadException">This part of the backup does not have the time.</exception>
    public async Task<(long Revision, string? Warning)> FindRevisionAsync(
        DateTimeOffset time, CancellationToken cancellation)
    {
        var request = new PointRequest(null, time, point.Span.Timeline, point.Span.ClusterId);
        var found = await ReadingAsync(() => new PointFinder(archive).FindAsync(request, cancellation));
        return found.Revision >= Oldest && found.Revision <= point.Revision
            ? (found.Revision, found.Warning)
            : throw new StoreReadException(
                $"that time has revision {found.Revision}, and this part of the backup has {Oldest} to "
                + $"{point.Revision}");
    }

    public async IAsyncEnumerable<KeyChange> ReadChangesAsync(
        KeySpan span, long first, long last, [EnumeratorCancellation] CancellationToken cancellation)
    {
        (first, last) = (Math.Max(first, Oldest + 1), Math.Min(last, point.Revision));
        List<ChangesName> names = [.. point.Span.Segments.Where(one => one.Last >= first && one.First <= last)];
        await using var segments = archive.ReadAsync(names, cancellation).GetAsyncEnumerator(cancellation);
        List<KeyChange> changes = [];
        for (var done = 1; await ReadingAsync(async () => await segments.MoveNextAsync()); done++)
        {
            changes.Clear();
            var (file, records) = segments.Current;
            FileReader.Reading(() => Collect(file.Name, records.Span, span, (first, last), changes));
            tools.Progress?.Invoke("reading the changes", done, names.Count);
            foreach (var change in changes)
            {
                yield return change;
            }
        }
    }

    /// <summary>Returns a store that has a revision; 0 means the chosen one. This object disposes it.</summary>
    /// <exception cref="StoreReadException">The revision cannot be read.</exception>
    public async Task<FileReader> OpenAsync(long revision, CancellationToken cancellation) =>
        (await AcquireAsync(revision == 0 ? point.Revision : revision, cancellation)).Reader;

    public IEnumerable<RawFile> RawFiles(CancellationToken cancellation) => BackupRawFiles.Of(archive, cancellation);

    public async ValueTask DisposeAsync()
    {
        await Databases.DisposeAsync();
        archive.Dispose();
        Progress?.Dispose();
    }

    private static void Collect(
        ChangesName name, ReadOnlySpan<byte> records, KeySpan span, (long First, long Last) range,
        List<KeyChange> changes)
    {
        for (var reader = new RecordReader(name, records); reader.MoveNext();)
        {
            var start = reader.Start;
            if (reader.Kind is RecordKind.Put or RecordKind.Deletion && start.Revision >= range.First
                && start.Revision <= range.Last && RecordedChange.Parse(name, reader) is var record
                && span.Contains(record.Key))
            {
                var key = FileReader.Copy(record, new Revision(start.Revision, reader.Sub), withValue: true);
                changes.Add(new KeyChange(start.Revision, reader.Kind == RecordKind.Deletion, key)
                {
                    Time = start.Time,
                    NotBefore = start.IsLate ? start.NotBefore : null,
                });
            }
        }
    }

    internal static async Task<T> ReadingAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (Exception problem) when (FileReader.IsExpected(problem))
        {
            throw new StoreReadException(
                problem is IOException full && NamelessFile.IsFull(full)
                    ? $"no room in {NamelessFile.Directory} to unpack the backup: set TMPDIR to a directory with "
                        + "more space"
                    : problem.Message,
                problem);
        }
    }

    private bool IsRelated(RestorableSpan span) =>
        span.ClusterId is null || point.Span.ClusterId is null || span.ClusterId == point.Span.ClusterId
        || archive.Catalog.Clusters.AreOneLineage;

    // A timeline alone selects its last span, with the keys that were deleted in it.
    private string FlagsOf(RestorableSpan span) => $"--timeline={span.Timeline}"
        + (span.Timeline != archive.Catalog.LastTimeline
            && span == archive.Catalog.Spans.Last(one => one.Timeline == span.Timeline)
                ? ""
                : $" --to-revision={span.Last.Revision}");

    private Task<TemporaryDatabase> AcquireAsync(long revision, CancellationToken cancellation)
    {
        if (revision < Oldest || revision > point.Revision)
        {
            throw new StoreReadException(
                $"revision {revision} is not in this part of the backup, which has {Oldest} to {point.Revision}. "
                + (archive.Catalog.Spans.LastOrDefault(span => span.Contains(revision)) is { } other
                    ? $"--timeline={other.Timeline} --to-revision={revision} selects it"
                    : "No other part has it"));
        }

        var wanted = revision == point.Revision ? point : new RestorePoint(point.Span, revision, Time: null);
        return Databases.AcquireAsync(
            one => one.Point.Span == point.Span && revision >= one.First && revision <= one.Point.Revision,
            () => ReadingAsync(() => BuildAsync(wanted, cancellation)));
    }

    private async Task<TemporaryDatabase> BuildAsync(RestorePoint wanted, CancellationToken cancellation)
    {
        var file = NamelessFile.Create();
        try
        {
            var path = NamelessFile.PathOf(file);
            var built = await new PointDatabase(tools, archive, wanted).BuildAsync(path, cancellation);
            foreach (var warning in built.Warnings)
            {
                Warn?.Invoke(warning);
            }

            var reader = FileReader.Open(tools, path);
            var first = (await reader.GetStateAsync(cancellation)).CompactRevision;
            return new TemporaryDatabase(wanted, first, file, reader);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>A database with the revisions from the first one to that of the point.</summary>
    private sealed record TemporaryDatabase(RestorePoint Point, long First, IDiskFile File, FileReader Reader)
        : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Reader.DisposeAsync();
            File.Dispose();
        }
    }
}
