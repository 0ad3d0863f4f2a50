using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;
using Netcd.Kubernetes;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Answers;

/// <summary>A value as far as a page may see it. Every value that leaves the server passes through this type.</summary>
internal sealed class ShownValue
{
    // Indentation can make a deep document a hundred times as long as its value.
    public const int TextLengthMax = 6 << 20;

    private readonly ValueContent _content;
    private readonly StoredKey _key;
    private readonly Lazy<ValueContent?> _masked;

    public ShownValue(StoredKey key, Question question)
    {
        (_key, _content) = (key, ValueContent.Read(key.Readable, question.Source.Objects.Kinds));
        IsSecret = SecretValues.HasSecrets(key.Key.Span, _content);
        IsHidden = IsSecret && !question.Has("reveal");
        _masked = new(() => SecretValues.Mask(key.Key.Span, _content, _content)?.After);
    }

    /// <summary>Whether it is a secret, or has secret parts.</summary>
    public bool IsSecret { get; }

    public bool IsHidden { get; }

    public bool IsDecrypted => !_key.Decrypted.IsEmpty;

    public string Summary => _content.Summary;

    /// <summary>The formats that can be shown, best first; none for a hidden secret without open fields.</summary>
    public string[] Formats =>
    [
        .. Fields is null ? [] : _content.Stored is null ? ["json", "yaml"] : new[] { "yaml", "json" },
        .. (IsHidden ? Shown is { Fields: null } : VisibleText.IsText(_content.Bytes.Span))
            ? ["text"]
            : Array.Empty<string>(),
        .. IsHidden ? Array.Empty<string>() : ["hex"],
    ];

    /// <summary>What the user should know about an encrypted or damaged value; null for others.</summary>
    public string? NoteOf(KindTable kinds) => _content.Stored switch
    {
        { Encryption: { } label } => _key.DecryptionProblem
            ?? $"Encrypted by {label.Provider} {label.Version} with the key {label.KeyName}. "
            + "Start the console with --encryption-config to read it.",
        _ when _content.IsOfApiServer || _content.Bytes.Span.StartsWith("k8s\0"u8) =>
            ObjectReader.FindDamage(_content.Bytes, kinds) is { } damage
                ? $"The API server cannot decode this value{(IsHidden ? "" : $": {damage}")}."
                : _content.Stored is { IsKnownKind: false, Encoding: ValueEncoding.Protobuf }
                    ? "The kind is unknown, so fields have numbers instead of names."
                    : null,
        _ => null,
    };

    // Null if all of the value is hidden.
    private ValueContent? Shown => IsHidden ? _masked.Value : _content;

    public JsonObject? Fields => Shown?.Fields;

    /// <summary>Returns the texts of two states of a key, for a comparison. A missing state is empty.</summary>
    public static (string Before, string After) Texts(ShownValue? before, ShownValue? after)
    {
        var hasLeases = (before?._key.Lease ?? 0) != (after?._key.Lease ?? 0);
        string Lease(ShownValue? value) =>
            hasLeases && value is not null ? $"(lease {ValueDifference.LeaseText(value._key.Lease)})\n" : "";
        var (old, present) = TextsOfValues(before, after);
        return (Lease(before) + old, Lease(after) + present);
    }

    private static (string Before, string After) TextsOfValues(ShownValue? before, ShownValue? after)
    {
        before?.FindManagedFields(removes: true);
        after?.FindManagedFields(removes: true);
        if (before is null || after is null || !(before.IsHidden || after.IsHidden))
        {
            return (before is null ? "" : Readable(before.Shown), after is null ? "" : Readable(after.Shown));
        }

        return SecretValues.Mask(after._key.Key.Span, before._content, after._content) is var (old, present)
            ? (Readable(old), Readable(present))
            : before._content.Bytes.Span.SequenceEqual(after._content.Bytes.Span) ? ("***\n", "***\n")
            : ("*** (before)\n", "*** (after)\n");
    }

    /// <summary>Returns the lines that <c>history</c> prints for a change.</summary>
    public static IEnumerable<string> Changes(ShownValue? before, ShownValue after) =>
        (before is null ? [] : ValueDifference.OfLeases(before._key, after._key)).Concat(
            before?.IsHidden == true || after.IsHidden
                ? SecretValues.Changes(after._key.Key.Span, before?._content, after._content)
                : ValueDifference.Lines(before?._content, after._content));

    /// <summary>
    /// Returns whether an object of Kubernetes has <c>managedFields</c>, and removes them if asked to.
    /// </summary>
    public bool FindManagedFields(bool removes)
    {
        const string Name = "managedFields";
        var has = _content.Stored is not null && Fields?["metadata"] is JsonObject metadata
            && metadata.ContainsKey(Name);
        foreach (var fields in has && removes ? new[] { Fields, _content.Fields } : [])
        {
            (fields?["metadata"] as JsonObject)?.Remove(Name);
        }

        return has;
    }

    /// <summary>Returns the value in one of its <see cref="Formats"/>. For hex, it is the bytes in base64.</summary>
    public string As(string format) => format switch
    {
        "yaml" or "json" when Fields is not null => Document(Fields, format),
        "text" when Shown is not null => Encoding.UTF8.GetString(Shown.Bytes.Span),
        _ when IsHidden => "",
        _ => Convert.ToBase64String(_content.Bytes.Span),
    };

    private static string Document(JsonObject fields, string format)
    {
        using var text = new BoundedText(TextLengthMax);
        try
        {
            (format == "json" ? (Action<JsonNode, TextWriter>)JsonText.Write : YamlText.Write)(fields, text);
            return text.ToString();
        }
        catch (InternalBufferOverflowException)
        {
            return $"{text}\n… (the rest is too long to show in this format)\n";
        }
    }

    private static string Readable(ValueContent? value) => value is null ? "***\n"
        : value.Fields is { } fields ? Document(fields, "yaml")
        : value.IsText ? value.Text()
        : string.Join('\n', value.Bytes.ToArray().Chunk(24).Select(static line => Convert.ToHexStringLower(line)));

    /// <summary>Collects text up to a length, and throws after that.</summary>
    private sealed class BoundedText(int lengthMax) : TextWriter
    {
        private readonly StringBuilder _text = new();

        public override Encoding Encoding => Encoding.Unicode;

        public override void Write(char value) =>
            _ = _text.Length < lengthMax ? _text.Append(value) : throw new InternalBufferOverflowException();

        public override string ToString() => _text.ToString();
    }
}
