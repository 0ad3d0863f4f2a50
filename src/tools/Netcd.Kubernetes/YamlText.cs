using System.Text.Json.Nodes;
using Netcd.Kubernetes.Yaml;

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
        return YamlDocument.Read(text);
    }

    /// <summary>Returns a document that ends with a newline.</summary>
    public static string Document(JsonNode? node)
    {
        using var text = new StringWriter();
        Write(node, text);
        var document = text.ToString();
        return document.EndsWith('\n') ? document : document + "\n";
    }
}
