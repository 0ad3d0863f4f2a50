using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Inspect.Values;
using Netcd.Kubernetes;

namespace Netcd.Commands.Output;

/// <summary>Formats values and answers as YAML documents that end with a newline.</summary>
public static class ReadableYaml
{
    /// <summary>The line before an object in protobuf whose kind is not in the table.</summary>
    internal const string UnknownKind = "# unknown kind: fields have numbers instead of names\n";

    public static string Of(JsonNode? node) => YamlText.Document(node);

    /// <summary>
    /// Formats a key's value as a document: an object of Kubernetes with its fields, other text as a string, and other
    /// bytes as hexadecimal digits.
    /// </summary>
    public static string OfValue(ReadOnlyMemory<byte> value)
    {
        var content = ValueContent.Read(value);
        if (content is { Stored: { } stored, Fields: { } fields })
        {
            var remark = ObjectReader.FindDamage(value, KindTable.BuiltIn) is { } damage
                ? $"# damaged: {VisibleText.Of(damage)}\n"
                : stored.IsKnownKind ? "" : UnknownKind;
            return remark + Of(fields);
        }

        var note = content.Stored?.Encryption is { } label
            ? VisibleText.Of($"# encrypted by {label.Provider} {label.Version} with the key {label.KeyName}") + "\n"
            : "";
        return note + Of(content.IsText ? content.Text() : ValueContent.Hexadecimal(value.Span));
    }
}
