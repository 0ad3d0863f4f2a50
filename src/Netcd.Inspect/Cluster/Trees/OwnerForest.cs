using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Trees;

/// <summary>
/// Connects objects with their owners. It keeps a few strings of each object, because an owner's key may come before or
/// after the keys of its objects.
/// </summary>
public sealed class OwnerForest
{
    private readonly Dictionary<string, OwnedObject> _objects = new(StringComparer.Ordinal);
    private readonly List<(OwnedObject Object, ObjectOwner Owner)> _references = [];
    private IReadOnlyList<OwnedObject> _roots = [];

    /// <summary>The number of encrypted or damaged objects, whose owners are unknown.</summary>
    public long Unreadable { get; private set; }

    /// <summary>Reads the objects of a namespace, or of all if it is empty, and reports damaged ones.</summary>
    /// <exception cref="StoreReadException">It would have to keep more objects than the limit.</exception>
    public static async Task<OwnerForest> ReadAsync(
        IReadOnlyList<ClusterRegistry> parts, string space, Action<StoredKey, string> damaged,
        int objectsMax, CancellationToken cancellation)
    {
        var forest = new OwnerForest();
        foreach (var registry in parts)
        {
            await foreach (var key in registry.ReadAllAsync(withValues: true, cancellation))
            {
                if (ObjectReader.ReadHeader(key.Readable, registry.Kinds) is not { Encryption: null } header)
                {
                    forest.Unreadable++;
                }
                // Events have no owner, and are the most numerous objects.
                else if (header.Kind != "Event" && (space is "" || header.Namespace is "" || header.Namespace == space))
                {
                    forest.Add(header);
                    if (forest._objects.Count > objectsMax)
                    {
                        throw new StoreReadException(
                            $"there are more than {objectsMax} objects to connect: "
                            + (space is "" ? "choose one namespace" : "use the command k8s tree"));
                    }

                    if (await registry.FindDamageAsync(key, cancellation) is { } damage)
                    {
                        damaged(key, damage);
                    }
                }
            }
        }

        forest._roots = forest.Connect();
        return forest;
    }

    /// <summary>Returns the objects that the requests name, or else the roots of their kinds, or all roots.</summary>
    public IReadOnlyList<OwnedObject> Select(IReadOnlyList<ResourceRequest> requests)
    {
        var names = requests.SelectMany(request => request.Names.Select(name => (request.Resource.Kind, name)))
            .ToHashSet();
        return names.Count > 0
            ? [.. _objects.Values.Where(item => names.Contains((item.Kind, item.Name)))
                .OrderBy(item => item.Name, StringComparer.Ordinal)]
            : [.. _roots.Where(root => requests.Count == 0 || requests.Any(one => root.Kind == one.Resource.Kind))];
    }

    private void Add(ObjectHeader header)
    {
        var item = new OwnedObject(header.Kind, header.Name, header.Namespace, header.Created);
        _objects[header.Uid.Length > 0 ? header.Uid : $"{header.Namespace}/{header.Kind}/{header.Name}"] = item;
        foreach (var owner in header.Owners.DistinctBy(owner => owner.Uid))
        {
            _references.Add((item, owner));
        }
    }

    /// <summary>
    /// Returns the objects that own others and have no owner, in the order of namespace and name. Owners that do not
    /// exist are among them, marked as missing.
    /// </summary>
    private IReadOnlyList<OwnedObject> Connect()
    {
        foreach (var (item, reference) in _references)
        {
            if (!_objects.TryGetValue(reference.Uid, out var owner))
            {
                owner = new OwnedObject(reference.Kind, reference.Name, item.Namespace, created: null)
                {
                    IsMissing = true,
                };
                _objects[reference.Uid] = owner;
            }

            owner.Owned.Add(item);
            item.HasOwner = true;
        }

        _references.Clear();
        return
        [
            .. _objects.Values.Where(item => item is { HasOwner: false, Owned.Count: > 0 })
                .OrderBy(item => item.Namespace, StringComparer.Ordinal)
                .ThenBy(item => item.Kind, StringComparer.Ordinal)
                .ThenBy(item => item.Name, StringComparer.Ordinal),
        ];
    }
}
