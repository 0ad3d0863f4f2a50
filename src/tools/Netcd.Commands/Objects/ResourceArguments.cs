using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Commands.Objects;

/// <summary>
/// Reads arguments as kubectl does: <c>pods</c>, <c>pods web-0 web-1</c>, <c>deploy,svc</c>, <c>all</c>, or
/// <c>pod/web-0 svc/web</c>. Without arguments, the result is empty.
/// </summary>
internal static class ResourceArguments
{
    public static async ValueTask<IReadOnlyList<ResourceRequest>> ReadAsync(
        IReadOnlyList<ClusterRegistry> parts, Invocation invocation, bool withDeleted, CancellationToken cancellation)
    {
        var requests = new List<ResourceRequest>();
        foreach (var (word, names) in Words(invocation))
        {
            requests.AddRange(await ResourceRequest.FindAsync(parts, word, withDeleted, cancellation) is [_, ..] found
                ? found.Select(request => request with { Names = names })
                : throw KubernetesRun.Fail(
                    invocation.Console, $"error: the server doesn't have a resource type {GoText.Quote(word)}"));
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
}
