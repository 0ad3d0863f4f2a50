using Netcd.Base;
using Netcd.Client;
using Netcd.Proto.EtcdServer;

namespace Netcd.Live.Membership;

/// <summary>Finds a voter with a quorum, and asks all members of its list for their status.</summary>
internal sealed class MemberPoll(MemberLinks links)
{
    /// <param name="endpoints">Where to ask for the list.</param>
    /// <param name="accepts">Whether the list of an endpoint is of the cluster that is meant.</param>
    /// <param name="cancellation">Stops the poll.</param>
    /// <exception cref="MembershipException">No endpoint has a quorum and such a list.</exception>
    public async Task<MemberRoll> RunAsync(
        IReadOnlyList<string> endpoints, Func<string, MemberListResponse, bool> accepts, CancellationToken cancellation)
    {
        var (endpoint, list) = await ListAsync(endpoints, accepts, cancellation);

        // A member may advertise a URL that leads elsewhere from here, so only its ID counts.
        var urls = endpoints.Concat(list.Members.SelectMany(static one => one.ClientURLs)).Distinct().ToList();
        using var unneeded = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var asked = urls.ConvertAll(url => AskAsync(url, endpoint, unneeded.Token));
        var answers = new Dictionary<ulong, (string Url, StatusResponse Status)>();
        await foreach (var one in Task.WhenEach(asked))
        {
            var (url, status, isDenied) = await one;
            if (isDenied && url == endpoint)
            {
                throw Denial(url, EtcdErrors.PermissionDenied);
            }

            if (status is { Header: { } header } && header.ClusterId == list.Header.ClusterId)
            {
                answers.TryAdd(header.MemberId, (url, status));
            }

            if (list.Members.All(member => member.ClientURLs.Count == 0 || answers.ContainsKey(member.ID)))
            {
                await unneeded.CancelAsync();
            }
        }

        cancellation.ThrowIfCancellationRequested();
        return new MemberRoll(
            list.Header.ClusterId,
            endpoint,
            [
                .. list.Members.OrderBy(static one => one.Name, StringComparer.Ordinal).Select(member =>
                    answers.TryGetValue(member.ID, out var answer)
                        ? new PolledMember(member, answer.Url, answer.Status)
                        : new PolledMember(member, "", null)),
            ]);
    }

    private static MembershipException Denial(string endpoint, string reason) =>
        new($"{EndpointSecrets.Hide(endpoint)}: {reason}. Run this as a user with the role root");

    private async Task<(string Endpoint, MemberListResponse List)> ListAsync(
        IReadOnlyList<string> endpoints, Func<string, MemberListResponse, bool> accepts, CancellationToken cancellation)
    {
        using var unneeded = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var asked = endpoints.Distinct().Select(one => TryListAsync(one, unneeded.Token)).ToList();
        var problems = new List<string>();
        MembershipException? denial = null;
        (string, MemberListResponse)? found = null;
        await foreach (var one in Task.WhenEach(asked))
        {
            var (endpoint, list, problem) = await one;
            if (found is null && list is { Header: not null } && accepts(endpoint, list))
            {
                found = (endpoint, list);
                await unneeded.CancelAsync();
            }

            var reason = problem is null ? "it has other members" : MemberLinks.TextOf(problem);
            denial ??= problem is not null && MemberLinks.IsDenial(problem) ? Denial(endpoint, reason) : null;
            problems.Add($"{EndpointSecrets.Hide(endpoint)}: {reason}");
        }

        cancellation.ThrowIfCancellationRequested();
        return found ?? throw denial ?? new MembershipException(
            $"no endpoint answers with a quorum ({string.Join("; ", problems.Order(StringComparer.Ordinal))}). "
            + "Run etcdctl doctor")
        {
            MayPass = true,
        };
    }

    private async Task<(string, MemberListResponse?, Exception?)> TryListAsync(
        string endpoint, CancellationToken unneeded)
    {
        try
        {
            // etcd 3.4 lists its members without asking the leader. A read makes the list current there too.
            try
            {
                await links.Of(endpoint).Kv.GetAsync("health", cancellationToken: unneeded);
            }
            catch (EtcdException denied) when (denied.Is(EtcdErrors.PermissionDenied) || denied.Is(EtcdErrors.Corrupt))
            {
                // The list below needs the quorum too.
            }

            return (endpoint, await links.Of(endpoint).Cluster.MemberListAsync(true, unneeded), null);
        }
        catch (Exception problem) when (MemberLinks.IsFailure(problem) || problem is OperationCanceledException)
        {
            return (endpoint, null, problem);
        }
    }

    private async Task<(string, StatusResponse?, bool)> AskAsync(string url, string login, CancellationToken unneeded)
    {
        try
        {
            return (url, await links.StatusAsync(url, login, unneeded), false);
        }
        catch (Exception problem) when (MemberLinks.IsFailure(problem) || problem is OperationCanceledException)
        {
            return (url, null, problem is EtcdException error && error.Is(EtcdErrors.PermissionDenied));
        }
    }
}
