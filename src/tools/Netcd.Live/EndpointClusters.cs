using Netcd.Client;
using Netcd.Doctor.Observed;

namespace Netcd.Live;

/// <summary>Asks endpoints to which cluster they belong. That needs no quorum.</summary>
public static class EndpointClusters
{
    // A member that hangs must not hold up every command, once another member has listed its URL.
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the ID of the cluster in hexadecimal digits, for each endpoint that has told it.</summary>
    /// <param name="options">The endpoints and the credentials.</param>
    /// <param name="timeout">The time limit of a call.</param>
    /// <param name="waitsForAll">Whether to wait also for endpoints that an answer has listed.</param>
    /// <param name="cancellation">Stops the questions.</param>
    public static async Task<IReadOnlyDictionary<string, string>> AskAsync(
        EtcdClientOptions options, TimeSpan timeout, bool waitsForAll, CancellationToken cancellation)
    {
        await using var links = new MemberLinks(options, timeout, static _ => null);
        using var unneeded = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var open = options.Endpoints.Distinct().ToList();
        var (found, listed) = (new Dictionary<string, string>(StringComparer.Ordinal), new HashSet<string>());
        await foreach (var one in Task.WhenEach(open.ConvertAll(one => AskAsync(links, one, unneeded.Token))))
        {
            var (endpoint, cluster, urls) = await one;
            open.Remove(endpoint);
            listed.UnionWith(urls.Select(EndpointText.Address));
            if (cluster != 0)
            {
                found[endpoint] = $"{cluster:x}";
            }

            if (!waitsForAll && found.Count > 0 && open.Select(EndpointText.Address).All(listed.Contains))
            {
                unneeded.CancelAfter(Grace);
            }
        }

        cancellation.ThrowIfCancellationRequested();
        return found;
    }

    private static async Task<(string, ulong, IEnumerable<string>)> AskAsync(
        MemberLinks links, string endpoint, CancellationToken unneeded)
    {
        try
        {
            try
            {
                var list = await links.AskAsync(
                    endpoint, endpoint, client => client.Cluster.MemberListAsync(false, unneeded));
                if (list.Header is { ClusterId: not 0 and var cluster })
                {
                    return (endpoint, cluster, list.Members.SelectMany(static one => one.ClientURLs));
                }
            }
            catch (EtcdException problem) when (problem.Code != Grpc.StatusCode.DeadlineExceeded)
            {
                // A learner lists no members, and a proxy lists only itself.
            }

            return (endpoint, (await links.StatusAsync(endpoint, endpoint, unneeded)).Header?.ClusterId ?? 0, []);
        }
        catch (Exception problem) when (MemberLinks.IsFailure(problem) || problem is OperationCanceledException)
        {
            return (endpoint, 0, []);
        }
    }
}
