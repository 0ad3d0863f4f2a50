namespace Netcd.Inspect.Cluster.Registry;

/// <summary>A resource that the user names, with the names of single objects if there are any.</summary>
/// <param name="Registry">The registry that has the resource. OpenShift has two.</param>
/// <param name="Resource">The resource.</param>
/// <param name="Names">The names; empty for all objects.</param>
public sealed record ResourceRequest(ClusterRegistry Registry, ApiResource Resource, IReadOnlyList<string> Names)
{
    /// <summary>Finds the resources that a word of kubectl means; none if the word is unknown.</summary>
    /// <param name="registries">The word is taken from the first of these that knows it.</param>
    /// <param name="word">The word, such as <c>pods</c> or <c>all</c>.</param>
    /// <param name="withDeleted">Whether resources count of which only older revisions have objects.</param>
    /// <param name="cancellation">Stops reading.</param>
    public static async ValueTask<IReadOnlyList<ResourceRequest>> FindAsync(
        IReadOnlyList<ClusterRegistry> registries, string word, bool withDeleted, CancellationToken cancellation)
    {
        foreach (var registry in registries)
        {
            if (await registry.FindAsync(word, cancellation) is { Count: > 0 } resources)
            {
                return [.. resources.Select(resource => new ResourceRequest(registry, resource, []))];
            }
        }

        foreach (var registry in withDeleted ? registries : [])
        {
            if (await new ResourceSearch(registry).FindDeletedAsync(word, cancellation) is { } deleted)
            {
                return [new ResourceRequest(registry, deleted, [])];
            }
        }

        return [];
    }
}
