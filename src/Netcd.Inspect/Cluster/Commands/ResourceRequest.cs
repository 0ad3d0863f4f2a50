using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Inspect.Cluster.Commands;

/// <summary>A resource that the command line names, with the names of single objects if there are any.</summary>
/// <param name="Registry">The registry that has the resource. OpenShift has two.</param>
/// <param name="Resource">The resource.</param>
/// <param name="Names">The names; empty for all objects.</param>
internal sealed record ResourceRequest(ClusterRegistry Registry, ApiResource Resource, IReadOnlyList<string> Names)
{
    /// <summary>
    /// Reads arguments as kubectl does: <c>pods</c>, <c>pods web-0 web-1</c>, <c>deploy,svc</c>, <c>all</c>, or
    /// <c>pod/web-0 svc/web</c>. Without arguments, the result is empty.
    /// </summary>
    /// <param name="registries">Each word is taken from the first of these that knows it.</param>
    /// <param name="invocation">The command.</param>
    /// <param name="withDeleted">Whether resources count of which only older revisions have objects.</param>
    /// <param name="cancellation">Stops reading.</param>
    public static async ValueTask<IReadOnlyList<ResourceRequest>> ReadAsync(
        IReadOnlyList<ClusterRegistry> registries,
        Invocation invocation,
        bool withDeleted,
        CancellationToken cancellation)
    {
        var requests = new List<ResourceRequest>();
        foreach (var (word, names) in Words(invocation))
        {
            var found = await FindAsync(registries, word, withDeleted, cancellation) ?? throw KubernetesRun.Fail(
                invocation.Console, $"error: the server doesn't have a resource type {GoText.Quote(word)}");
            requests.AddRange(found.Resources.Select(resource => new ResourceRequest(found.Registry, resource, names)));
        }

        return requests;
    }

    private static IEnumerable<(string Word, string[] Names)> Words(Invocation invocation)
    {
        var arguments = invocation.Arguments;
        if (arguments.Count == 0)
        {
            return [];
        }

        if (!arguments[0].Contains('/', StringComparison.Ordinal))
        {
            return arguments[0].Split(',', StringSplitOptions.RemoveEmptyEntries)
                .Select(word => (word, arguments.Skip(1).ToArray()));
        }

        return arguments.Select(argument => argument.Split('/') is [{ Length: > 0 } type, { Length: > 0 } name]
            ? (type, new[] { name })
            : throw KubernetesRun.Fail(
                invocation.Console,
                $"error: arguments in resource/name form must have a single resource and name: {argument}"));
    }

    private static async ValueTask<(ClusterRegistry Registry, IReadOnlyList<ApiResource> Resources)?> FindAsync(
        IReadOnlyList<ClusterRegistry> registries, string word, bool withDeleted, CancellationToken cancellation)
    {
        foreach (var registry in registries)
        {
            if (await registry.FindAsync(word, cancellation) is { Count: > 0 } resources)
            {
                return (registry, resources);
            }
        }

        foreach (var registry in withDeleted ? registries : [])
        {
            if (await new ResourceSearch(registry).FindDeletedAsync(word, cancellation) is { } deleted)
            {
                return (registry, [deleted]);
            }
        }

        return null;
    }
}
