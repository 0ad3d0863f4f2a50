using System.Text.Json.Nodes;
using Netcd.Kubernetes;

namespace Netcd.Setup.Nodes;

/// <summary>A part of a YAML file. One that is missing, or has another shape, is empty.</summary>
internal readonly record struct YamlPart(JsonNode? Node)
{
    public string Text => Node is JsonValue value ? value.ToString() : "";

    public IEnumerable<YamlPart> Items => (Node as JsonArray ?? []).Select(static one => new YamlPart(one));

    public IEnumerable<(string Key, YamlPart Value)> Members =>
        (Node as JsonObject ?? []).Select(static one => (one.Key, new YamlPart(one.Value)));

    public YamlPart this[string name] => new((Node as JsonObject)?[name]);

    /// <exception cref="NodeException">The text is not YAML.</exception>
    public static YamlPart Read(string path, string text)
    {
        try
        {
            return new YamlPart(YamlText.Read(text));
        }
        catch (ObjectFormatException problem)
        {
            throw new NodeException($"{path} is not valid YAML: {problem.Message}");
        }
    }
}
