using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects.Output;

internal static class YamlConsole
{
    /// <summary>Prints a value as kubectl prints YAML, without <c>---</c>.</summary>
    public static void WriteYaml(this ProgramConsole console, JsonNode? node)
    {
        using var text = new StringWriter();
        YamlText.Write(node, text);
        console.Write(text.ToString());
    }
}
