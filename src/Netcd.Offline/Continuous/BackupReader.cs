using System.Runtime.CompilerServices;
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
    // Each database with the last revision in it.
    private readonly List<(long Last, IDiskFile File, FileReader Reader)> _built = [];

    public string Name => archive.Location;

    /// <summary>Receives what the user should know about a database that was built.</summary>
    public Action<string>? Warn { get; init; }

    /// <summary>The display behind the tools' progress reports. This object disposes it.</summary>
    public IDisposable? Progress { get; init; }

    private long Oldest => point.Span.First.Revision;

    public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) =>
        new(new StoreSummary(point.Revision, Oldest > 1 ? Oldest : 0, DatabaseBytes: 0));

    public async IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
    {
        revision = revision == 0 ? point.Revision : revision;
        var reader = await OpenAsync(revision, cancellation);
        await foreach (var key in reader.ReadKeysAsync(span, revision, withValues, cancellation))
        {
            yield return key;
        }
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
    public async Task<FileReader> OpenAsync(long revision, CancellationToken cancellation)
    {
        revision = revision == 0 ? point.Revision : revision;
        if (revision < Oldest || revision > point.Revision)
        {
            throw new StoreReadException(
                $"revision {revision} is not in this part of the backup, which has {Oldest} to {point.Revision}. "
                + "--to-revision selects another part");
        }

        foreach (var (last, _, reader) in _built)
        {
            if (revision <= last && revision >= (await reader.GetStateAsync(cancellation)).CompactRevision)
            {
                return reader;
            }
        }

        var wanted = revision == point.Revision ? point : new RestorePoint(point.Span, revision, Time: null);
        return await ReadingAsync(() => BuildAsync(wanted, cancellation));
    }

    public IEnumerable<RawFile> RawFiles(CancellationToken cancellation) => BackupRawFiles.Of(archive, cancellation);

    public async ValueTask DisposeAsync()
    {
        foreach (var (_, file, reader) in _built)
        {
            await reader.DisposeAsync();
            file.Dispose();
        }

        _built.Clear();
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

    private async Task<FileReader> BuildAsync(RestorePoint wanted, CancellationToken cancellation)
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
            _built.Add((wanted.Revision, file, reader));
            return reader;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }
}
