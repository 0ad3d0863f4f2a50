using Netcd.Client;
using Netcd.Doctor.Observed;

namespace Netcd.Live;

/// <summary>Asks endpoints to which cluster they belong. That needs no quorum.</summary>
public static class EndpointClusters
{
    // A member that hangs must not hold up every command, once another member has listed its URL.
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the answers in the order of the endpoints.</summary>
    /// <param name="options">The endpoints and the credentials.</param>
    /// <param name="timeout">The time limit of a call.</param>
    /// <param name="waitsForAll">Whether to wait also for endpoints that an answer has listed.</param>
    /// <param name="cancellation">Stops the questions.</param>
    public static async Task<IReadOnlyList<EndpointCluster>> AskAsync(
        EtcdClientOptions options, TimeSpan timeout, bool waitsForAll, CancellationToken cancellation)
    {
        await using var links = new MemberLinks(options, timeout, static _ => null);
        using var unneeded = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var open = options.Endpoints.Distinct().ToList();
        var (asked, listed) = (open.ConvertAll(one => AskAsync(links, one, unneeded.Token)), new HashSet<string>());
        await foreach (var one in Task.WhenEach(asked))
        {
            var answer = await one;
            open.Remove(answer.Endpoint);
            listed.UnionWith(answer.Addresses);
            if (!waitsForAll && listed.Count > 0 && open.Select(EndpointText.Address).All(listed.Contains))
            {
                unneeded.CancelAfter(Grace);
            }
        }

        cancellation.ThrowIfCancellationRequested();
        return await Task.WhenAll(asked);
    }

    private static async Task<EndpointCluster> AskAsync(MemberLinks links, string endpoint, CancellationToken unneeded)
    {
        try
        {
            try
            {
                var list = await links.AskAsync(
                    endpoint, endpoint, client => client.Cluster.MemberListAsync(false, unneeded));
                if (list.Header is { ClusterId: not 0 and var cluster })
                {
                    var urls = list.Members.SelectMany(static one => one.ClientURLs);
                    return new(endpoint, $"{cluster:x}", [.. urls.Select(EndpointText.Address)], "");
                }
            }
            catch (EtcdException problem) when (problem.Code != Grpc.StatusCode.DeadlineExceeded)
            {
                // A learner lists no members, and a proxy lists only itself.
            }

            return (await links.StatusAsync(endpoint, endpoint, unneeded)).Header is { ClusterId: not 0 and var id }
                ? new(endpoint, $"{id:x}", [], "")
                : new(endpoint, "", [], "its answer has no ID");
        }
        catch (Exception problem) when (MemberLinks.IsFailure(problem) || problem is OperationCanceledException)
        {
            var reason = problem is OperationCanceledException ? "no answer in time" : MemberLinks.TextOf(problem);
            return new(endpoint, "", [], reason);
        }
    }
}

/// <summary>What an endpoint has told of its cluster.</summary>
/// <param name="Endpoint">As it was given.</param>
/// <param name="ClusterId">In hexadecimal digits; empty if it has not told.</param>
/// <param name="Addresses">Where the members of that cluster serve clients, as HOST:PORT.</param>
/// <param name="Problem">Why it has not told.</param>
public sealed record EndpointCluster(
    string Endpoint, string ClusterId, IReadOnlyList<string> Addresses, string Problem);
