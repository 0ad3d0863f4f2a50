using System.Text;

namespace Netcd.Web.Metrics;

/// <summary>
/// Converts the page from Prometheus' text format to that of OpenMetrics. The names stay the same. OpenMetrics does not
/// allow counters whose name does not end in <c>_total</c>, so they have no type. The same applies if the name without
/// that suffix belongs to another metric.
/// </summary>
/// <remarks>
/// <code>
/// # HELP a_total What a is.          # HELP a What a is.
/// # TYPE a_total counter       ->    # TYPE a counter
/// a_total 1                          a_total 1
/// b_bucket{le="1"} 0                 b_bucket{le="1.0"} 0
///                                    # EOF
/// </code>
/// </remarks>
public static class OpenMetricsText
{
    public const string ContentType = "application/openmetrics-text; version=1.0.0; charset=utf-8";

    private const string Total = "_total";

    public static string From(string page)
    {
        var result = new StringBuilder(page.Length + 1024);
        var help = "";
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var line in page.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.StartsWith("# HELP ", StringComparison.Ordinal))
            {
                help = line;
            }
            else if (line.StartsWith("# TYPE ", StringComparison.Ordinal))
            {
                AddHead(result, help, line, names);
            }
            else
            {
                result.Append(WithFloat(WithFloat(line, "le=\""), "quantile=\"")).Append('\n');
            }
        }

        return result.Append("# EOF\n").ToString();
    }

    private static void AddHead(StringBuilder result, string help, string line, HashSet<string> names)
    {
        var words = line.Split(' ');
        var (name, type) = (words[2], words[3]);
        var text = help[(help.IndexOf(name, StringComparison.Ordinal) + name.Length)..];
        if (type == "counter")
        {
            var isNamedSo = name.EndsWith(Total, StringComparison.Ordinal) && !names.Contains(name[..^Total.Length]);
            name = isNamedSo ? name[..^Total.Length] : name;
            type = isNamedSo ? type : "unknown";
        }

        names.Add(name);

        result.Append("# HELP ").Append(name).Append(text).Append('\n');
        result.Append("# TYPE ").Append(name).Append(' ').Append(type).Append('\n');
    }

    // In OpenMetrics, bounds and quantiles are floating-point numbers. They are the last label of their line.
    private static string WithFloat(string line, string label)
    {
        var start = line.LastIndexOf(label, StringComparison.Ordinal);
        if (start < 1 || line[start - 1] is not ('{' or ','))
        {
            return line;
        }

        start += label.Length;
        var end = line.IndexOf('"', start);
        return line.AsSpan(start, end - start).ContainsAnyExceptInRange('0', '9') ? line : line.Insert(end, ".0");
    }
}
