using Microsoft.AspNetCore.Http;
using Netcd.Web.Metrics;

namespace Netcd.Web.Tests.Metrics;

public sealed class ScrapeFormatTests
{
    private const string Prometheus2 = "application/openmetrics-text;version=1.0.0,"
        + "application/openmetrics-text;version=0.0.1;q=0.75,text/plain;version=0.0.4;q=0.5,*/*;q=0.1";

    private const string Protobuf =
        "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited";

    [Theory]
    [InlineData("", false)]
    [InlineData(Prometheus2, false)]
    [InlineData(Protobuf + "," + Prometheus2, true)]
    [InlineData(Protobuf + ";q=0.7,text/plain;q=0.3", false)]
    [InlineData("application/openmetrics-text,*/*;q=0.1", false)]
    [InlineData("application/openmetrics-text", true)]
    public void A_scraper_gets_the_text_format_whenever_it_would_from_etcd(string accept, bool isOpenMetrics)
    {
        var request = new DefaultHttpContext().Request;
        request.Headers.Accept = accept;
        Assert.Equal(isOpenMetrics, ScrapeFormat.IsOpenMetrics(request));
    }

    [Fact]
    public void In_OpenMetrics_only_bounds_and_quantiles_get_a_fraction() => Assert.Equal(
        "a{le=\"1.0\"} 1\nb{file=\"2\",le=\"+Inf\"} 1\nc{quantile=\"0.0\"} 1\nd{file=\"2\"} 1\n# EOF\n",
        OpenMetricsText.From("a{le=\"1\"} 1\nb{file=\"2\",le=\"+Inf\"} 1\nc{quantile=\"0\"} 1\nd{file=\"2\"} 1\n"));
}
