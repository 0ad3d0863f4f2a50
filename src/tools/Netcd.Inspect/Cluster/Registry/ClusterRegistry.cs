using System.Runtime.CompilerServices;
using System.Text;
using Netcd.Base;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>The objects that an API server keeps in a store, at one revision. Not thread safe.</summary>
public sealed class ClusterRegistry(IStoreReader reader, string prefix, KindTable kinds, long revision)
{
    public const string DefinitionPlace = "apiextensions.k8s.io/customresourcedefinitions";

    // The resources of "get all", in kubectl's order.
    private static readonly string[] AllWords =
    [
        "pods", "replicationcontrollers", "services", "daemonsets.apps", "deployments.apps", "replicasets.apps",
        "statefulsets.apps", "horizontalpodautoscalers.autoscaling", "cronjobs.batch", "jobs.batch",
    ];

    private readonly Dictionary<string, ApiResource> _resourcesByName = new(StringComparer.Ordinal);

    // Null until custom resources are needed.
    private List<ApiResource>? _custom;

    public IStoreReader Reader => reader;

    /// <summary>The API server's prefix without a slash at the end, such as <c>/registry</c>.</summary>
    public string Prefix => prefix;

    public KindTable Kinds => kinds;

    /// <summary>The revision to read; 0 means the latest.</summary>
    public long Revision => revision;

    /// <summary>The span of all keys below the prefix.</summary>
    public KeySpan Everything => KeySpan.Prefix(Encoding.UTF8.GetBytes($"{prefix}/"));

    /// <summary>Whether the user named the prefix. No other prefix is read then.</summary>
    internal bool IsPrefixGiven { get; init; }

    /// <summary>Returns the registry below a prefix; if that is null, the prefix is searched.</summary>
    public static async Task<ClusterRegistry> OpenAsync(
        IStoreReader reader, string? prefix, KindTable kinds, long revision, CancellationToken cancellation)
    {
        var found = prefix is null
            ? await RegistryPrefix.FindAsync(reader, revision, cancellation)
            : RegistryPrefix.Normalize(prefix);
        return new ClusterRegistry(reader, found, kinds, revision) { IsPrefixGiven = prefix is not null };
    }

    /// <summary>Searches the prefix; null if the store has no objects of Kubernetes.</summary>
    public static Task<string?> FindPrefixAsync(IStoreReader reader, CancellationToken cancellation) =>
        RegistryPrefix.SearchAsync(reader, revision: 0, cancellation);

    /// <summary>Returns the registry at another revision.</summary>
    public ClusterRegistry At(long other) => new(reader, prefix, kinds, other) { IsPrefixGiven = IsPrefixGiven };

    /// <summary>Returns this registry, and then OpenShift's second one unless the user has named a prefix.</summary>
    public IReadOnlyList<ClusterRegistry> Parts() => prefix == RegistryPrefix.FirstOfOpenShift && !IsPrefixGiven
        ? [this, new ClusterRegistry(reader, RegistryPrefix.SecondOfOpenShift, kinds, revision)]
        : [this];

    /// <summary>Returns the <see cref="Parts"/> at one fixed revision.</summary>
    public async Task<IReadOnlyList<ClusterRegistry>> FixedPartsAsync(CancellationToken cancellation) =>
        At(revision > 0 ? revision : (await reader.GetStateAsync(cancellation)).Revision).Parts();

    /// <summary>Reads all keys below the prefix.</summary>
    internal IAsyncEnumerable<StoredKey> ReadAllAsync(bool withValues, CancellationToken cancellation) =>
        reader.ReadKeysAsync(Everything, revision, withValues, cancellation);

    /// <summary>Decrypts a key of another store, if keys for that were given.</summary>
    public StoredKey Decrypt(StoredKey key) => reader is DecryptingReader keys ? keys.Decrypt(key) : key;

    /// <summary>Finds the resources that a word of kubectl means: one for most words, several for <c>all</c>.</summary>
    /// <returns>An empty list if the word is unknown.</returns>
    public async ValueTask<IReadOnlyList<ApiResource>> FindAsync(string word, CancellationToken cancellation)
    {
        if (word == "all")
        {
            var custom = (await CustomAsync(cancellation)).Where(item => item.IsInAll);
            return [.. AllWords.Select(FindBuiltIn).OfType<ApiResource>(), .. custom.Select(one => one.AsServed(word))];
        }

        return await new ResourceSearch(this).FindAsync(word, cancellation) is { } found ? [found] : [];
    }

