using System.Text;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Json;

namespace Netcd.Kubernetes.Serving;

/// <summary>
/// Converts horizontal pod autoscalers to v2. The older versions keep what they have no field for in annotations.
/// </summary>
internal static class Autoscalers
{
    private const string AnnotationPrefix = "autoscaling.alpha.kubernetes.io/";
    private const long UsualUtilization = 80;

    /// <exception cref="ObjectFormatException">An annotation is not JSON.</exception>
    public static void Convert(JsonObject content, string apiVersion)
    {
        if (apiVersion == "autoscaling/v2beta2")
        {
            return;
        }

        var (spec, status) = (content.Open("spec"), content.Open("status"));
        if (apiVersion == "autoscaling/v1")
        {
            AddMetrics(content, spec, status);
        }

        if (WithJsonNames(TakeAnnotation(content, "behavior")) is JsonObject { Count: > 0 } behavior)
        {
            spec["behavior"] = behavior;
        }

        foreach (var metric in spec["metrics"].Objects())
        {
            ConvertMetric(metric, "target");
        }

        foreach (var metric in status["currentMetrics"].Objects())
        {
            ConvertMetric(metric, "current");
        }
    }

    // Gives an autoscaler of v1 the fields of v2beta1.
    private static void AddMetrics(JsonObject content, JsonObject spec, JsonObject status)
    {
        var metrics = TakeAnnotation(content, "metrics") as JsonArray ?? [];
        var target = spec.Take("targetCPUUtilizationPercentage");
        if (target is not null || metrics.Count == 0)
        {
            metrics.Add(Processor("targetAverageUtilization", target ?? UsualUtilization));
        }

        spec["metrics"] = metrics;
        var current = status.Take("currentCPUUtilizationPercentage");
        status.Put("currentMetrics", TakeAnnotation(content, "current-metrics"));
        status.Default(
            "currentMetrics", current is null ? null : new JsonArray(Processor("currentAverageUtilization", current)));
        status.Put("conditions", TakeAnnotation(content, "conditions"));

        static JsonNode Processor(string name, JsonNode value) =>
            new JsonObject
            {
                ["type"] = "Resource",
                ["resource"] = new JsonObject { ["name"] = "cpu", [name] = value }
            };
    }

    // The side is "target" in the spec and "current" in the status. It begins the old names, and holds the new ones.
    private static void ConvertMetric(JsonObject metric, string side)
    {
        foreach (var (type, source) in metric.Where(static member => member.Value is JsonObject))
        {
            source.Rename("target", "describedObject");
            if (source.Take("metricName") is { } name)
            {
                source.Rename("metricSelector", "selector");
                source.Put("metric", new JsonObject { ["name"] = name, ["selector"] = source.Take("selector") });
            }

            var values = new JsonObject();
            values.Put("value", source.Take($"{side}Value"));
            values.Put("averageValue", source.Take($"{side}AverageValue") ?? source.Take("averageValue"));
            values.Put("averageUtilization", source.Take($"{side}AverageUtilization"));
            if (side == "target")
            {
                var isValue = type == "object" ? values["averageValue"] is null : values["value"] is not null;
                values["type"] = values["averageUtilization"] is not null ? "Utilization"
                    : isValue ? "Value"
                    : "AverageValue";
            }

            source.Put(side, values);
        }
    }

    private static JsonNode? TakeAnnotation(JsonObject content, string name) =>
        content.At("metadata", "annotations").Take(AnnotationPrefix + name) is not { } text ? null
        : JsonValues.TryRead(Encoding.UTF8.GetBytes(text.Text()), out var value) ? value
        : throw new ObjectFormatException($"the annotation {name} is not JSON");

    // The annotation of the behavior has Go's names, which begin with a capital, and null for what is not set.
    private static JsonNode? WithJsonNames(JsonNode? node) => node switch
    {
        JsonArray items => new JsonArray([.. items.Select(WithJsonNames)]),
        JsonObject members => SortedObject.Of(
        [
            .. members.Where(static member => member is { Key.Length: > 0, Value: not null }).Select(static member =>
                KeyValuePair.Create(
                    char.ToLowerInvariant(member.Key[0]) + member.Key[1..], WithJsonNames(member.Value))),
        ]),
        _ => node?.DeepClone(),
    };
}
