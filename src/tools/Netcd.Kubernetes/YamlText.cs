using System.Text.Json.Nodes;
using Netcd.Kubernetes.Yaml;
using Netcd.Yaml;

namespace Netcd.Kubernetes;

/// <summary>YAML as kubectl formats it.</summary>
public static class YamlText
{
    /// <summary>
    /// Writes a value exactly as <c>kubectl get -o yaml</c> does, with a newline at the end and without <c>---</c>.
    /// </summary>
    public static void Write(JsonNode? node, TextWriter output)
    {
        ArgumentNullException.ThrowIfNull(output);
        new YamlEmitter(output).WriteDocument(node);
    }

    /// <summary>Reads one document. As in kubectl, <c>yes</c> is true and <c>010</c> is 8.</summary>
    /// <exception cref="ObjectFormatException">The text is not valid; the message has line and column.</exception>
    public static JsonNode? Read(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        try
        {
            return JsonOf(YamlReader.Read(text, YamlRules.UniqueKeys | YamlRules.OneDocument));
        }
        catch (YamlTextException problem)
        {
            throw new ObjectFormatException(problem.WithPosition);
        }
    }

    /// <summary>Returns a document that ends with a newline.</summary>
    public static string Document(JsonNode? node)
    {
        using var text = new StringWriter();
        Write(node, text);
        var document = text.ToString();
        return document.EndsWith('\n') ? document : document + "\n";
    }

    private static JsonNode? JsonOf(YamlNode node) => node switch
    {
        { Kind: YamlKind.Null } => null,
        { Kind: YamlKind.Array } => new JsonArray([.. node.Items.Select(JsonOf)]),
        { Kind: YamlKind.Object } =>
            new JsonObject(node.Members.Select(static one => KeyValuePair.Create(one.Key, JsonOf(one.Value)))),
        { Plain: { } word } when YamlPlain.NotFinite.Contains(word) =>
            throw new YamlTextException($"the number {word} is not possible here", node.Line, node.Column, node.Line),
        { Plain: { } word } => YamlPlain.TryRead(word, out var value) ? value : JsonValue.Create(word),
        _ => JsonValue.Create(node.Text),
    };
}
