using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Values;

/// <summary>A value as users see it: an object with fields, text, or bytes.</summary>
public sealed class ValueContent
{
    private readonly Lazy<List<string>?> _secrets;

    private ValueContent(ReadOnlyMemory<byte> bytes, StoredObject? stored, JsonObject? fields)
    {
        Bytes = bytes;
        Stored = stored;
        Fields = fields;
        _secrets = new(() => SecretParts.In(this));
        IsText = stored is null && VisibleText.IsText(bytes.Span);
    }

    public ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>The object, if the API server of Kubernetes wrote the value.</summary>
    public StoredObject? Stored { get; }

    /// <summary>The fields of such an object or of a JSON object; null for other and encrypted values.</summary>
    public JsonObject? Fields { get; }

    /// <summary>
    /// Whether it is a readable object that an API server stored. Other JSON may have a kind, but no ID.
    /// </summary>
    public bool IsOfApiServer => Stored is { Content: { } content, Kind.Length: > 0 }
        && (Stored.Encoding != ValueEncoding.Json || new ObjectPart(content)["metadata"]["uid"].Exists);

    /// <summary>Whether the value is text, and not an object of the API server.</summary>
    public bool IsText { get; }

    /// <summary>The kind of the value, and its size.</summary>
    public string Summary => $"{Kind}{HumanBytes.Format((ulong)Bytes.Length)}";

    /// <inheritdoc cref="SecretParts.In"/>
    internal List<string>? Secrets => _secrets.Value;

    private string Kind => Stored switch
    {
        null => IsText ? "" : "binary, ",
        { Encryption: not null } => "encrypted, ",
        { Kind.Length: > 0 } => $"{VisibleText.Of(Stored.Kind)}, ",
        _ => "",
    };

    public static ValueContent Read(ReadOnlyMemory<byte> value, KindTable? kinds = null)
    {
        // Loading the table of kinds takes a while, and most other values do not need it.
        var stored = value.Span is [(byte)'k', (byte)'8', ..] or [(byte)'{', ..] or [0xd9, ..]
            ? ObjectReader.Read(value, kinds ?? KindTable.BuiltIn)
            : null;
        return new ValueContent(
            value, stored,
            stored is not null ? stored.Content : value.Span is [(byte)'{', ..] ? JsonOf(value) as JsonObject : null);
    }

    public static string Hexadecimal(ReadOnlySpan<byte> bytes) => "0x" + Convert.ToHexStringLower(bytes);

    /// <summary>The value's text; call this only if <see cref="IsText"/> is true.</summary>
    public string Text() => Encoding.UTF8.GetString(Bytes.Span);

    /// <summary>Returns a text that is not parsed.</summary>
    internal static ValueContent OfText(string text) => new(Encoding.UTF8.GetBytes(text), null, null);

    internal static ValueContent OfFields(JsonObject fields) =>
        new(Encoding.UTF8.GetBytes(fields.ToJsonString()), null, fields);

    /// <summary>Parses a text that has no fields, but is JSON too: a list, or an object after white space.</summary>
    internal JsonNode? OtherJson() =>
        IsText && Bytes.Span.TrimStart(" \t\r\n"u8) is [(byte)'[' or (byte)'{', ..] ? JsonOf(Bytes) : null;

    internal static JsonNode? JsonOf(ReadOnlyMemory<byte> value)
    {
        try
        {
            var options = new JsonDocumentOptions { AllowDuplicateProperties = false };
            var fields = JsonNode.Parse(value.Span, documentOptions: options);

            // The library finds broken texts and huge exponents only when it uses them. Such values have no fields.
            return Utf8.IsValid(value.Span) && JsonNode.DeepEquals(fields, JsonNode.Parse(value.Span)) ? fields : null;
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }
}
