using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using Netcd.Base;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Values;

/// <summary>A value as text for an editor: an object of Kubernetes as YAML, any other text as it is.</summary>
public sealed class EditableValue
{
    /// <summary>What to say before the user edits an object.</summary>
    public const string Advice =
        "kubectl edit is the safer way: the API server and its webhooks do not check what you change here.";

    private static readonly string[] Identity = ["apiVersion", "kind", "metadata.name", "metadata.namespace"];

    private readonly ValueContent _content;
    private readonly KindTable _kinds;
    private readonly bool _isYaml;

    private EditableValue(ValueContent content, KindTable kinds, string text, bool isYaml = false)
    {
        _content = content;
        _kinds = kinds;
        _isYaml = isYaml;
        Text = text;
    }

    public string Text { get; }

    public bool IsObject => _content.Stored is not null;

    public string Extension => _isYaml ? ".yaml" : IsObject ? ".json" : ".txt";

    /// <exception cref="ObjectFormatException">The value has no text form.</exception>
    public static EditableValue Read(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, KindTable kinds)
    {
        var content = ValueContent.Read(value, kinds);
        return content switch
        {
            { Stored: { IsKnownKind: true }, Fields: { } fields } => OfObject(key, content, fields, kinds),
            { Stored.Encryption: not null } => throw Refusal("the API server encrypted the value"),
            { Stored: { } stored } when kinds.Kinds.Contains((stored.ApiVersion, stored.Kind)) =>
                throw Refusal($"the value is damaged: {ObjectReader.FindDamage(value, kinds)}"),
            { Stored: { } stored } => throw Refusal($"the kind {stored.Kind} is unknown: describe it with --kinds"),
            { IsText: true } => new EditableValue(content, kinds, content.Text()),
            _ => throw Refusal("the value is not text"),
        };
    }

    /// <summary>Whether the text leaves the value unchanged. Many editors add a newline after the last line.</summary>
    public bool IsSame(string text) =>
        text == Text || (!_isYaml && BytesOf(text).AsSpan().SequenceEqual(_content.Bytes.Span));

    /// <summary>The bytes to store for an edited text, in the encoding that the value has now.</summary>
    /// <param name="text">The edited text.</param>
    /// <param name="isExact">Whether a new line end after the last line is the user's, and not the editor's.</param>
    /// <exception cref="ObjectFormatException">The text is not a valid object.</exception>
    public ReadOnlyMemory<byte> Encode(string text, bool isExact = false)
    {
        if (_content.Stored is not { } stored)
        {
            return isExact ? Encoding.UTF8.GetBytes(text) : BytesOf(text);
        }

        var edited = _isYaml
            ? YamlText.Read(text) as JsonObject ?? throw new ObjectFormatException("the text is not an object")
            : ObjectReader.Read(BytesOf(text), _kinds)?.Content
                ?? throw new ObjectFormatException("the text is not a JSON object with apiVersion and kind");
        if (Identity.FirstOrDefault(path => TextAt(edited, path) != TextAt(stored.Content, path)) is { } changed)
        {
            throw new ObjectFormatException($"{changed}: cannot be changed");
        }

        if (!_kinds.Kinds.Contains((stored.ApiVersion, stored.Kind)) && _isYaml)
        {
            CustomFields.CheckTexts(stored.Content, edited);
        }

        // The writer checks the fields, also of a text that is stored as it is.
        var written = ObjectWriter.Write(edited, stored.Encoding, _kinds, stored.Release);
        return _isYaml ? written : BytesOf(text);
    }

    private static string TextAt(JsonNode? content, string path) =>
        $"{path.Split('.').Aggregate(content, static (node, name) => (node as JsonObject)?[name])}";

    private static EditableValue OfObject(
        ReadOnlyMemory<byte> key, ValueContent content, JsonObject fields, KindTable kinds)
    {
        var yaml = new EditableValue(
            content, kinds, $"# {VisibleText.Of(key.Span)}\n# {Advice}\n{YamlText.Document(fields)}", isYaml: true);
        if (yaml.ConvertsBack())
        {
            return yaml;
        }

        return content.Stored is { Encoding: ValueEncoding.Json } && Utf8.IsValid(content.Bytes.Span)
            ? new EditableValue(content, kinds, Encoding.UTF8.GetString(content.Bytes.Span))
            : throw Refusal("converting the object to YAML and back would change it");
    }

    private bool ConvertsBack()
    {
        try
        {
            if (_content.Stored is not { Encoding: ValueEncoding.Json })
            {
                return JsonNode.DeepEquals(_content.Fields, YamlText.Read(Text));
            }

            // Compare with the stored text, because long numbers are already rounded in the fields.
            using var before = JsonDocument.Parse(_content.Bytes);
            using var after = JsonDocument.Parse(Encode(Text));
            return JsonElement.DeepEquals(before.RootElement, after.RootElement);
        }
        catch (Exception problem) when (
            problem is ObjectFormatException or JsonException or InvalidOperationException or ArgumentException)
        {
            // The library cannot compare broken surrogates or huge exponents.
            return false;
        }
    }

    private byte[] BytesOf(string text)
    {
        var hasGainedEnd = text.EndsWith('\n') && !Text.EndsWith('\n');
        return Encoding.UTF8.GetBytes(hasGainedEnd ? text[..^1] : text);
    }

    private static ObjectFormatException Refusal(string reason) =>
        new($"cannot edit the key: {VisibleText.Of(reason)}");
}
