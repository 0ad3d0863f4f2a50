using System.Text;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Registry;

/// <summary>Sums up objects by resource. Keys that do not belong to an object are counted by folder.</summary>
public sealed class KindTotals(string prefix)
{
    private const int KindsMax = 10_000;

    private readonly Dictionary<string, KindTotal> _totals = new(StringComparer.Ordinal);

    public IReadOnlyCollection<KindTotal> All => _totals.Values;

    /// <summary>
    /// Adds a key. Returns the resource, namespace and name in it, or null if it is not the key of an object.
    /// </summary>
    public RegistryPlace? Add(StoredKey key)
    {
        var place = PlaceOf(key);
        var name = place is null
            ? Encoding.UTF8.GetString(key.Key.Span)[(prefix.Length + 1)..].Split('/')[0]
            : NameOf(place);
        if (!_totals.TryGetValue(name, out var total))
        {
            // A store that is not a registry may have a folder for each key, so limit the number of names.
            name = _totals.Count < KindsMax ? name : "others";
            total = _totals.TryGetValue(name, out var others) ? others : _totals[name] = new KindTotal(name);
        }

        total.Add(key.Key.Length + key.Value.Length);
        return place;
    }

    /// <summary>Returns the resource, namespace and name in a key, or null if it is not the key of an object.</summary>
    private RegistryPlace? PlaceOf(StoredKey key) =>
        RegistryKey.TryParse(Encoding.UTF8.GetString(key.Key.Span), prefix, out var place) ? place : null;

    public static string NameOf(RegistryPlace place) =>
        place.Group.Length == 0 ? place.Resource : $"{place.Resource}.{place.Group}";
}