    /// <summary>Returns the resources that custom resource definitions add.</summary>
    public async ValueTask<IReadOnlyList<ApiResource>> CustomAsync(CancellationToken cancellation)
    {
        if (_custom is not null)
        {
            return _custom;
        }

        var custom = new List<ApiResource>();
        var span = KeySpan.Prefix(Encoding.UTF8.GetBytes($"{prefix}/{DefinitionPlace}/"));
        await foreach (var key in reader.ReadKeysAsync(span, revision, withValues: true, cancellation))
        {
            if (ObjectReader.Read(key.Readable, kinds)?.Content is { } content)
            {
                custom.Add(ApiResource.Of(new ObjectPart(content)));
            }
        }

        return _custom = custom;
    }

    /// <summary>Returns the span of the keys of a resource's objects.</summary>
    /// <param name="resource">The resource.</param>
    /// <param name="space">The namespace; empty for all namespaces.</param>
    public KeySpan SpanOf(ApiResource resource, string space) =>
        KeySpan.Prefix(Encoding.UTF8.GetBytes($"{prefix}/{resource.FolderOf(space)}"));

    /// <summary>Reads the objects of a resource in the order of their keys, without decoding them.</summary>
    public IAsyncEnumerable<RegistryObject> ReadStoredAsync(
        ApiResource resource, string space, CancellationToken cancellation) =>
        ReadStoredAsync(resource, space, from: default, cancellation);

    /// <summary>The same, from a key on if that is among them.</summary>
    public async IAsyncEnumerable<RegistryObject> ReadStoredAsync(
        ApiResource resource, string space, ReadOnlyMemory<byte> from,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var start = prefix.Length + resource.Place.Length + 2;
        var span = SpanOf(resource, space);
        span = span.Contains(from.Span) ? span with { Start = from } : span;
        await foreach (var key in reader.ReadKeysAsync(span, revision, withValues: true, cancellation))
        {
            yield return Find(resource, Encoding.UTF8.GetString(key.Key.Span)[start..], key);
        }
    }

    /// <summary>Reads and decodes the objects of a resource, in key order.</summary>
    public async IAsyncEnumerable<RegistryObject> ReadAsync(
        ApiResource resource, string space, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var item in ReadStoredAsync(resource, space, cancellation))
        {
            yield return item.Decode(kinds);
        }
    }

    /// <summary>Reads one object; null if it does not exist.</summary>
    public async ValueTask<RegistryObject?> FindAsync(
        ApiResource resource, string space, string name, CancellationToken cancellation)
    {
        var path = resource.IsNamespaced ? $"{space}/{name}" : name;
        var key = Encoding.UTF8.GetBytes($"{prefix}/{resource.Place}/{path}");
        return await reader.FindAsync(key, revision, cancellation) is { } found
            ? Find(resource, path, found).Decode(kinds)
            : null;
    }

    /// <summary>
    /// Says why the API server cannot decode a key's value, in words that are safe for a terminal. Returns null if it
    /// can, if the value is encrypted, and if the key is not that of an object.
    /// </summary>
    public async ValueTask<string?> FindDamageAsync(StoredKey key, CancellationToken cancellation)
    {
        if (!RegistryKey.TryParse(Encoding.UTF8.GetString(key.Key.Span), prefix, out var place))
        {
            return null;
        }

        var stored = ObjectReader.ReadChecked(key.Readable, kinds, out var damage);
        if (damage is null && stored?.Content is not null)
        {
            damage = (await ResourceAtAsync(place, cancellation))
                ?.FindMismatch(stored, place.Namespace, place.Name, kinds);
        }

        return damage is null ? null : VisibleText.Of(damage);
    }

    private async ValueTask<ApiResource?> ResourceAtAsync(RegistryPlace place, CancellationToken cancellation)
    {
        var name = KindTotals.NameOf(place);
        if (!_resourcesByName.TryGetValue(name, out var resource))
        {
            var builtIn = kinds.Resources.FirstOrDefault(one => one.Plural == place.Resource
                && (place.Group.Length == 0 || one.Group == place.Group));
            resource = builtIn is not null
                ? ApiResource.Of(builtIn)
                : (await CustomAsync(cancellation)).FirstOrDefault(one => one.FullName == name);
            if (resource is not null)
            {
                _resourcesByName[name] = resource;
            }
        }

        return resource;
    }

    private ApiResource? FindBuiltIn(string word) => kinds.Find(word) is { } name ? ApiResource.Of(name) : null;

    private static RegistryObject Find(ApiResource resource, string path, StoredKey key) =>
        resource.IsNamespaced && path.Split('/', 2) is [var space, var name]
            ? new RegistryObject(resource, space, name, key)
            : new RegistryObject(resource, "", path, key);
}
