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

    // "kubectl delete -f" and "helm uninstall" delete objects shortly before their namespace.
    private const long PreludeRevisions = 1000;

    private readonly byte[] _key = Encoding.UTF8.GetBytes($"{registry.Prefix}/namespaces/{space}");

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

            return chosen;
        }

        var deletion = await FindDeletionAsync(oldest, chosen, cancellation) ?? throw new StoreReadException(
            (present is null ? $"{Name} not found in" : $"the deletion of {Name} began before the history of")
            + $" {Reader.Name}, revisions {Math.Max(oldest, 1)} to {chosen}: use a backup from before its deletion");
        tell($"The deletion of {Name} began at {When(deletion)}. Using revision {deletion.Revision - 1}.");
        await TellOfPreludeAsync(Math.Max(oldest, deletion.Revision - PreludeRevisions), deletion, cancellation);
        return deletion.Revision - 1;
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

    private async Task TellOfPreludeAsync(long after, KeyChange deletion, CancellationToken cancellation)
    {
        var deleted = new Dictionary<RegistryPlace, KeyChange>();
        await foreach (var change in Reader.ReadChangesAsync(
            registry.Everything, after + 1, deletion.Revision - 1, cancellation))
        {
            if (change.Key.Key.Span.SequenceEqual(_key) && change.IsDeletion)
            {
                // Those objects belonged to an earlier namespace of this name.
                deleted.Clear();
            }
            else if (RegistryKey.TryParse(Encoding.UTF8.GetString(change.Key.Key.Span), registry.Prefix, out var place)
                && place.Namespace == space && !RemadeObjects.ComesAndGoes(place.Resource)
                && !deleted.Remove(place) && change.IsDeletion)
            {
                deleted.Add(place, change);
            }
        }

        if (deleted.Values.MinBy(change => change.Revision) is { } first)
        {
            tell($"{deleted.Count} of its objects had been deleted shortly before, the first at {When(first)}. "
                + $"--rev={first.Revision - 1} includes them.");
        }
    }
}
