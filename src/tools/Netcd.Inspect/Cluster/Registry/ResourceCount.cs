using System.Runtime.CompilerServices;
using System.Text;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>The number of a resource's objects, and the prefix of their keys. Other keys have no name.</summary>
public sealed record ResourceCount(string Name, long Objects, string Prefix)
{
    /// <summary>Counts the objects of a namespace, or of all if it is empty. It reads no values.</summary>
    public static async IAsyncEnumerable<ResourceCount> ReadAsync(
        ClusterRegistry registry, string space, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var part in await registry.FixedPartsAsync(cancellation))
        {
            // Keys are read in order, so the objects of a resource follow each other.
            var (place, name, count) = ("", "", 0L);
            await foreach (var key in part.ReadAllAsync(withValues: false, cancellation))
            {
                if (PlaceOf(Encoding.UTF8.GetString(key.Key.Span), part.Prefix, space) is not var (nextName, nextPlace))
                {
                    continue;
                }

                if (nextPlace != place && count > 0)
                {
                    yield return new ResourceCount(name, count, place);
                    count = 0;
                }

                (place, name, count) = (nextPlace, nextName, count + 1);
            }

            if (count > 0)
            {
                yield return new ResourceCount(name, count, place);
            }
        }
    }

    /// <summary>The same for resources, from the counts of their folders. It does not read every key.</summary>
    public static IAsyncEnumerable<ResourceCount> CountFoldersAsync(
        ClusterRegistry registry, string space, CancellationToken cancellation) =>
        registry.Parts().ToAsyncEnumerable().SelectMany(part =>
            CountFoldersAsync(part, Encoding.UTF8.GetBytes($"{part.Prefix}/"), space, cancellation));

    private static async IAsyncEnumerable<ResourceCount> CountFoldersAsync(
        ClusterRegistry part, ReadOnlyMemory<byte> above, string space,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        var request = new FolderRequest(above, From: default, part.Revision);
        do
        {
            var listing = await FolderListing.ReadAsync(part.Reader, request, cancellation);
            foreach (var folder in listing.Entries.Where(static entry => entry.IsFolder))
            {
                // The first key tells whether the folder is that of a resource, or has those of several.
                var path = Encoding.UTF8.GetString(folder.Path.Span);
                var first =
                    await part.Reader.ReadPageAsync(KeySpan.Prefix(folder.Path), listing.Revision, 1, cancellation);
                var (name, place) = PlaceOf(Encoding.UTF8.GetString(first.Keys[0].Key.Span), part.Prefix, "")
                    ?? ("", "");
                if (name.Length > 0 && place.Length > path.Length)
                {
                    await foreach (var inner in CountFoldersAsync(part, folder.Path, space, cancellation))
                    {
                        yield return inner;
                    }
                }
                else if (name.Length > 0)
                {
                    place = space.Length == 0 ? path : $"{path}{space}/";
                    var span = KeySpan.Prefix(Encoding.UTF8.GetBytes(place));
                    var all = space.Length == 0
                        ? first
                        : await part.Reader.ReadPageAsync(span, listing.Revision, 0, cancellation);
                    if (all.Count > 0)
                    {
                        yield return new ResourceCount(name, all.Count, place);
                    }
                }
            }

            request = request with { From = listing.Next, Revision = listing.Revision };
        }
        while (!request.From.IsEmpty);
    }

    // Returns the resource's name, and the key up to the namespace or the object's name. If a namespace is wanted, it
    // returns the key up to the name, or null for keys outside of the namespace.
    private static (string Name, string Place)? PlaceOf(string key, string prefix, string space)
    {
        var isObject = RegistryKey.TryParse(key, prefix, out var place);
        if (space.Length > 0)
        {
            return place.Namespace == space ? (KindTotals.NameOf(place), key[..^place.Name.Length]) : null;
        }

        if (!isObject)
        {
            var end = key.IndexOf('/', prefix.Length + 1);
            return ("", end < 0 ? key : key[..(end + 1)]);
        }

        var path = place.Namespace.Length > 0 ? $"{place.Namespace}/{place.Name}" : place.Name;
        return (KindTotals.NameOf(place), key[..^path.Length]);
    }
}
