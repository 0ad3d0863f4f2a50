using System.Text.Json.Nodes;
using Netcd.Kubernetes.Json;

namespace Netcd.Kubernetes;

/// <summary>JSON as kubectl formats it.</summary>
public static class JsonText
{
    /// <summary>
    /// Writes a value as <c>kubectl get -o json</c> does: with sorted keys, four spaces for each level, and a newline.
    /// </summary>
    public static void Write(JsonNode? node, TextWriter output)
    {
        ArgumentNullException.ThrowIfNull(output);
        output.Write(ObjectJson.Write(node, "    "));
        output.Write('\n');
    }
}
