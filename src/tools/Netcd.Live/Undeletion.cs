using System.Runtime.CompilerServices;
using Netcd.Base;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Restoring;
using Netcd.Inspect.Reading;

namespace Netcd.Live;

/// <summary>Finds deleted keys, and writes them back unless it is a dry run. It never overwrites a key.</summary>
/// <param name="source">A backup, or the cluster itself.</param>
/// <param name="target">The cluster.</param>
/// <param name="span">The keys.</param>
/// <param name="objects">Handles the objects of Kubernetes among them.</param>
public sealed class Undeletion(IStoreReader source, KeyRestorer target, KeySpan span, DeletedObjects objects)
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

    /// <summary>Whether a key that is named alone, and is no lock, comes back after its lease has ended.</summary>
    public bool OutlivesLease { get; init; } = true;

    /// <summary>Names the keys that were left out because they had a lease; null if there are none.</summary>
    public string? LeaseNote => _leased == 0
        ? null
        : span.IsSingle ? $"left out {_firstLeased}, which had a lease. It may be a lock that nobody would release. "
            + $"etcdctl restores it with --{RemadeObjects.AllFlag}"
        : $"left out {_leased} {(_leased == 1 ? "key" : "keys")} that had a lease, such as {_firstLeased}. Without it "
            + "they would never expire, and a lock would block for good. Restore such a key alone, or give etcdctl "
            + $"--{RemadeObjects.AllFlag}";

    /// <summary>Whether objects of Kubernetes were found, including those that are left out.</summary>
    public bool HasObjects => _objects.Count > 0;

    /// <summary>Leaves out the keys for which it returns false.</summary>
    public Func<StoredKey, bool> Selects { get; init; } = static _ => true;

    /// <summary>Whether a key that was found is an object of Kubernetes.</summary>
    public bool IsObject(StoredKey key) => _objects.ContainsKey(key.Key);

    /// <summary>
    /// Returns the keys that come back. For objects, call <see cref="DeletedObjects.WriteAsync"/> afterwards. The other
    /// keys are written on the way.
    /// </summary>
    public IAsyncEnumerable<RestoredKey> RunAsync(StoreSummary state, CancellationToken cancellation)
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
    internal async IAsyncEnumerable<RestoredKey> RunAsync(
        IAsyncEnumerable<(long DeletedAt, StoredKey Key)> found, long revision,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var (deletedAt, key) in found)
        {
            if (!Selects(key))
            {
                continue;
            }

            // The owner of a lock has released it, so even a lease that still runs is no help.
            var isUnsafe = key.Lease != 0 && !IsAll && (!span.IsSingle || FormerLeases.IsLock(key)
                || (!OutlivesLease && await target.Leases.IfRunningAsync(key.Lease, cancellation) == 0));
            if (!(isUnsafe && span.IsSingle)
                && await objects.TryAddAsync(key, deletedAt == 0 ? revision : deletedAt - 1, cancellation))
            {
                _objects[key.Key.ToArray()] = deletedAt;
                continue;
            }

            if (isUnsafe)
            {
                _leased++;
                _firstLeased ??= VisibleText.Of(key.Key.Span);
                continue;
            }

            var restored = await DescribeAsync(key, deletedAt, [], cancellation);
            yield return restored;
            var write = new GuardedWrite(key.Key, 0) { Value = key.Value, Lease = restored.Lease };
            await (Writes ? target.AddAsync(write, cancellation) : Task.CompletedTask);
        }

        await target.FlushAsync(cancellation);
        foreach (var (key, notes) in await objects.PlanAsync(span.IsSingle, IsAll, cancellation))
        {
            yield return await DescribeAsync(key, _objects[key.Key], notes, cancellation);
        }
    }

    private async ValueTask<RestoredKey> DescribeAsync(
        StoredKey key, long deletedAt, IReadOnlyList<string> notes, CancellationToken cancellation)
    {
        var lease = await target.Leases.IfRunningAsync(key.Lease, cancellation);
        return new RestoredKey(key, deletedAt, lease, key.Lease == 0 ? notes
            : [.. notes, lease == 0 ? "comes back without its lease" : "comes back with its lease, and ends with it"]);
    }
}
