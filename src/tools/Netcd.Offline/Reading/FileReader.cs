using Netcd.Backup;
using Netcd.Base;
using Netcd.Inspect.Access;
using Netcd.Inspect.Reading;
using Netcd.State.Machine;
using Netcd.State.Machine.Requests;
using Netcd.Store.Indexing;
using Netcd.Store.Mvcc;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;

namespace Netcd.Offline.Reading;

/// <summary>
/// Reads a backup, or a stopped member's data directory including changes that are only in its log. Nothing on the disk
/// changes. The keys are kept in memory, as in a member, and so are the changes that the log adds to the database.
/// Values are read from the file.
/// </summary>
public sealed class FileReader : IStoreReader, IRawStore
{
    private const int KeysAtOnce = 256;
    private const int BytesAtOnce = 1 << 20;

    private readonly StoreSource _source;
    private readonly MvccStore _store;

    private FileReader(string name, StoreSource source, MvccStore store, int uncommittedEntries)
    {
        Name = name;
        _source = source;
        _store = store;
        UncommittedEntries = uncommittedEntries;
        Access = new StoredAccess(this, store.Backend);
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <summary>
    /// Number of entries at the end of the log that are left out because the other members may not have them. Zero for
    /// a backup, and for the only member of a cluster.
    /// </summary>
    public int UncommittedEntries { get; }

    /// <summary>The leases, users and roles.</summary>
    public IAccessReader Access { get; }

    /// <param name="tools">Receives progress reports.</param>
    /// <param name="path">
    /// A data directory, a backup, a copy of a database file, or a compressed file or an archive with one of these.
    /// </param>
    /// <param name="options">How to read it; null for the defaults.</param>
    /// <exception cref="StoreReadException">The store is missing, damaged, or used by a running member.</exception>
    public static FileReader Open(OfflineTools tools, string path, StoreFileOptions? options = null)
    {
        try
        {
            return LockWait.Run(tools.LockTimeout, () => OpenOnce(tools, path, options ?? new StoreFileOptions()));
        }
        catch (Exception problem) when (IsExpected(problem) || problem is InvariantException)
        {
            throw new StoreReadException(problem.Message, problem);
        }
    }

    /// <inheritdoc/>
    public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) =>
        new(new StoreSummary(_store.CurrentRevision, Math.Max(0, _store.CompactRevision), _store.Backend.SizeBytes));

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, CancellationToken cancellation) =>
        ReadKeys(span, revision, withValues, cancellation).ToAsyncEnumerable();

    /// <inheritdoc/>
    public Task<CountedKeys> ReadPageAsync(KeySpan span, long revision, int limit, CancellationToken cancellation)
    {
        revision = Readable(revision);
        List<StoredKey> keys = [.. ReadKeys(span, revision, withValues: false, cancellation).Take(limit)];
        var count = (long)keys.Count;
        if (keys.Count == limit)
        {
            using var cursor = _store.State.Index.OpenCursor(span.Start.Span, span.End.Span, revision);
            for (count = 0; cursor.MoveNext(); count++)
            {
                cancellation.ThrowIfCancellationRequested();
            }
        }

        return Task.FromResult(new CountedKeys(keys, count, revision));
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<KeyChange> ReadChangesAsync(
        KeySpan span, long first, long last, CancellationToken cancellation) =>
        ReadChanges(span, first, last, cancellation).ToAsyncEnumerable();

    /// <inheritdoc/>
    public IEnumerable<RawFile> RawFiles(CancellationToken cancellation) => _source.RawFiles();

    /// <summary>Returns the IDs of the members in the database, in hexadecimal.</summary>
    public IEnumerable<string> ReadMemberIds() => _source.MemberIds();

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _store.Backend.Dispose();
        _source.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>
    /// Selects records as a member does for a request. On <see cref="StoreStatus.Ok"/> the caller must release the
    /// selection.
    /// </summary>
    public StoreStatus Select(in RangeQuery query, out RangeSelection? selection) =>
        _store.Range(query, out selection);

    /// <exception cref="StoreReadException">The revision cannot be read.</exception>
    public void Require(StoreStatus status, long revision)
    {
        if (status != StoreStatus.Ok)
        {
            throw new StoreReadException(status == StoreStatus.Compacted
                ? $"revision {revision} has been compacted"
                : $"revision {revision} does not exist: the latest is {_store.CurrentRevision}")
            {
                IsCompacted = status == StoreStatus.Compacted,
            };
        }
    }

    internal static StoredKey Copy(in StoredKeyValue record, Revision revision, bool withValue) => new(
        record.Key.ToArray(),
        withValue ? record.Value.ToArray() : default,
        record.CreateRevision,
        revision.Main,
        record.Version,
        record.Lease.Value);

    private static FileReader OpenOnce(OfflineTools tools, string path, StoreFileOptions options)
    {
        var source = new StoreSource(path, options);
        try
        {
            source.Unpack(tools);
            return new FileReader(path, source, source.OpenStore(out var uncommitted), uncommitted);
        }
        catch
        {
            source.Dispose();
            throw;
        }
    }

    private long Readable(long revision)
    {
        revision = revision == 0 ? _store.CurrentRevision : revision;
        var status = revision > _store.CurrentRevision ? StoreStatus.FutureRevision
            : revision < _store.CompactRevision ? StoreStatus.Compacted : StoreStatus.Ok;
        Require(status, revision);
        return revision;
    }

    private IEnumerable<StoredKey> ReadKeys(
        KeySpan span, long revision, bool withValues, CancellationToken cancellation)
    {
        revision = Readable(revision);
        using var cursor = _store.State.Index.OpenCursor(span.Start.Span, span.End.Span, revision);
        var keys = new List<StoredKey>();
        do
        {
            cancellation.ThrowIfCancellationRequested();
            keys.Clear();
            Reading(() => Fill(keys, cursor, withValues));
            foreach (var key in keys)
            {
                yield return key;
            }
        }
        while (keys.Count > 0);
    }

    private void Fill(List<StoredKey> keys, KeyCursor cursor, bool withValues)
    {
        var view = _store.Backend.AcquireView();
        try
        {
            var locator = view.OpenLocator();
            var bytes = 0;
            while (keys.Count < KeysAtOnce && bytes < BytesAtOnce && cursor.MoveNext())
            {
                var revision = cursor.Current.Modified;
                locator.Locate(revision, cursor.Current.Checksum, out var location);
                var record = StoredKeyValue.Parse(view.ReadChecked(location));
                bytes += withValues ? record.Value.Length : 0;

                // A restore with a bumped revision creates a record without a key.
                if (!record.Key.IsEmpty)
                {
                    keys.Add(Copy(record, revision, withValues));
                }
            }
        }
        finally
        {
            view.Release();
        }
    }

    private IEnumerable<KeyChange> ReadChanges(
        KeySpan span, long first, long last, CancellationToken cancellation)
    {
        var collector = new ChangeCollector(span, cancellation);
        Revision? next = new Revision(Math.Max(first, _store.CompactRevision + 1), 0);
        while (next is { } from)
        {
            collector.Clear();
            Reading(() => _store.ReadRevisions(from, last, collector));
            foreach (var change in collector.Changes)
            {
                yield return change;
            }

            next = collector.Next;
        }
    }

    /// <summary>
    /// Calls <paramref name="read"/>, and turns errors of the files into a <see cref="StoreReadException"/>.
    /// </summary>
    public static void Reading(Action read)
    {
        try
        {
            read();
        }
        catch (Exception problem) when (IsExpected(problem))
        {
            throw new StoreReadException(problem.Message, problem);
        }
    }

    /// <summary>Whether an error comes from the files, and has a message for the user.</summary>
    public static bool IsExpected(Exception problem) => problem is OfflineException or CorruptionException
        or IOException or UnauthorizedAccessException or MemberStartException or UnsupportedEntryException
        or BackupException;
}
