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
    private bool _keepsOnlyOwned;

    /// <summary>The number of encrypted or damaged objects, whose owners are unknown.</summary>
    public long Unreadable { get; private set; }

    /// <summary>Reads the objects of a namespace, or of all if it is empty, and reports damaged ones.</summary>
    /// <remarks>
    /// Beyond the limit, it keeps only objects that have an owner, and then reads again for the owners.
    /// </remarks>
    /// <exception cref="StoreReadException">More objects than the limit have an owner.</exception>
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
                else if (Belongs(header, space))
                {
                    forest.Add(header);
                    forest.Limit(objectsMax, space);
                    if (await registry.FindDamageAsync(key, cancellation) is { } damage)
                    {
                        damaged(key, damage);
                    }
                }
            }
        }

        await (forest._keepsOnlyOwned ? forest.AddOwnersAsync(parts, space, cancellation) : Task.CompletedTask);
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

    private void Limit(int objectsMax, string space)
    {
        if (_objects.Count > objectsMax && !_keepsOnlyOwned)
        {
            _keepsOnlyOwned = true;
            _objects.Where(static one => !one.Value.HasOwner).ToList().ForEach(one => _objects.Remove(one.Key));
        }

        if (_objects.Count > objectsMax)
        {
            throw new StoreReadException(
                $"more than {objectsMax} objects have an owner: "
                + (space is "" ? "choose one namespace" : "use the command k8s tree"));
        }
    }

    private async Task AddOwnersAsync(
        IReadOnlyList<ClusterRegistry> parts, string space, CancellationToken cancellation)
    {
        var wanted = _references.Select(static one => one.Owner.Uid).Where(uid => !_objects.ContainsKey(uid))
            .ToHashSet(StringComparer.Ordinal);
        _keepsOnlyOwned = false;
        foreach (var registry in wanted.Count > 0 ? parts : [])
        {
            await foreach (var key in registry.ReadAllAsync(withValues: true, cancellation))
            {
                if (ObjectReader.ReadHeader(key.Readable, registry.Kinds) is { } header && Belongs(header, space)
                    && wanted.Remove(header.Uid))
                {
                    Add(header);
                }
            }
        }
    }

    // Events have no owner, and are the most numerous objects.
    private static bool Belongs(ObjectHeader header, string space) =>
        header.Kind != "Event" && (space is "" || header.Namespace is "" || header.Namespace == space);

    private void Add(ObjectHeader header)
    {
        if (_keepsOnlyOwned && header.Owners.Count == 0)
        {
            return;
        }

        var item = new OwnedObject(header.Kind, header.Name, header.Namespace, header.Created)
        {
            HasOwner = header.Owners.Count > 0,
        };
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
