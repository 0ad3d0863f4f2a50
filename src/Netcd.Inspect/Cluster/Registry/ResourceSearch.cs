using System.Text;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>
/// Finds the resource that a word means, in the table of kinds, the definitions, and the store's keys.
/// </summary>
internal sealed class ResourceSearch(ClusterRegistry registry)
{
    /// <summary>Returns null if the word is unknown.</summary>
    public async ValueTask<ApiResource?> FindAsync(string word, CancellationToken cancellation)
    {
        if (registry.Kinds.Find(word) is not { } name)
        {
            return await FindCustomAsync(word, cancellation) ?? await FindFolderAsync(word, cancellation);
        }

        // kubectl prefers a built-in resource, but only if the cluster has it.
        var builtIn = ApiResource.Of(name);
        return name.IsInEveryRelease || await FirstAsync(builtIn.Place, cancellation) is not null
            ? builtIn
            : await FindCustomAsync(word, cancellation) ?? builtIn;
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
        (await registry.CustomAsync(cancellation)).FirstOrDefault(resource => resource.IsNamed(word));

    // The store also has the API server's own records, objects of other servers, and objects that have lost their
    // definition. They go by the names that "k8s ls" shows.
    private async ValueTask<ApiResource?> FindFolderAsync(string word, CancellationToken cancellation)
    {
        var (plural, group) = word.Split('.', 2) is [var first, var rest] ? (first, rest) : (word, "");
        var folder = group.Length == 0 ? plural : $"{group}/{plural}";
        if (await FirstAsync(folder, cancellation) is not { } key
            || !RegistryKey.TryParse(Encoding.UTF8.GetString(key.Key.Span), registry.Prefix, out var place)
            || KindTotals.NameOf(place) != word)
        {
            return null;
        }

        var value = (await registry.Reader.FindAsync(key.Key, registry.Revision, cancellation))?.Readable ?? default;
        var header = ObjectReader.ReadHeader(value, registry.Kinds);
        return new ApiResource
        {
            Kind = header is { Kind.Length: > 0 } ? header.Kind : plural,
            Group = group,
            Version = header?.ApiVersion.Split('/')[^1] ?? "",
            Plural = plural,
            Singular = plural,
            ShortNames = [],
            IsNamespaced = place.Namespace.Length > 0,
            Place = folder,
            Columns = [],
            IsGuessed = true,
        };
    }

    private ValueTask<StoredKey?> FirstAsync(string folder, CancellationToken cancellation) =>
        registry.Reader.ReadKeysAsync(
                KeySpan.Prefix(Encoding.UTF8.GetBytes($"{registry.Prefix}/{folder}/")),
                registry.Revision,
                withValues: false,
                cancellation)
            .Select(static key => (StoredKey?)key)
            .FirstOrDefaultAsync(cancellation);
}
