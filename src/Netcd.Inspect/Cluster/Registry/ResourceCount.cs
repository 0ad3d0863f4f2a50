using System.Runtime.CompilerServices;
using System.Text;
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
