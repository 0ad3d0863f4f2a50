using System.Buffers;
using System.Text;
using Netcd.Base.Metrics;
using Netcd.Web.Metrics;

namespace Netcd.Web.Tests.Metrics;

public sealed class MetricsPageTests
{
    // Expected texts are the output of Go's strconv.FormatFloat(value, 'g', -1, 64).
    [Theory]
    [InlineData(0, "0")]
    [InlineData(1, "1")]
    [InlineData(-1, "-1")]
    [InlineData(2800, "2800")]
    [InlineData(720896, "720896")]
    [InlineData(999999, "999999")]
    [InlineData(1000000, "1e+06")]
    [InlineData(1093471, "1.093471e+06")]
    [InlineData(2147483648, "2.147483648e+09")]
    [InlineData(9.223372036854776e+18, "9.223372036854776e+18")]
    [InlineData(1e21, "1e+21")]
    [InlineData(0.001, "0.001")]
    [InlineData(0.0001, "0.0001")]
    [InlineData(0.00007163300000000001, "7.163300000000001e-05")]
    [InlineData(1.5e-300, "1.5e-300")]
    [InlineData(52.4288, "52.4288")]
    [InlineData(double.PositiveInfinity, "+Inf")]
    public void Numbers_are_formatted_like_Gos(double value, string text) =>
        Assert.Equal(text, MetricsPage.Format(value));

    // Netcd.Testing runs in other people's processes.
    [Fact]
    public Task The_culture_does_not_change_a_number() => Task.Run(() =>
    {
        var culture = (System.Globalization.CultureInfo)System.Globalization.CultureInfo.InvariantCulture.Clone();
        (culture.NumberFormat.NegativeSign, culture.NumberFormat.NumberDecimalSeparator) = ("\u061c-", ",");
        System.Globalization.CultureInfo.CurrentCulture = culture;
        Assert.Equal("-7.5e-05", MetricsPage.Format(-0.000075));
    });

    [Fact]
    public void A_histogram_is_cumulative_and_ends_with_infinity()
    {
        var page = new MetricsPage();
        var histogram = new Histogram(0.5, 1);
        page.Add("seconds", "Some seconds.", histogram);
        histogram.Observe(0.25);
        histogram.Observe(0.5);
        histogram.Observe(3);
        Assert.Equal(
            """
            # HELP seconds Some seconds.
            # TYPE seconds histogram
            seconds_bucket{le="0.5"} 2
            seconds_bucket{le="1"} 2
            seconds_bucket{le="+Inf"} 3
            seconds_sum 3.75
            seconds_count 3

            """,
            Text(page));
    }

    [Fact]
    public void A_family_without_series_prints_nothing_and_values_are_escaped()
    {
        var page = new MetricsPage();
        var family = new CounterFamily("b", "a");
        page.Add("things_total", "Things.", family);
        Assert.Empty(Text(page));
        family.With("x\"\\\n", "y").Add(2);
        Assert.Equal(
            """
            # HELP things_total Things.
            # TYPE things_total counter
            things_total{a="y",b="x\"\\\n"} 2

            """,
            Text(page));
    }

    [Fact]
    public void The_number_of_series_that_clients_can_create_is_limited()
    {
        var family = new CounterFamily("version");
        for (var i = 0; i < 10_000; i++)
        {
            family.With($"{i}").Increment();
        }

        Assert.InRange(family.Series.Count(), 1, 4097);
        Assert.Equal(10_000, family.Series.Sum(series => series.Value.Value));
    }

    // Returns the page without the metrics about the page itself.
    private static string Text(MetricsPage page)
    {
        var bytes = new ArrayBufferWriter<byte>();
        page.Write(bytes);
        var lines = Encoding.UTF8.GetString(bytes.WrittenSpan).Split('\n')
            .Where(static line => !line.Contains("promhttp_", StringComparison.Ordinal));
        return string.Join('\n', lines);
    }
}
