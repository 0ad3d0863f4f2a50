using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Changes;

/// <summary>Finds the objects that differ between the sides of a comparison. It hides the values of secrets.</summary>
public sealed class ObjectComparison
{
    private readonly ComparedStores _stores;
    private readonly IReadOnlyList<ClusterRegistry> _before;
    private readonly IReadOnlyList<ClusterRegistry> _after;

    private ObjectComparison(ComparedStores stores, ClusterRegistry before, ClusterRegistry after) =>
        (_stores, _before, _after) = (stores, before.Parts(), after.Parts());

    /// <summary>The registries in which to find the requests.</summary>
    public IReadOnlyList<ClusterRegistry> Parts => [.. _after, .. _before];

    public static async Task<ObjectComparison> OpenAsync(
        ClusterRegistry first, ComparedStores stores, CancellationToken cancellation)
    {
        // Another store may have another prefix.
        var prefix = stores.IsOneStore || first.IsPrefixGiven
            ? null
            : await RegistryPrefix.SearchAsync(stores.Second, stores.Range.Last, cancellation);
        var second = new ClusterRegistry(stores.Second, prefix ?? first.Prefix, first.Kinds, stores.Range.Last)
        {
            IsPrefixGiven = first.IsPrefixGiven,
        };
        return new ObjectComparison(stores, first.At(stores.Range.First), second);
    }

    /// <summary>Returns the changes. No requests mean all resources, and an empty namespace means all.</summary>
    public async IAsyncEnumerable<ObjectChange> ReadAsync(
        IReadOnlyList<ResourceRequest> requests, string space, bool withFields,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var (prefixes, folder, names) in Select(requests, space))
        {
            await foreach (var pair in _stores.ComparePrefixesAsync(
                Encoding.UTF8.GetBytes($"{prefixes.Before}/{folder}"),
                Encoding.UTF8.GetBytes($"{prefixes.After}/{folder}"),
                cancellation))
            {
                var key = Encoding.UTF8.GetString((pair.After?.Key ?? pair.Key).Span);
                if (RegistryKey.TryParse(key, pair.After is null ? prefixes.Before : prefixes.After, out var place)
                    && (space.Length == 0 || place.Namespace == space)
                    && (names.Count == 0 || names.Contains(place.Name)))
                {
                    var mark = pair.Before is null ? '+' : pair.After is null ? '-' : '~';
                    yield return new ObjectChange(mark, place, mark == '~' && withFields
                        ? Compare(await _stores.WithValuesAsync(pair, cancellation), place, _before[0])
                        : []);
                }
            }
        }
    }

    // Returns the folder of each resource once, with the names that were requested for it.
    private IEnumerable<((string Before, string After) Prefixes, string Folder, HashSet<string> Names)> Select(
        IReadOnlyList<ResourceRequest> requests, string space)
    {
        var main = (_before[0].Prefix, _after[0].Prefix);
        var extra = (RegistryPrefix.SecondOfOpenShift, RegistryPrefix.SecondOfOpenShift);
        if (requests.Count == 0)
        {
            return _before.Count + _after.Count > 2 ? [(main, "", []), (extra, "", [])] : [(main, "", [])];
        }

        return requests
            .GroupBy(request => (
                Prefixes: request.Registry == _before[0] || request.Registry == _after[0] ? main : extra,
                Folder: request.Resource.FolderOf(space)))
            .Select(group => (
                group.Key.Prefixes,
                group.Key.Folder,
                group.SelectMany(request => request.Names).ToHashSet(StringComparer.Ordinal)));
    }

    private static List<string> Compare(KeyPair pair, RegistryPlace place, ClusterRegistry registry)
    {
        var (before, after) = (Read(pair.Before), Read(pair.After));
        if (before is null || after is null || !SecretMask.TryApply(place, before, after))
        {
            return ["(encrypted or damaged: the fields cannot be compared)"];
        }

        var lines = FieldDifference.Lines(before, after);
        return lines.Count > 0 ? lines : ["(the same fields)"];

        JsonObject? Read(StoredKey? key) =>
            key is null ? null : ObjectReader.Read(registry.Decrypt(key).Readable, registry.Kinds)?.Content;
    }
}

/// <summary>An object that was added (+), changed (~) or deleted (-), with a line for each changed field.</summary>
public sealed record ObjectChange(char Mark, RegistryPlace Place, IReadOnlyList<string> Fields);
