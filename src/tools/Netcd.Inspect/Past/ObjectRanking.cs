using System.Text;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Past;

/// <summary>Ranks resources or objects by their sizes and writes, including those of older revisions.</summary>
/// <param name="space">The namespace; empty for all.</param>
/// <param name="byObject">Whether a row is one object instead of a resource.</param>
/// <param name="rowsMax">The number of rows.</param>
/// <param name="rank">The rows for which this is highest come first.</param>
public sealed class ObjectRanking(string space, bool byObject, int rowsMax, Func<PastRow, long> rank)
{
    /// <summary>Reads the requested resources, or everything for null. The parts have a fixed revision.</summary>
    public async Task<IReadOnlyList<PastRow>> ReadAsync(
        IReadOnlyList<ClusterRegistry> parts, IReadOnlyList<ResourceRequest>? requests, CancellationToken cancellation)
    {
        List<KeySpan> spans = requests is null
            ? [.. parts.Select(static part => part.Everything)]
            : [.. requests.DistinctBy(static request => (request.Registry.Prefix, request.Resource.Place))
                .Select(request => request.Registry.SpanOf(request.Resource, space))];
        var state = await parts[0].Reader.GetStateAsync(cancellation) with { Revision = parts[0].Revision };
        var tally = new PastTally(parts[0].Reader, parts[0].Kinds, key => GroupOf(key, parts));
        var ranked = new RankedRows(rowsMax, rank);
        await foreach (var row in tally.CountAsync(spans, state, cancellation))
        {
            ranked.Add(row);
        }

        return [.. ranked.Sorted];
    }

    // Returns the resource, or NAMESPACE/RESOURCE/NAME. Keys that are not those of objects are counted by folder.
    private string? GroupOf(StoredKey key, IReadOnlyList<ClusterRegistry> parts)
    {
        var text = Encoding.UTF8.GetString(key.Key.Span);
        var prefix = parts.Last(part => part.Everything.Contains(key.Key.Span)).Prefix;
        if (!RegistryKey.TryParse(text, prefix, out var place))
        {
            return byObject || space.Length > 0 ? null : text[(prefix.Length + 1)..].Split('/')[0];
        }

        return space.Length > 0 && place.Namespace != space ? null
            : byObject ? $"{place.Namespace}/{KindTotals.NameOf(place)}/{place.Name}"
            : KindTotals.NameOf(place);
    }
}
