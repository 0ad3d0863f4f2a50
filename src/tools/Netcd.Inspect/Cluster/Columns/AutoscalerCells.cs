using Netcd.Inspect.Cluster.Objects;
using static Netcd.Inspect.Cluster.Columns.ColumnLayouts;

namespace Netcd.Inspect.Cluster.Columns;

/// <summary>The cells of a horizontal pod autoscaler, as version 1 or 2 of its API stores it.</summary>
internal static class AutoscalerCells
{
    private const int MetricsShownMax = 2;

    public static string[] Of(ObjectPart item, DateTimeOffset now)
    {
        var (spec, status) = (item["spec"], item["status"]);
        var target = spec["scaleTargetRef"];
        return
        [
            Name(item), $"{target["kind"].Text}/{target["name"].Text}", Targets(spec, status),
            spec["minReplicas"].TextOr(CellText.Unset), $"{spec["maxReplicas"].Number}",
            $"{status["currentReplicas"].Number}", AgeOf(item, now),
        ];
    }

    private static string Targets(ObjectPart spec, ObjectPart status)
    {
        if (spec["targetCPUUtilizationPercentage"] is { Exists: true } percentage)
        {
            var current = status["currentCPUUtilizationPercentage"];
            return $"cpu: {(current.Exists ? $"{current.Text}%" : Age.Unknown)}/{percentage.Text}%";
        }

        var reached = status["currentMetrics"].Items.ToList();
        var metrics = spec["metrics"].Items
            .Select((metric, index) => Metric(metric, reached.ElementAtOrDefault(index)));
        return CellText.First(metrics, MetricsShownMax, CellText.None, ", ");
    }

    private static string Metric(ObjectPart metric, ObjectPart reached)
    {
        var type = metric["type"].Text;
        if (type.Length == 0)
        {
            return "<unknown type>";
        }

        // The details of type ContainerResource are in the member containerResource.
        var member = char.ToLowerInvariant(type[0]) + type[1..];
        var (target, current) = (metric[member]["target"], reached[member]["current"]);
        var isResource = type is "Resource" or "ContainerResource";
        var name = isResource ? $"{metric[member]["name"].Text}: " : "";
        if (target["averageValue"].Exists)
        {
            var isAverage = type is "External" or "Object";
            return $"{name}{current["averageValue"].TextOr(Age.Unknown)}/{target["averageValue"].Text}"
                + (isAverage ? " (avg)" : "");
        }

        return isResource
            ? name + Percentage(current["averageUtilization"], Age.Unknown)
                + $"/{Percentage(target["averageUtilization"], "<auto>")}"
            : $"{current["value"].TextOr(Age.Unknown)}/{target["value"].Text}";
    }

    private static string Percentage(ObjectPart value, string missing) => value.Exists ? $"{value.Text}%" : missing;
}
