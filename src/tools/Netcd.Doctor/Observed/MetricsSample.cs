using System.Globalization;
using System.Text;

namespace Netcd.Doctor.Observed;

/// <summary>The series of a page <c>/metrics</c> that the rules need.</summary>
/// <param name="At">Seconds since the examination began.</param>
/// <param name="Values">The values by series, written as on the page: <c>name{label="value"}</c>.</param>
public sealed record MetricsSample(double At, IReadOnlyDictionary<string, double> Values)
{
    // A member has a few hundred of these series. The limit is for pages of other programs.
    private const int SeriesMax = 20_000;

    /// <summary>Reads Prometheus's text format. It skips what it cannot read.</summary>
    public static MetricsSample Parse(string page, double at)
    {
        var values = new Dictionary<string, double>(StringComparer.Ordinal);
        foreach (var line in page.AsSpan().EnumerateLines())
        {
            var nameEnd = line.IndexOfAny('{', ' ');
            if (nameEnd < 0 || values.Count == SeriesMax || !MetricNames.IsKept(line[..nameEnd]))
            {
                continue;
            }

            // A timestamp may follow the value.
            var end = Math.Max(nameEnd, line.LastIndexOf('}') + 1);
            var rest = line[end..].Trim();
            var number = rest.IndexOf(' ') is >= 0 and var space ? rest[..space] : rest;
            if (double.TryParse(number, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value))
            {
                values[line[..end].ToString()] = value;
            }
        }

        return new MetricsSample(at, values);
    }

    /// <summary>Returns the value of a label in a series; empty if it has none.</summary>
    public static string Label(string series, string label)
    {
        var at = series.IndexOf('{') + 1;
        while (series.IndexOf("=\"", at, StringComparison.Ordinal) is >= 0 and var equals)
        {
            var value = new StringBuilder();
            var next = equals + 2;
            for (; next < series.Length && series[next] != '"'; next++)
            {
                var isEscaped = series[next] == '\\' && next + 1 < series.Length;
                value.Append(isEscaped && series[++next] == 'n' ? '\n' : series[next]);
            }

            if (series.AsSpan(at..equals).Trim(", ").SequenceEqual(label))
            {
                return value.ToString();
            }

            at = Math.Min(next + 1, series.Length);
        }

        return "";
    }

    /// <summary>Returns the ID of the member that has sent the page; empty if it is not a member's.</summary>
    public string MemberId() => Info(MetricNames.ServerId, "server_id");

    /// <summary>Returns the program that has sent the page, with its version; null if that is unknown.</summary>
    public string? Program() =>
        (Info(MetricNames.Build, "version"), Info(MetricNames.Runtime, "server_go_version")) switch
        {
            ({ Length: > 0 } version, _) => $"netcd {version}",
            (_, var runtime) when runtime.StartsWith("dotnet", StringComparison.Ordinal) => "netcd before 0.2.0",
            (_, { Length: > 0 }) => $"Go etcd {Info(MetricNames.Version, "server_version")}",
            _ => null,
        };

    /// <summary>Returns the IDs of the members to which this one is connected.</summary>
    public IEnumerable<string> ActivePeers() =>
        Series(MetricNames.ActivePeers).Where(static one => one.Value > 0).Select(one => Label(one.Key, "Remote"));

    /// <summary>Returns the value of a metric without labels; null if the page has none.</summary>
    public double? Value(string name) => Values.TryGetValue(name, out var value) ? value : null;

    /// <summary>Returns all series of a metric with labels.</summary>
    public IEnumerable<KeyValuePair<string, double>> Series(string name) => Values.Where(one =>
        one.Key.StartsWith(name, StringComparison.Ordinal) && one.Key.AsSpan(name.Length).StartsWith('{'));

    /// <summary>Returns a label of a metric that has one series with the value 1, such as a version.</summary>
    public string Info(string name, string label) =>
        Label(Series(name).FirstOrDefault(static one => one.Value > 0).Key ?? "", label);
}
