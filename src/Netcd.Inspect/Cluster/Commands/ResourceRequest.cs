using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Inspect.Cluster.Commands;

/// <summary>A resource that the command line names, with the names of single objects if there are any.</summary>
internal sealed record ResourceRequest(ApiResource Resource, IReadOnlyList<string> Names)
{
    /// <summary>
    /// Reads arguments as kubectl does: <c>pods</c>, <c>pods web-0 web-1</c>, <c>deploy,svc</c>, <c>all</c>, or
    /// <c>pod/web-0 svc/web</c>.
    /// </summary>
    public static async ValueTask<IReadOnlyList<ResourceRequest>> ReadAsync(
        ClusterRegistry registry, Invocation invocation, CancellationToken cancellation)
    {
        var arguments = invocation.Arguments;
        var requests = new List<ResourceRequest>();
        if (arguments[0].Contains('/', StringComparison.Ordinal))
        {
            foreach (var argument in arguments)
            {
                if (argument.Split('/') is not [{ Length: > 0 } type, { Length: > 0 } name])
                {
                    throw KubernetesRun.Fail(
                        invocation.Console,
                        $"error: arguments in resource/name form must have a single resource and name: {argument}");
                }

                requests.AddRange(await FindAsync(registry, invocation.Console, type, [name], cancellation));
            }

            return requests;
        }

        foreach (var word in arguments[0].Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] names = [.. arguments.Skip(1)];
            requests.AddRange(await FindAsync(registry, invocation.Console, word, names, cancellation));
        }

        return requests;
    }

    /// <summary>
    /// Returns the registry that has the first resource of the arguments. OpenShift has a second one.
    /// </summary>
    public static async ValueTask<ClusterRegistry> ChooseRegistryAsync(
        ClusterRegistry registry, Invocation invocation, CancellationToken cancellation)
    {
        var word = invocation.Arguments[0].Split('/', ',')[0];
        if (registry.Kinds.Find(word) is not null || (await registry.FindAsync(word, cancellation)).Count > 0)
        {
            return registry;
        }

        foreach (var other in await RegistryPrefix.AllAsync(invocation, registry, cancellation))
        {
            if ((await other.FindAsync(word, cancellation)).Count > 0)
            {
                return other;
            }
        }

        return registry;
    }

    private static async ValueTask<IEnumerable<ResourceRequest>> FindAsync(
        ClusterRegistry registry, ProgramConsole console, string word, string[] names, CancellationToken cancellation)
    {
        var found = await registry.FindAsync(word, cancellation);
        return found.Count > 0
            ? found.Select(resource => new ResourceRequest(resource, names))
            : throw KubernetesRun.Fail(
                console, $"error: the server doesn't have a resource type {GoText.Quote(word)}");
    }
}
