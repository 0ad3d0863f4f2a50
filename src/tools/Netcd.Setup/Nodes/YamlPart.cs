using System.Text.Json.Nodes;
using Netcd.Yaml;

namespace Netcd.Setup.Nodes;

/// <summary>A part of a YAML file. One that is missing, or has another shape, is empty.</summary>
internal readonly record struct YamlPart(JsonNode? Node)
{
    public string Text => Node is JsonValue value ? value.ToString() : "";

    public IEnumerable<YamlPart> Items => (Node as JsonArray ?? []).Select(static one => new YamlPart(one));

    public IEnumerable<(string Key, YamlPart Value)> Members =>
        (Node as JsonObject ?? []).Select(static one => (one.Key, new YamlPart(one.Value)));

    public YamlPart this[string name] => new((Node as JsonObject)?[name]);

    /// <summary>Reads a file as the member does. The kubelet takes repeated keys too.</summary>
    /// <exception cref="NodeException">The text is not YAML.</exception>
    public static YamlPart Read(string path, string text)
    {
        try
        {
            // The member ignores the case of keys in its file and in the sections of that. Kubernetes does not.
            var root = YamlReader.Read(text);
            return new YamlPart(JsonOf(root, caselessLevels: root.Members.ContainsKey("kind") ? 0 : 2));
        }
        catch (YamlTextException problem)
        {
            throw new NodeException($"{path} is not valid YAML: {problem.WithPosition}");
        }
    }

    private static JsonNode? JsonOf(YamlNode node, int caselessLevels) => node.Kind switch
    {
        YamlKind.Null => null,
        YamlKind.Array => new JsonArray([.. node.Items.Select(static one => JsonOf(one, caselessLevels: 0))]),
        YamlKind.Object => new JsonObject(node.Members
            .Concat(caselessLevels > 0 ? node.Members.Select(InLowerCase) : [])
            .DistinctBy(static one => one.Key)
            .Select(one => KeyValuePair.Create(one.Key, JsonOf(one.Value, caselessLevels - 1)))),
        _ => JsonValue.Create(node.Text),
    };

    private static KeyValuePair<string, YamlNode> InLowerCase(KeyValuePair<string, YamlNode> member) =>
        new(member.Key.ToLowerInvariant(), member.Value);
}
