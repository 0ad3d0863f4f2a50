using System.Runtime.CompilerServices;
using System.Text;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Tests;

/// <summary>A small store in memory with its whole history, for commands that read a store.</summary>
internal sealed class FakeStore : IStoreReader
{
    private readonly List<KeyChange> _changes = [];
    private long _compactRevision;

    public string Name => "fake";

    /// <summary>The size that the store reports.</summary>
    public long DatabaseBytes { get; init; } = 10_000;

    public IReadOnlyList<string> EarlierParts { get; init; } = [];

    public bool IsDisposed { get; private set; }

    private long Revision => _changes.Count == 0 ? 1 : _changes[^1].Revision;

    public FakeStore Put(string key, string value, long lease = 0) => Put(key, Encoding.UTF8.GetBytes(value), lease);

    public FakeStore Put(string key, byte[] value, long lease = 0)
    {
        var before = Find(Encoding.UTF8.GetBytes(key), Revision);
        var revision = Revision + 1;
        _changes.Add(new KeyChange(revision, IsDeletion: false, new StoredKey(
            Encoding.UTF8.GetBytes(key), value, before?.CreateRevision ?? revision, revision, (before?.Version ?? 0) + 1,
            lease)));
        return this;
    }

    public FakeStore Delete(string key)
    {
        var revision = Revision + 1;
        _changes.Add(new KeyChange(
            revision, IsDeletion: true, new StoredKey(Encoding.UTF8.GetBytes(key), default, 0, revision, 0, 0)));
        return this;
    }

    /// <summary>Lets revisions pass in which only another key changes.</summary>
    public FakeStore Pass(long revisions)
    {
        var revision = Revision + revisions;
        _changes.Add(new KeyChange(revision, IsDeletion: false, new StoredKey("idle"u8.ToArray(), default, 1, revision, 1, 0)));
        return this;
    }

    public FakeStore Compact(long revision)
    {
        _compactRevision = revision;
        return this;
    }

    public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) =>
        ValueTask.FromResult(new StoreSummary(Revision, _compactRevision, DatabaseBytes));

    public async IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await Task.Yield();
        revision = revision == 0 ? Revision : revision;
        if (revision < _compactRevision)
        {
            throw new StoreReadException($"revision {revision} has been compacted");
        }

        var keys = _changes.Select(change => change.Key.Key).Where(key => span.Contains(key.Span))
            .DistinctBy(key => Convert.ToHexString(key.Span))
            .OrderBy(key => Convert.ToHexString(key.Span), StringComparer.Ordinal);
        foreach (var key in keys)
        {
            cancellation.ThrowIfCancellationRequested();
            if (Find(key, revision) is { } found)
            {
                yield return withValues ? found : found with { Value = default };
            }
        }
    }

    public async IAsyncEnumerable<KeyChange> ReadChangesAsync(
        KeySpan span, long first, long last, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await Task.Yield();
        first = Math.Max(first, _compactRevision + 1);
        foreach (var change in _changes.Where(change => change.Revision >= first && change.Revision <= last))
        {
            if (span.Contains(change.Key.Key.Span))
            {
                yield return change;
            }
        }
    }

    public ValueTask DisposeAsync()
    {
        IsDisposed = true;
        return ValueTask.CompletedTask;
    }

    private StoredKey? Find(ReadOnlyMemory<byte> key, long revision) =>
        _changes.LastOrDefault(change => change.Revision <= revision && change.Key.Key.Span.SequenceEqual(key.Span))
            is { IsDeletion: false } change ? change.Key : null;
}
