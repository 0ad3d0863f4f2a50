using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Clients;

/// <summary>Asks members for their clients, all at once, and keeps failures as data. It needs no quorum.</summary>
public static class ClientSurvey
{
    /// <summary>Returns one entry for each member that has answered, and for each endpoint that has not.</summary>
    /// <param name="options">How to connect, and the endpoints to ask.</param>
    /// <param name="asksAll">Whether to ask the other members of their cluster too.</param>
    /// <param name="query">The question.</param>
    /// <param name="timeout">The time limit of each call, without the sample.</param>
    /// <param name="cancellation">Ends the survey.</param>
    /// <exception cref="EtcdException">The members could not be listed.</exception>
    public static async Task<IReadOnlyList<MemberClients>> RunAsync(
        EtcdClientOptions options, bool asksAll, ClientQuery query, TimeSpan timeout, CancellationToken cancellation)
    {
        await using var links = new MemberLinks(options, timeout + query.Sample, static _ => null);
        var members = asksAll ? await ListAsync(options, timeout, cancellation) : [];

        // A learner accepts no login.
        string LoginFor(string endpoint) =>
            members.Any(one => one.IsLearner && one.ClientURLs.Contains(endpoint)) ? options.Endpoints[0] : endpoint;
        var endpoints = options.Endpoints.Concat(members.SelectMany(static one => one.ClientURLs))
            .DistinctBy(EndpointText.Address, StringComparer.Ordinal).ToList();
        var answers = await Task.WhenAll(
            endpoints.Select(endpoint => AskAsync(links, endpoint, LoginFor(endpoint), query, cancellation)));

        // A member may have several URLs, and advertise one that cannot be reached from here.
        var answered = answers.Where(static one => one.Failure is null).DistinctBy(static one => one.MemberId).ToList();
        var reached = members.Where(member => answered.Exists(one => one.MemberId == member.ID))
            .SelectMany(static member => member.ClientURLs).Except(options.Endpoints, StringComparer.Ordinal).ToList();
        return
        [
            .. answered,
            .. answers.Where((one, index) => one.Failure is not null && !reached.Contains(endpoints[index])),
        ];
    }

    private static async Task<IReadOnlyList<Member>> ListAsync(
        EtcdClientOptions options, TimeSpan timeout, CancellationToken cancellation)
    {
        // The connection closes before the sample begins.
        await using var client = new EtcdClient(options with { CommandTimeout = timeout, AttemptFailed = null });
        return (await client.Cluster.MemberListAsync(isLinearizable: false, cancellation)).Members;
    }

    private static async Task<MemberClients> AskAsync(
        MemberLinks links, string endpoint, string login, ClientQuery query, CancellationToken cancellation)
    {
        try
        {
            return await links.AskAsync(endpoint, login, client => query.AskAsync(client, endpoint, cancellation));
        }
        catch (Exception problem) when (MemberLinks.IsFailure(problem))
        {
            var lacksMethod = problem is EtcdException { Code: StatusCode.Unimplemented };
            return new MemberClients(EndpointText.WithoutCredentials(endpoint))
            {
                NeedsNetcd = lacksMethod,
                Failure = lacksMethod
                    ? "listing clients needs netcd: Go etcd, gRPC proxies and older releases of netcd cannot do it"
                    : MemberLinks.IsDenial(problem) ? $"{problem.Message} (listing clients needs the role root)"
                    : MemberLinks.TextOf(problem),
            };
        }
    }
}
