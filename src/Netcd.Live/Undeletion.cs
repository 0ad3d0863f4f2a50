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
    /// <summary>Whether keys are written. Otherwise they are only found.</summary>
    public bool Writes { get; init; }

    /// <summary>Whether the source is a backup.</summary>
    public bool IsFromBackup { get; init; }

    /// <summary>
    /// Whether only the keys of the backup's latest revision count, and not those that it had before.
    /// </summary>
    public bool IsOneMoment { get; init; }

    /// <summary>Whether objects come back that Kubernetes does not need, or that may harm it.</summary>
    public bool IsAll { get; init; }

    /// <summary>Whether objects of Kubernetes were found, including those that are left out.</summary>
    public bool HasObjects { get; private set; }

    /// <summary>
    /// Returns each key with the revision of its deletion, which is 0 if the backup still has it, and with notes. Other
    /// keys are written on the way. For the objects, call <see cref="DeletedObjects.WriteAsync"/> afterwards.
    /// </summary>
    public async IAsyncEnumerable<(StoredKey Key, long DeletedAt, IReadOnlyList<string> Notes)> RunAsync(
        StoreSummary state, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var deletions = new Dictionary<ReadOnlyMemory<byte>, long>(KeyComparer.Instance);
        var keys = new DeletedKeys(source, target.Reader, span, state);
        await foreach (var (deletedAt, key) in IsFromBackup
            ? keys.ReadBackupAsync(withHistory: !IsOneMoment, cancellation)
            : keys.ReadOwnAsync((ClusterReader)target.Reader, cancellation))
        {
            if (await objects.TryAddAsync(key, deletedAt == 0 ? state.Revision : deletedAt - 1, cancellation))
            {
                deletions[key.Key.ToArray()] = deletedAt;
                HasObjects = true;
                continue;
            }

            yield return (key, deletedAt, []);
            await (Writes ? target.AddAsync(key, cancellation) : Task.CompletedTask);
        }

        await target.FlushAsync(cancellation);
        foreach (var (key, notes) in await objects.PlanAsync(span.IsSingle, IsAll, cancellation))
        {
            yield return (key, deletions[key.Key], notes);
        }
    }
}
