using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Kubernetes.Json;

namespace Netcd.Kubernetes.Yaml;

/// <summary>Numbers, booleans and null as kubectl's YAML contains them.</summary>
internal static class YamlNumber
{
    /// <summary>
    /// Formats a value like kubectl, which converts JSON to YAML: integers of up to 64 bits stay integers.
    /// </summary>
    public static string Of(JsonNode? node)
    {
        var json = GoFloat.InJson(node);
        return json[0] is 't' or 'f' or 'n' || long.TryParse(json, out _) || ulong.TryParse(json, out _)
            ? json
            : GoFloat.Short(double.Parse(json, NumberStyles.Float, CultureInfo.InvariantCulture));
    }
}
