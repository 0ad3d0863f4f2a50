using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Inspect.Cluster.Objects;

namespace Netcd.Inspect.Values;

/// <summary>Finds and replaces what looks secret inside a value, by the names of its fields and in its texts.</summary>
internal static class SecretParts
{
    private static readonly JsonWriterOptions Indented =
        new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Returns the secrets of a value in their order; null if it must be hidden as a whole.</summary>
    public static List<string>? In(ValueContent value)
    {
        List<string> found = [];
        try
        {
            if ((value.Fields ?? value.OtherJson()) is { } json)
            {
                Visit(json, isSecret: false, !value.IsOfApiServer, Note);
            }
            else if (value.IsText)
            {
                SecretText.Replace(value.Text(), Note);
            }
            else if (value.Stored?.Encryption is null)
            {
                SecretText.Replace(Encoding.Latin1.GetString(value.Bytes.Span), Note);
                return found.Count > 0 ? null : found;
            }

            return found;
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }

        string Note(string secret)
        {
            found.Add(secret);
            return secret;
        }
    }

    /// <summary>Returns a copy with each secret replaced; null if nothing of the value may be shown.</summary>
    /// <param name="value">The value.</param>
    /// <param name="replace">Gets a secret, and its number among those of the value.</param>
    public static ValueContent? Replace(ValueContent value, Func<string, int, string> replace)
    {
        if (value.Secrets is not { Count: > 0 })
        {
            return value.Secrets is null ? null : value;
        }

        var number = 0;
        string Next(string secret) => replace(secret, number++);
        try
        {
            if ((value.Fields?.DeepClone() ?? value.OtherJson()) is not { } json)
            {
                return ValueContent.OfText(SecretText.Replace(value.Text(), Next));
            }

            Visit(json, isSecret: false, !value.IsOfApiServer, Next);
            return value.Fields is null ? ValueContent.OfText(TextOf(json)) : ValueContent.OfFields(json.AsObject());
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }
    }

    // Replaces the secrets below a node. Returns a new text for the node itself; null if it stays.
    // In an object of Kubernetes, a structure with such a name only refers to a secret, as a volume does.
    private static string? Visit(JsonNode? node, bool isSecret, bool takesStructures, Func<string, string> replace)
    {
        var holdsSecrets = isSecret && takesStructures;
        if (node is JsonObject members)
        {
            var isVariable = members.Any(static one =>
                (Is(one.Key, "name") || Is(one.Key, "key") || Is(one.Key, "id"))
                && SecretNames.IsName(new ObjectPart(one.Value).Text));
            for (var index = 0; index < members.Count; index++)
            {
                var (name, member) = members.GetAt(index);
                var hides = holdsSecrets || (isVariable && Is(name, "value")) || SecretNames.IsName(name);
                if (member is JsonArray items)
                {
                    // A container's arguments follow its command.
                    var before = name == "args" ? new ObjectPart(members)["command"].Items.LastOrDefault().Text : "";
                    VisitItems(items, before, hides && takesStructures, takesStructures, replace);
                }
                else if (Visit(member, hides, takesStructures, replace) is { } text)
                {
                    members.SetAt(index, text);
                }
            }
        }
        else if (node is JsonArray items)
        {
            VisitItems(items, "", holdsSecrets, takesStructures, replace);
        }

        return node is JsonValue && node.GetValueKind() is JsonValueKind.String or JsonValueKind.Number
            && node.ToString() is { Length: > 0 } own and not ("true" or "false")
            && (isSecret ? replace(own) : ReplaceInField(own, replace)) is var shown && shown != own
                ? shown
                : null;
    }

    private static void VisitItems(
        JsonArray items, string before, bool areSecret, bool takesStructures, Func<string, string> replace)
    {
        for (var index = 0; index < items.Count; index++)
        {
            var word = new ObjectPart(items[index]).Text;
            var isArgument = SecretNames.IsFlag(before) && !word.StartsWith("--", StringComparison.Ordinal)
                && !SecretNames.IsFlag(word);
            if (Visit(items[index], areSecret || isArgument, takesStructures, replace) is { } text)
            {
                items[index] = text;
            }

            before = word;
        }
    }

    // kubectl apply keeps a copy of the object as JSON in an annotation. It must hide what the object hides.
    private static string ReplaceInField(string text, Func<string, string> replace)
    {
        if (!text.StartsWith('{') || ValueContent.JsonOf(Encoding.UTF8.GetBytes(text)) is not JsonObject copy)
        {
            return SecretText.Replace(text, replace);
        }

        var isObject = copy.ContainsKey("apiVersion") && new ObjectPart(copy)["metadata"]["name"].Exists;
        var isChanged = false;
        Visit(copy, isSecret: false, takesStructures: !isObject, secret =>
        {
            var shown = replace(secret);
            isChanged |= shown != secret;
            return shown;
        });
        return isChanged ? TextOf(copy, isIndented: text.TrimEnd().Contains('\n', StringComparison.Ordinal)) : text;
    }

    private static bool Is(string name, string word) => name.Equals(word, StringComparison.OrdinalIgnoreCase);

    private static string TextOf(JsonNode json, bool isIndented = true)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(text, Indented with { Indented = isIndented }))
        {
            json.WriteTo(writer);
        }

        return Encoding.UTF8.GetString(text.WrittenSpan);
    }
}
