using System.Text;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Checking;

/// <summary>
/// Finds objects whose namespace, definition or owners are gone. Whatever cannot be read, such as an encrypted owner or
/// one that another API server keeps, counts as present.
/// </summary>
/// <remarks>
/// It remembers the UIDs of up to 10,000 owners, which stay valid because all reads are at one revision.
/// </remarks>
/// <param name="registry">The API server's own prefix, at a fixed revision.</param>
internal sealed class OrphanSearch(ClusterRegistry registry)
{
    private const string Definitions = "apiextensions.k8s.io/customresourcedefinitions";
    private const string Services = "apiregistration.k8s.io/apiservices";
    private const int UidsMax = 10_000;

    private readonly HashSet<string> _namespaces = new(StringComparer.Ordinal);
    private readonly HashSet<string> _definitions = new(StringComparer.Ordinal);

    // Groups whose kinds are not all known.
    private readonly HashSet<string> _opaqueGroups = new(StringComparer.Ordinal);

    // By key: null if it does not exist, and empty if it cannot be read.
    private readonly Dictionary<string, string?> _uids = new(StringComparer.Ordinal);

    private IReadOnlyList<ApiResource> _custom = [];

    /// <summary>Reads the namespaces, the definitions and the API services. Call this first.</summary>
    public async Task LoadAsync(CancellationToken cancellation)
    {
        await foreach (var (name, _) in ReadAsync("namespaces", withValues: false, cancellation))
        {
            _namespaces.Add(name);
        }

        _custom = await registry.CustomAsync(cancellation);
        await foreach (var (name, _) in ReadAsync(Definitions, withValues: false, cancellation))
        {
            _definitions.Add(name);
            if (!_custom.Any(resource => resource.FullName == name))
            {
                _opaqueGroups.Add(GroupIn(name));
            }
        }

        await foreach (var (name, key) in ReadAsync(Services, withValues: true, cancellation))
        {
            var content = new ObjectPart(ObjectReader.Read(key.Readable, registry.Kinds)?.Content);
            if (!content.Exists || content["spec"]["service"].Exists)
            {
                _opaqueGroups.Add(GroupIn(name));
            }
        }
    }

    /// <summary>Says what an object lacks; null if it lacks nothing.</summary>
    /// <param name="place">The place in its key.</param>
    /// <param name="content">Its content; missing if it cannot be read.</param>
    /// <param name="withOwners">Whether to look for its owners.</param>
    /// <param name="cancellation">Stops reading.</param>
    public async Task<string?> FindAsync(
        RegistryPlace place, ObjectPart content, bool withOwners, CancellationToken cancellation)
    {
        // Events outlive their namespace until their lease ends. Some keys only look as if they had a namespace.
        var isNamespaced = content.Exists
            ? content["metadata"]["namespace"].Text == place.Namespace
            : registry.Kinds.Find(place.Resource) is { IsNamespaced: true } || place.Group.Length > 0;
        if (isNamespaced && place is { Namespace.Length: > 0, Resource: not "events" }
            && !_namespaces.Contains(place.Namespace))
        {
            return "its namespace does not exist";
        }

        if (place.Group.Length > 0 && !_definitions.Contains(KindTotals.NameOf(place)) && IsCustom(place.Group))
        {
            return "its custom resource definition does not exist";
        }

        // The garbage collector deletes an object only when all its owners are gone.
        List<string> missing = [];
        foreach (var owner in withOwners ? content["metadata"]["ownerReferences"].Items : [])
        {
            if (await FindLackAsync(owner, place.Namespace, cancellation) is not { } lack)
            {
                return null;
            }

            missing.Add($"its owner {owner["kind"].Text}/{owner["name"].Text} {lack}");
        }

        return missing.Count > 0 ? string.Join("; ", missing) : null;
    }

    // Definitions are named PLURAL.GROUP, and API services VERSION.GROUP.
    private static string GroupIn(string name) => name[(name.IndexOf('.', StringComparison.Ordinal) + 1)..];

    private bool IsCustom(string group) => !_opaqueGroups.Contains(group) && !IsBuiltIn(group);

    private bool IsBuiltIn(string group) => !group.Contains('.', StringComparison.Ordinal)
        || registry.Kinds.Resources.Any(resource => resource.Group == group);

    private async Task<string?> FindLackAsync(ObjectPart owner, string space, CancellationToken cancellation)
    {
        var kind = owner["kind"].Text;
        var group = owner["apiVersion"].Text.Split('/') is [var named, _] ? named : "";

        // Some kinds have moved from the group "extensions" to others.
        var resource = _custom.FirstOrDefault(one => one.Kind == kind && one.Group == group)
            ?? registry.Kinds.Resources.Where(one => one.Kind == kind && (one.Group == group || group == "extensions"))
                .Select(ApiResource.Of).FirstOrDefault();
        if (resource is null)
        {
            return IsCustom(group) ? "is of a kind that has no definition" : null;
        }

        if (resource.IsNamespaced && space.Length == 0)
        {
            return "cannot own an object without a namespace";
        }

        var key =
            $"{registry.Prefix}/{resource.Place}/{(resource.IsNamespaced ? $"{space}/" : "")}{owner["name"].Text}";
        return await UidOfAsync(key, cancellation) switch
        {
            null => _opaqueGroups.Contains(group) ? null : "does not exist",
            var uid => uid.Length == 0 || uid == owner["uid"].Text ? null : "has another UID now",
        };
    }

    private async Task<string?> UidOfAsync(string key, CancellationToken cancellation)
    {
        if (_uids.TryGetValue(key, out var uid))
        {
            return uid;
        }

        if (_uids.Count == UidsMax)
        {
            _uids.Clear();
        }

        var found = await registry.Reader.FindAsync(Encoding.UTF8.GetBytes(key), registry.Revision, cancellation);
        return _uids[key] = found is null ? null : ObjectReader.ReadHeader(found.Readable, registry.Kinds)?.Uid ?? "";
    }

    private IAsyncEnumerable<(string Name, StoredKey Key)> ReadAsync(
        string place, bool withValues, CancellationToken cancellation)
    {
        var folder = Encoding.UTF8.GetBytes($"{registry.Prefix}/{place}/");
        return registry.Reader.ReadKeysAsync(KeySpan.Prefix(folder), registry.Revision, withValues, cancellation)
            .Select(key => (Encoding.UTF8.GetString(key.Key.Span[folder.Length..]), key));
    }
}
