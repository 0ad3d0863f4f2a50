namespace Netcd.Inspect.Cluster.Trees;

/// <summary>An object in a tree of owners.</summary>
public sealed class OwnedObject(string kind, string name, string space, DateTimeOffset? created)
{
    public string Kind { get; } = kind;

    public string Name { get; } = name;

    /// <summary>The namespace; empty for cluster-wide objects.</summary>
    public string Namespace { get; } = space;

    public DateTimeOffset? Created { get; } = created;

    /// <summary>Whether another object names this one as its owner, although it is not in the registry.</summary>
    public bool IsMissing { get; init; }

    internal bool HasOwner { get; set; }

    public List<OwnedObject> Owned { get; } = [];
}
