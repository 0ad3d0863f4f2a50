using Netcd.Doctor.Observed;

namespace Netcd.Live.Observing;

/// <summary>Reads a member's metrics from another port than its client port. Not thread safe.</summary>
internal sealed class MetricsLine(string endpoint, Examination examination) : IDisposable
{
    private readonly (WebLine Web, bool IsNear)[] _ports =
    [
        .. (examination.Options.Metrics?.Of(endpoint, examination.UsesTls(endpoint)) ?? []).Select(url =>
            (new WebLine(url, examination, trustsAll: false), EndpointText.Host(url) == EndpointText.Host(endpoint))),
    ];

    private WebLine? _found;

    /// <summary>Returns the report from the port that had the last page; null if it has none.</summary>
    public async Task<MemberReport?> ReadReportAsync(CancellationToken deadline) =>
        _found is { } web ? await ReportProbe.RunAsync(web, deadline) : null;

    /// <summary>Returns a report from any port of the host. It comes even if the metrics wait for a quorum.</summary>
    public async Task<MemberReport?> FindReportAsync(CancellationToken deadline) =>
        (await Task.WhenAll(_ports.Where(one => one.IsNear).Select(one => ReportProbe.RunAsync(one.Web, deadline))))
        .FirstOrDefault(static one => one is not null);

    /// <summary>Returns null if no port has a page of the member.</summary>
    /// <param name="memberId">Null if it is unknown. Then any member on the endpoint's host will do.</param>
    /// <param name="deadline">Ends the search.</param>
    public async Task<MetricsSample?> ReadAsync(string? memberId, CancellationToken deadline)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline);
        async Task<MetricsSample?> TryAsync(WebLine web)
        {
            var (page, _) = await web.GetAsync("/metrics", stop.Token);
            var metrics = page is { Status: 200 } ? MetricsSample.Parse(page.Body, examination.Clock.Seconds) : null;
            if (metrics?.MemberId() is not { Length: > 0 } id || id != (memberId ?? id))
            {
                return null;
            }

            _found = web;
            await stop.CancelAsync();
            return metrics;
        }

        var ports = _found is { } known ? [known]
            : _ports.Where(one => memberId is not null || one.IsNear).Select(one => one.Web);
        _found = null;
        return (await Task.WhenAll(ports.Select(TryAsync))).FirstOrDefault(static one => one is not null);
    }

    public void Dispose() => Array.ForEach(_ports, static one => one.Web.Dispose());
}
