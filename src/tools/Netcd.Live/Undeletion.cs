using System.Runtime.CompilerServices;
using Netcd.Base;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;

namespace Netcd.Live;

/// <summary>Finds deleted keys, and writes them back unless it is a dry run. It never overwrites a key.</summary>
/// <param name="source">A backup, or the cluster itself.</param>
/// <param name="target">The cluster. Its reader must be a <see cref="ClusterReader"/>.</param>
/// <param name="span">The keys.</param>
/// <param name="objects">Handles the objects of Kubernetes among them.</param>
public sealed class Undeletion(IStoreReader source, IRestoreTarget target, KeySpan span, DeletedObjects objects)
{
    // The objects of Kubernetes among the keys, each with the revision of its deletion.
    private readonly Dictionary<ReadOnlyMemory<byte>, long> _objects = new(KeyComparer.Instance);
    private long _leased;
    private string? _firstLeased;

    /// <summary>Whether keys are written. Otherwise they are only found.</summary>
    public bool Writes { get; init; }

    /// <summary>Whether the source is a backup.</summary>
    public bool IsFromBackup { get; init; }

    /// <summary>
    /// Whether only the keys at the given state's revision count, and not those that were deleted before.
    /// </summary>
    public bool IsOneMoment { get; init; }

    /// <summary>Whether keys come back that had a lease, and objects that Kubernetes does not need.</summary>
    public bool IsAll { get; init; }

    /// <summary>Names the keys that were left out because they had a lease; null if there are none.</summary>
    public string? LeaseNote => _leased == 0
        ? null
        : $"left out {_leased} {(_leased == 1 ? "key" : "keys")} that had a lease, such as {_firstLeased}. Without it "
            + "they would never expire, and a lock would block for good. To get one back, restore that key alone";

    /// <summary>Whether objects of Kubernetes were found, including those that are left out.</summary>
    public bool HasObjects => _objects.Count > 0;

    /// <summary>Leaves out the keys for which it returns false.</summary>
    public Func<StoredKey, bool> Selects { get; init; } = static _ => true;

    /// <summary>Whether a key that was found is an object of Kubernetes.</summary>
    public bool IsObject(StoredKey key) => _objects.ContainsKey(key.Key);

    /// <summary>
    /// Returns each key with the revision of its deletion, which is 0 if the state still has it, and with notes. Other
    /// keys are written on the way. For the objects, call <see cref="DeletedObjects.WriteAsync"/> afterwards.
    /// </summary>
    public IAsyncEnumerable<(StoredKey Key, long DeletedAt, IReadOnlyList<string> Notes)> RunAsync(
        StoreSummary state, CancellationToken cancellation)
    {
        var keys = new DeletedKeys(source, target.Reader, span, state);
        return RunAsync(
            IsFromBackup || IsOneMoment
                ? keys.ReadBackupAsync(withHistory: !IsOneMoment, cancellation)
                : keys.ReadOwnAsync((ClusterReader)target.Reader, cancellation),
            state.Revision,
            cancellation);
    }

    /// <summary>Does the same for keys that the caller has found in the source, up to a revision.</summary>
    internal async IAsyncEnumerable<(StoredKey Key, long DeletedAt, IReadOnlyList<string> Notes)> RunAsync(
        IAsyncEnumerable<(long DeletedAt, StoredKey Key)> found, long revision,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var (deletedAt, key) in found)
        {
            if (!Selects(key))
            {
                continue;
            }

            if (await objects.TryAddAsync(key, deletedAt == 0 ? revision : deletedAt - 1, cancellation))
            {
                _objects[key.Key.ToArray()] = deletedAt;
                continue;
            }

            // The lease itself is no help, even if it still runs: its owner has released the lock.
            if (key.Lease != 0 && !span.IsSingle && !IsAll)
            {
                _leased++;
                _firstLeased ??= VisibleText.Of(key.Key.Span);
                continue;
            }

            yield return (key, deletedAt, []);
            await (Writes ? target.AddAsync(key, cancellation) : Task.CompletedTask);
        }

        await target.FlushAsync(cancellation);
        foreach (var (key, notes) in await objects.PlanAsync(span.IsSingle, IsAll, cancellation))
        {
            yield return (key, _objects[key.Key], notes);
        }
    }
}
