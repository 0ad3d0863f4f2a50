using Microsoft.AspNetCore.Http;

namespace Netcd.Web.Metrics;

/// <summary>Chooses the format of the metrics page, so that a scraper stores the same labels as from etcd.</summary>
/// <remarks>
/// etcd answers with the text format, or with protobuf if that is preferred, and never with OpenMetrics. Prometheus 2
/// stores a bound from the text format as <c>le="1"</c>, and from the other two as <c>le="1.0"</c>. So OpenMetrics
/// stands in for protobuf. It is also for scrapers that do not accept the text format.
/// </remarks>
public static class ScrapeFormat
{
    public static bool IsOpenMetrics(HttpRequest request)
    {
        var accepted = request.GetTypedHeaders().Accept;
        var text = Math.Max(Weight("text/plain"), Math.Max(Weight("text/*"), Weight("*/*")));
        return Weight("application/openmetrics-text") > 0
            && (text == 0 || Weight("application/vnd.google.protobuf") > text);

        double Weight(string type) => accepted
            .Where(one => one.MediaType.Equals(type, StringComparison.OrdinalIgnoreCase))
            .Max(static one => (double?)(one.Quality ?? 1)) ?? 0;
    }
}
