namespace Netcd.Kubernetes.Schema;

/// <summary>The parsed table: types by name, kinds, and resources.</summary>
internal sealed class SchemaTable
{
    private readonly Dictionary<string, SchemaType> _types = new(StringComparer.Ordinal);
    private readonly Dictionary<(string ApiVersion, string Kind), SchemaType> _kinds = [];
    private readonly List<ResourceName> _resources = [];

    public IReadOnlyList<ResourceName> Resources => _resources;

    public IReadOnlyCollection<(string ApiVersion, string Kind)> Kinds => _kinds.Keys;

    public SchemaType? Find(string apiVersion, string kind) => _kinds.GetValueOrDefault((apiVersion, kind));

    /// <summary>Returns the type with this name, and creates it if there is none yet.</summary>
    public SchemaType Open(string name)
    {
        if (!_types.TryGetValue(name, out var type))
        {
            type = new SchemaType(name);
            _types.Add(name, type);
        }

        return type;
    }

    public void AddKind(string apiVersion, string kind, SchemaType type) => _kinds[(apiVersion, kind)] = type;

    /// <summary>Adds a resource, in place of one with the same name and group.</summary>
    public void AddResource(ResourceName resource)
    {
        _resources.RemoveAll(other => other.Plural == resource.Plural && other.Group == resource.Group);
        _resources.Add(resource);
    }

    /// <summary>Returns the type with this name; null if there is none.</summary>
    public SchemaType? FindType(string name) => _types.GetValueOrDefault(name);
}
