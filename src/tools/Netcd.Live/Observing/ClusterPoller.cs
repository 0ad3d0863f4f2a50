using Netcd.Client;
using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>
/// Asks all members for their status and metrics, again and again over the same connections. Unlike the
/// <see cref="ClusterObserver"/>, it sends nothing through the log. Not thread safe.
/// </summary>
public sealed class ClusterPoller : IAsyncDisposable
{
    private const int AdvertisedUrlsMax = 32;

    // Rates over a longer time would hide what happens now.
    private const double PageAgeSecondsMax = 15;

    private readonly Examination _examination;
    private readonly List<PolledEndpoint> _endpoints;

    public ClusterPoller(EtcdClientOptions client, ObserverOptions options)
    {
        _examination = new Examination(client, options, new ExaminationClock(options, client.Time, default));
        _endpoints = [.. client.Endpoints.Distinct(StringComparer.Ordinal).Select(one => Open(one, isGiven: true))];
    }

    /// <summary>Returns one round of answers, within the options' timeout. Failures are data.</summary>
    public async Task<Observations> PollAsync(CancellationToken cancellation)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(_examination.Options.Timeout);
        var time = _examination.Clock.Now;
        var seen = await Task.WhenAll(_endpoints.Select(one => AskAsync(one, deadline.Token)));
        cancellation.ThrowIfCancellationRequested();

        // Members that were found now get a time limit of their own, because a silent one has used up the first.
        var added = await FollowListAsync(seen);
        using var second = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        second.CancelAfter(_examination.Options.Timeout);
        var more = await Task.WhenAll(added.Select(one => AskAsync(one, second.Token)));
        cancellation.ThrowIfCancellationRequested();
        return new Observations { Time = time, Endpoints = [.. seen, .. more] };
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_endpoints.Select(CloseAsync));
        _examination.Clock.Dispose();
    }

    private static async Task CloseAsync(PolledEndpoint endpoint)
    {
        endpoint.Web.Dispose();
        endpoint.Elsewhere.Dispose();
        await endpoint.Line.DisposeAsync();
    }

    private PolledEndpoint Open(string endpoint, bool isGiven)
    {
        var examination = isGiven ? _examination : _examination.ForAdvertised(endpoint);
        return new PolledEndpoint(
            endpoint, isGiven, new MemberLine(endpoint, examination.Client),
            new WebLine(endpoint, examination, trustsAll: false), new MetricsLine(endpoint, examination));
    }

    // Opens the URLs of members whose metrics no given endpoint has, and closes those that no member has any more.
    private async Task<List<PolledEndpoint>> FollowListAsync(EndpointObservation[] seen)
    {
        var members = seen.SelectMany(static one => one.MemberLists).SelectMany(static list => list).ToList();
        var urls = members.SelectMany(static one => one.ClientUrls).ToHashSet(StringComparer.Ordinal);
        foreach (var gone in _endpoints.FindAll(one => !one.IsGiven && urls.Count > 0 && !urls.Contains(one.Endpoint)))
        {
            _endpoints.Remove(gone);
            await CloseAsync(gone);
        }

        var reached = seen.SelectMany(static one => one.Metrics)
            .Select(static page => page.MemberId()).ToHashSet(StringComparer.Ordinal);
        List<PolledEndpoint> added =
        [
            .. members.Where(one => !reached.Contains(one.Id)).SelectMany(static one => one.ClientUrls)
                .DistinctBy(EndpointText.Address, StringComparer.Ordinal)
                .Where(url =>
                    !_endpoints.Exists(one => EndpointText.Address(one.Endpoint) == EndpointText.Address(url)))
                .Take(AdvertisedUrlsMax - _endpoints.Count(static one => !one.IsGiven))
                .Select(url => Open(url, isGiven: false)),
        ];
        _endpoints.AddRange(added);
        return added;
    }

    private async Task<EndpointObservation> AskAsync(PolledEndpoint endpoint, CancellationToken deadline)
    {
        var clock = _examination.Clock;
        var (status, failure) = await endpoint.Line.AskAsync(
            static (client, token) => client.Maintenance.StatusAsync(null, token), deadline);
        var (list, _) = await endpoint.Line.AskAsync(
            static (client, token) => client.Cluster.MemberListAsync(isLinearizable: false, token), deadline);
        var (page, _) = await endpoint.Web.GetAsync("/metrics", deadline);
        var metrics = page is { Status: 200 } ? MetricsSample.Parse(page.Body, clock.Seconds) : null;
        metrics = metrics?.MemberId() is { Length: > 0 } ? metrics
            : status?.Header is { } header
                ? await endpoint.Elsewhere.ReadAsync(StatusReader.Hex(header.MemberId), deadline)
            : null;
        var earlier = clock.Seconds - endpoint.Page?.At <= PageAgeSecondsMax ? endpoint.Page : null;
        endpoint.Page = metrics;
        var sample = status is not null ? StatusReader.Read(status, clock.Seconds)
            : failure?.Kind == FailureKind.Denied && metrics is not null ? StatusReader.Read(metrics, health: null)
            : null;
        return new EndpointObservation
        {
            Endpoint = EndpointText.WithoutCredentials(endpoint.Endpoint),
            IsGiven = endpoint.IsGiven,
            Failure = failure,
            Statuses = sample is null ? [] : [sample],

            // A gRPC proxy lists itself, without an ID.
            MemberLists = list is null || list.Members.Any(static member => member.ID == 0)
                ? []
                : [[.. list.Members.Select(StatusReader.Read)]],
            Metrics = metrics is null ? [] : earlier is null ? [metrics] : [earlier, metrics],
        };
    }

    private sealed record PolledEndpoint(
        string Endpoint, bool IsGiven, MemberLine Line, WebLine Web, MetricsLine Elsewhere)
    {
        public MetricsSample? Page { get; set; }
    }
}
