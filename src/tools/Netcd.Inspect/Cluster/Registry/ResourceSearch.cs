using System.Text;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>
/// Finds the resource that a word means, in the table of kinds, the definitions, and the store's keys.
/// </summary>
public sealed class ResourceSearch(ClusterRegistry registry)
{
    // A cluster has a few hundred resources at most.
    private const int FoldersMax = 2000;

    /// <summary>Returns null if the word is unknown.</summary>
    public async ValueTask<ApiResource?> FindAsync(string word, CancellationToken cancellation)
    {
        if (registry.Kinds.Find(word) is not { } name)
        {
            return await FindCustomAsync(word, cancellation) ?? await FindFolderAsync(word, cancellation)
                ?? await FindByKindAsync(word, cancellation);
        }

        // kubectl prefers a built-in resource, but only if the cluster has it.
        var builtIn = ApiResource.Of(name);
        return name.IsInEveryRelease || await FirstAsync(SpanOf(builtIn.Place), cancellation) is not null
            ? builtIn
            : await FindCustomAsync(word, cancellation) ?? builtIn;
    }

    /// <summary>Finds a resource of which only older revisions have objects, by the name in their keys.</summary>
    public async ValueTask<ApiResource?> FindDeletedAsync(string word, CancellationToken cancellation)
    {
        var state = await registry.Reader.GetStateAsync(cancellation);
        if (state.CompactRevision > 0
            && await new ResourceSearch(registry.At(state.CompactRevision)).FindAsync(word, cancellation) is { } oldest)
        {
            return oldest;
        }

        var first = await registry.Reader
            .ReadChangesAsync(SpanOf(FolderOf(word)), state.CompactRevision + 1, state.Revision, cancellation)
            .Select(static change => change.Revision)
            .FirstOrDefaultAsync(cancellation);
        return first == 0 ? null : await new ResourceSearch(registry.At(first)).FindAsync(word, cancellation);
    }

    /// <summary>Returns the full names of the custom resources that have a built-in resource's plural name.</summary>
    public async ValueTask<List<string>> FindNamesakesAsync(ApiResource builtIn, CancellationToken cancellation)
    {
        var folder = $"{registry.Prefix}/{ClusterRegistry.DefinitionPlace}/";
        var span = KeySpan.Prefix(Encoding.UTF8.GetBytes($"{folder}{builtIn.Plural}."));
        return await registry.Reader.ReadKeysAsync(span, registry.Revision, withValues: false, cancellation)
            .Select(key => Encoding.UTF8.GetString(key.Key.Span)[folder.Length..])
            .ToListAsync(cancellation);
    }

    private async ValueTask<ApiResource?> FindCustomAsync(string word, CancellationToken cancellation) =>
        (await registry.CustomAsync(cancellation)).FirstOrDefault(resource => resource.IsNamed(word))?.AsServed(word);

    // The store also has the API server's own records, objects of other servers, and objects that have lost their
    // definition. They go by the names that "k8s ls" shows.
    private async ValueTask<ApiResource?> FindFolderAsync(string word, CancellationToken cancellation) =>
        await FirstAsync(SpanOf(FolderOf(word)), cancellation) is { } key
        && PlaceOf(key) is { } place && KindTotals.NameOf(place) == word
            ? (await GuessAsync(key, place, cancellation)).Resource
            : null;

    // Only the values have the kind and the group of such a resource. This reads one value of each folder.
    private async ValueTask<ApiResource?> FindByKindAsync(string word, CancellationToken cancellation)
    {
        var rest = registry.Everything;
        for (var count = 0; count < FoldersMax && await FirstAsync(rest, cancellation) is { } key; count++)
        {
            ReadOnlyMemory<byte> next = (byte[])[.. key.Key.Span, 0];
            if (PlaceOf(key) is { } place)
            {
                if (registry.Kinds.Find(KindTotals.NameOf(place)) is null
                    && await GuessAsync(key, place, cancellation) is var (resource, group)
                    && (resource with { Group = group }).IsNamed(word))
                {
                    return resource;
                }

                var folder = SpanOf(RegistryKey.FolderOf(place.Resource, place.Group));
                next = folder.Contains(key.Key.Span) ? folder.End : next;
            }

            rest = rest with { Start = next };
        }

        return null;
    }

    // Returns the resource of a key, and the API group in its value.
    private async ValueTask<(ApiResource Resource, string Group)> GuessAsync(
        StoredKey key, RegistryPlace place, CancellationToken cancellation)
    {
        var value = (await registry.Reader.FindAsync(key.Key, registry.Revision, cancellation))?.Readable ?? default;
        var header = ObjectReader.ReadHeader(value, registry.Kinds);
        var version = (header?.ApiVersion ?? "").Split('/');
        var resource = new ApiResource
        {
            Kind = header is { Kind.Length: > 0 } ? header.Kind : place.Resource,
            Group = place.Group,
            Version = version[^1],
            Plural = place.Resource,
            Singular = place.Resource,
            ShortNames = [],
            IsNamespaced = place.Namespace.Length > 0,
            Place = RegistryKey.FolderOf(place.Resource, place.Group),
            Columns = [],
            IsGuessed = true,
        };
        return (resource, version is [var group, _] ? group : place.Group);
    }

    private static string FolderOf(string word) => word.Split('.', 2) is [var plural, var group]
        ? RegistryKey.FolderOf(plural, group)
        : RegistryKey.FolderOf(word, "");

    private RegistryPlace? PlaceOf(StoredKey key) =>
        RegistryKey.TryParse(Encoding.UTF8.GetString(key.Key.Span), registry.Prefix, out var place) ? place : null;

    private KeySpan SpanOf(string folder) => KeySpan.Prefix(Encoding.UTF8.GetBytes($"{registry.Prefix}/{folder}/"));

    private ValueTask<StoredKey?> FirstAsync(KeySpan span, CancellationToken cancellation) =>
        registry.Reader.ReadKeysAsync(span, registry.Revision, withValues: false, cancellation)
            .Select(static key => (StoredKey?)key)
            .FirstOrDefaultAsync(cancellation);
}
