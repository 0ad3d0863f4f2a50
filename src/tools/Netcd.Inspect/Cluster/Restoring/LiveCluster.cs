using System.Text;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>Looks up objects in the store that a restore writes to, and among those that it writes.</summary>
internal sealed class LiveCluster(
    IStoreReader reader, KindTable kinds, List<RestoreStep> steps, CancellationToken cancellation)
{
    private readonly Dictionary<string, RestoreStep> _steps =
        steps.ToDictionary(step => step.Item.Key, StringComparer.Ordinal);

    private readonly Dictionary<string, Task<SavedObject?>> _found = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<ApiResource>> _resources = new(StringComparer.Ordinal);

    public KindTable Kinds => kinds;

    /// <summary>Whether <see cref="IfAllowedAsync"/> has skipped something.</summary>
    public bool WasDenied { get; private set; }

    /// <summary>Runs a check, unless it needs keys that the user has no permission for.</summary>
    public async Task IfAllowedAsync(Func<Task> check)
    {
        try
        {
            await check();
        }
        catch (StoreReadException problem) when (problem.IsDenied)
        {
            WasDenied = true;
        }
    }

    /// <summary>Returns the step that writes an object; null if none does.</summary>
    /// <param name="near">An object of the same cluster.</param>
    /// <param name="path">The key below the prefix.</param>
    public RestoreStep? Planned(SavedObject near, string path) =>
        _steps.GetValueOrDefault($"{PrefixOf(near)}/{path}") is { IsWritten: true } step ? step : null;

    /// <summary>Returns an object of the store as it was when it was first asked for; null if there was none.</summary>
    public Task<SavedObject?> FindAsync(SavedObject near, string path)
    {
        var key = $"{PrefixOf(near)}/{path}";
        if (!_found.TryGetValue(key, out var item))
        {
            _found[key] = item = ReadAsync();
        }

        return item;

        async Task<SavedObject?> ReadAsync() =>
            await reader.FindAsync(Encoding.UTF8.GetBytes(key), 0, cancellation) is { } stored
                ? SavedObject.At(stored, PrefixOf(near), kinds)
                : null;
    }

    /// <summary>Reads objects in pages, before <see cref="FindAsync"/> would ask for them one by one.</summary>
    public async Task ReadAheadAsync(IEnumerable<(SavedObject Near, string Path)> paths)
    {
        var wanted = paths.Where(one => Planned(one.Near, one.Path) is null)
            .Select(static one => (Prefix: PrefixOf(one.Near), Key: $"{PrefixOf(one.Near)}/{one.Path}"))
            .Distinct().Where(one => !_found.ContainsKey(one.Key)).ToList();
        try
        {
            await foreach (var (index, stored) in reader.FindEachAsync(
                [.. wanted.Select(static one => new KeyAt(Encoding.UTF8.GetBytes(one.Key), 0))], cancellation).Index())
            {
                _found[wanted[index].Key] =
                    Task.FromResult(stored is null ? null : SavedObject.At(stored, wanted[index].Prefix, kinds));
            }
        }
        catch (StoreReadException problem) when (problem.IsDenied)
        {
            // The check that needs such an object finds that out itself.
        }
    }

    /// <summary>Returns the store's object with the same key for each object; null if there is none.</summary>
    public IAsyncEnumerable<SavedObject?> FindSameAsync(List<SavedObject> items) =>
        reader.FindEachAsync([.. items.Select(static item => new KeyAt(item.Stored.Key, 0))], cancellation)
            .Select((stored, index) => stored is null ? null : items[index].With(stored));

    /// <summary>
    /// Whether another store is known to be of another cluster. The ID of kube-system tells them apart.
    /// </summary>
    public async Task<bool> DiffersFromAsync(IStoreReader other, SavedObject near) =>
        await FindAsync(near, $"{ResourceWords.Namespaces}/kube-system") is { } own
        && await other.FindAsync(own.Stored.Key, 0, cancellation) is { } theirs
        && own.With(theirs).Uid != own.Uid;

    /// <summary>Reads the store's objects of the same resource, in all namespaces.</summary>
    public IAsyncEnumerable<StoredKey> ReadAlikeAsync(SavedObject item)
    {
        var length = item.Place.Name.Length + (item.Place.Namespace is "" ? 0 : item.Place.Namespace.Length + 1);
        var span = KeySpan.Prefix(Encoding.UTF8.GetBytes(item.Key[..^length]));
        return reader.ReadKeysAsync(span, 0, withValues: true, cancellation);
    }

    /// <summary>Returns the path of an object's owner; null if the owner's kind is unknown.</summary>
    public async Task<string?> PathOfAsync(SavedObject item, ObjectOwner owner)
    {
        var prefix = PrefixOf(item);
        if (!_resources.TryGetValue(prefix, out var resources))
        {
            List<ApiResource> custom = [];
            await IfAllowedAsync(async () =>
                custom.AddRange(await new ClusterRegistry(reader, prefix, kinds, 0).CustomAsync(cancellation)));
            _resources[prefix] = resources =
            [
                .. kinds.Resources.Select(ApiResource.Of),
                .. custom,
                .. steps.Where(step => step.Item is { Resource: ResourceWords.Definitions, Problem: null })
                    .Select(step => ApiResource.Of(step.Item.Read())),
            ];
        }

        var group = owner.ApiVersion[..Math.Max(0, owner.ApiVersion.IndexOf('/', StringComparison.Ordinal))];
        return resources.Find(one => one.Kind == owner.Kind && one.Group == group) is { } resource
            ? $"{resource.Place}/{(resource.IsNamespaced ? $"{item.Place.Namespace}/" : "")}{owner.Name}"
            : null;
    }

    private static string PrefixOf(SavedObject item) =>
        item.Prefix == RegistryPrefix.SecondOfOpenShift ? RegistryPrefix.FirstOfOpenShift : item.Prefix;
}
