using System.Runtime.CompilerServices;
using Netcd.CommandLine.Output;
using Netcd.Inspect.Reading;

namespace Netcd.Commands;

/// <summary>Reads from another reader, and shows how much has been read.</summary>
internal sealed class ReportingReader(IStoreReader store, ProgressBar progress) : IStoreReader
{
    private long _read;

    public string Name => store.Name;

    public IStoreReader Newest => new ReportingReader(store.Newest, progress);

    public IReadOnlyList<string> EarlierParts => store.EarlierParts;

    public int UnconfirmedHistories => store.UnconfirmedHistories;

    public ValueTask<StoreSummary> GetStateAsync(CancellationToken cancellation) => store.GetStateAsync(cancellation);

    public async IAsyncEnumerable<StoredKey> ReadKeysAsync(
        KeySpan span, long revision, bool withValues, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var key in store.ReadKeysAsync(span, revision, withValues, cancellation))
        {
            progress.Report("reading", ++_read, "keys");
            yield return key;
        }
    }

    public IAsyncEnumerable<StoredKey?> FindEachAsync(IReadOnlyList<KeyAt> keys, CancellationToken cancellation) =>
        store.FindEachAsync(keys, cancellation).Select(key =>
        {
            progress.Report("reading", ++_read, "keys");
            return key;
        });

    public async IAsyncEnumerable<KeyChange> ReadChangesAsync(
        KeySpan span, long first, long last, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var change in store.ReadChangesAsync(span, first, last, cancellation))
        {
            progress.Report("reading", ++_read, "changes");
            yield return change;
        }
    }

    /// <summary>Does nothing, because the caller disposes the store.</summary>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
