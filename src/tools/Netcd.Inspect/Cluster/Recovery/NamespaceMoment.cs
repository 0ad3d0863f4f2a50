using System.Globalization;
using System.Text;
using Netcd.Base.GoSyntax;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Recovery;

/// <summary>
/// Finds the revision at which a namespace was whole: the chosen one, or the last before its deletion.
/// </summary>
/// <param name="registry">The source, at the chosen revision.</param>
/// <param name="space">The namespace.</param>
/// <param name="tell">Receives what the user should know.</param>
internal sealed class NamespaceMoment(ClusterRegistry registry, string space, Action<string> tell)
{
    // Most deletions are recent, and a continuous backup may have days of changes. So the search goes back in steps.
    private const long FirstStep = 100_000;

    // "kubectl delete -f" and "helm uninstall" delete many objects, with at most this many revisions between two.
    private const long PauseRevisions = 1000;

    private readonly byte[] _key = Encoding.UTF8.GetBytes($"{registry.Prefix}/namespaces/{space}");

    // The revisions in which the namespace was whole, as far as the source has them.
    private (long First, long Last) _life;
    private bool _isCutOff;
    private bool _hasTold;

    /// <summary>The revision that <see cref="FindAsync"/> has found.</summary>
    public long Revision => _life.Last;

    private IStoreReader Reader => registry.Reader;

    private string Name => $"namespace {GoText.Quote(space)}";

    /// <exception cref="StoreReadException">The source has no such revision.</exception>
    public async Task<long> FindAsync(CancellationToken cancellation)
    {
        var state = await Reader.GetStateAsync(cancellation);
        var (oldest, chosen) = (state.CompactRevision, registry.Revision == 0 ? state.Revision : registry.Revision);
        var present = await Reader.FindAsync(_key, chosen, cancellation);
        if (present is not null && IsWhole(present))
        {
            var created = present.CreateRevision;
            if (await FindDeletionAsync(Math.Max(oldest, created - FirstStep), created - 1, cancellation)
                is { } earlier)
            {
                tell($"The {Name} was deleted at {When(earlier)}, and exists again since revision {created}. "
                    + $"--rev={earlier.Revision - 1} selects its state before the deletion.");
            }

            (_life, _isCutOff) = ((Math.Max(oldest, created), chosen), created <= oldest);
            return chosen;
        }

        var deletion = await FindDeletionAsync(oldest, chosen, cancellation) ?? throw new StoreReadException(
            (present is null ? $"{Name} not found in" : $"the deletion of {Name} began before the history of")
            + $" {Reader.Name}, revisions {Math.Max(oldest, 1)} to {chosen}"
            + (Reader.UnreadParts() is { Length: > 0 } parts ? parts : ": use a backup from before its deletion"));
        tell($"The deletion of {Name} began at {When(deletion)}. Using revision {deletion.Revision - 1}.");
        var start = (await Reader.FindAsync(_key, deletion.Revision - 1, cancellation))?.CreateRevision ?? 0;
        (_life, _isCutOff) = ((Math.Max(oldest, start), deletion.Revision - 1), start <= oldest);
        await TellOfDeletedAsync(Math.Max(_life.First, _life.Last - FirstStep), cancellation);
        return _life.Last;
    }

    /// <summary>
    /// For a result that cannot be what the user wants: says where the missing objects are, unless that has been said.
    /// This may read the whole history.
    /// </summary>
    public async Task TellOfMissingAsync(CancellationToken cancellation)
    {
        if (!_hasTold)
        {
            await TellOfDeletedAsync(_life.First, cancellation);
        }

        if (!_hasTold && _isCutOff)
        {
            tell($"The history of {Reader.Name} begins at revision {_life.First}, and lacks objects that were deleted "
                + $"before.{Reader.UnreadParts()}");
        }

        _hasTold = true;
    }

    private static string When(KeyChange change) => $"revision {change.Revision}" + (change.Time is { } time
        ? time.UtcDateTime.ToString(" (yyyy-MM-dd HH:mm:ss 'UTC')", CultureInfo.InvariantCulture)
        : "");

    private bool IsWhole(StoredKey key)
    {
        var place = new RegistryPlace(ResourceWords.Namespaces, "", "", space);
        var item = new SavedObject(key, registry.Prefix, place, registry.Kinds);
        return item.Problem is null
            ? !item.IsMarked
            : throw new StoreReadException($"cannot read {Name}: {item.Problem}");
    }

    // Returns the last change after a revision that marked or deleted the whole namespace.
    private async Task<KeyChange?> FindDeletionAsync(long after, long last, CancellationToken cancellation)
    {
        KeyChange? next = null;
        for (var step = FirstStep; last > after; step *= 4)
        {
            var start = Math.Max(after, last - step);
            var changes = await Reader.ReadChangesAsync(KeySpan.Single(_key), start + 1, last, cancellation)
                .ToListAsync(cancellation);
            foreach (var change in Enumerable.Reverse(changes))
            {
                if (!change.IsDeletion && IsWhole(change.Key))
                {
                    return next;
                }

                next = change;
            }

            // A namespace is rarely written, so its last whole state may be much older than its deletion.
            if (next is not null && await Reader.FindAsync(_key, next.Revision - 1, cancellation) is { } before
                && IsWhole(before))
            {
                return next;
            }

            last = start;
        }

        return null;
    }

    // Names the last run of deletions after a revision.
    private async Task TellOfDeletedAsync(long oldest, CancellationToken cancellation)
    {
        for (var (step, after) = (4 * PauseRevisions, _life.Last); after > oldest; step *= 4)
        {
            after = Math.Max(oldest, _life.Last - step);
            var deleted = await ReadDeletionsAsync(after, cancellation);
            var count = deleted.TakeWhile(
                (change, index) => index == 0 || deleted[index - 1].Revision - change.Revision <= PauseRevisions)
                    .Count();
            if (count > 0 && deleted[count - 1] is var first
                && (after == oldest || first.Revision - after > PauseRevisions))
            {
                tell($"{count} of its objects had been deleted before, the first at {When(first)}. "
                    + $"--rev={first.Revision - 1} includes them.");
                _hasTold = true;
                return;
            }
        }
    }

    // Returns the deletions of objects that were not created again, newest first.
    private async Task<List<KeyChange>> ReadDeletionsAsync(long after, CancellationToken cancellation)
    {
        var deleted = new Dictionary<RegistryPlace, KeyChange>();
        await foreach (var change in Reader.ReadChangesAsync(registry.Everything, after + 1, _life.Last, cancellation))
        {
            if (RegistryKey.TryParse(Encoding.UTF8.GetString(change.Key.Key.Span), registry.Prefix, out var place)
                && place.Namespace == space && !RemadeObjects.ComesAndGoes(place.Resource)
                && !deleted.Remove(place) && change.IsDeletion)
            {
                deleted.Add(place, change);
            }
        }

        return [.. deleted.Values.OrderByDescending(change => change.Revision)];
    }
}
