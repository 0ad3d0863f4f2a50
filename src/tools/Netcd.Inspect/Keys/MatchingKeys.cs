using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Keys;

/// <summary>Finds keys by a part of their name or value. ASCII letters match in either case.</summary>
public static class MatchingKeys
{
    /// <summary>
    /// Reads a span, and returns the keys that match. It searches the bytes of a value and its decoded fields, but
    /// never a secret. A key whose name matches has no excerpt, because its value is not searched.
    /// </summary>
    public static async IAsyncEnumerable<(StoredKey Key, Excerpt? Excerpt)> FindAsync(
        IStoreReader reader, (KeySpan Span, long Revision) place, ReadOnlyMemory<byte> text, bool inValues,
        KindTable kinds, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var key in reader.ReadKeysAsync(place.Span, place.Revision, inValues, cancellation))
        {
            if (IndexOf(key.Key.Span, text.Span) >= 0)
            {
                yield return (key, null);
            }
            else if (inValues && FindShown(key, text.Span, kinds) is { } excerpt)
            {
                yield return (key, excerpt);
            }
        }
    }

    private static Excerpt? FindShown(StoredKey key, ReadOnlySpan<byte> text, KindTable kinds)
    {
        // Most values are decided without being decoded. JSON has its texts as they are, unless it has an escape.
        var bytes = key.Readable.Span;
        if (IndexOf(bytes, text) < 0 && bytes is not ([(byte)'k', (byte)'8', ..] or [0xd9, ..])
            && !bytes.Contains((byte)'\\') && !(bytes is [(byte)'{', ..] && text.Contains((byte)':')))
        {
            return null;
        }

        var value = ValueContent.Read(key.Readable, kinds);
        var excerpt = Find(value, text);
        if (excerpt is null || !SecretValues.HasSecrets(key.Key.Span, value))
        {
            return excerpt;
        }

        // A secret may be the match or stand next to it, so only the masked value may give the excerpt.
        return !SecretValues.IsSecret(key.Key.Span, value)
            && SecretValues.Mask(key.Key.Span, value, value) is { After: var masked }
                ? Find(masked, text)
                : null;
    }

    // The fields come first, because they read better than the bytes of protobuf.
    private static Excerpt? Find(ValueContent value, ReadOnlySpan<byte> text) =>
        Find("", value.Fields ?? value.OtherJson(), Encoding.UTF8.GetString(text))
        ?? (IndexOf(value.Bytes.Span, text) is >= 0 and var at ? Excerpt.Of(value.Bytes.Span, at, text.Length) : null);

    private static Excerpt? Find(string name, JsonNode? node, string text)
    {
        if (IndexOf(name, text) is >= 0 and var inName)
        {
            return Excerpt.Of(node is JsonValue ? $"{name}: {node}" : $"{name}:", inName, text.Length);
        }

        return node switch
        {
            // The metadata may have a copy of the whole object in one line.
            JsonObject members => members.OrderBy(static one => one.Key == "metadata")
                .Select(one => Find(one.Key, one.Value, text)).FirstOrDefault(IsFound),
            JsonArray items => items.Select(item => Find("", item, text)).FirstOrDefault(IsFound),
            JsonValue => FindInField(name, node.ToString(), text),
            _ => null,
        };

        static bool IsFound(Excerpt? excerpt) => excerpt is not null;
    }

    private static Excerpt? FindInField(string name, string value, string text)
    {
        if (IndexOf(value, text) is >= 0 and var at)
        {
            var label = name.Length == 0 ? "" : $"{name}: ";
            return Excerpt.Of(label + value, label.Length + at, text.Length);
        }

        // A text with a colon may be a line as YAML or JSON shows it.
        if (!text.Contains(':', StringComparison.Ordinal))
        {
            return null;
        }

        var (line, bare) = ($"{name}: {value}", text.Replace("\"", "", StringComparison.Ordinal));
        return IndexOf(line, bare) is >= 0 and var start ? Excerpt.Of(line, start, bare.Length) : null;
    }

    private static int IndexOf(string shown, string text) => shown.IndexOf(text, StringComparison.OrdinalIgnoreCase);

    private static int IndexOf(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty || !Ascii.IsValid(text))
        {
            return bytes.IndexOf(text);
        }

        var (lower, upper) = ((byte)char.ToLowerInvariant((char)text[0]), (byte)char.ToUpperInvariant((char)text[0]));
        var rest = bytes;
        while (rest.IndexOfAny(lower, upper) is >= 0 and var at && rest.Length - at >= text.Length)
        {
            if (Ascii.EqualsIgnoreCase(rest.Slice(at, text.Length), text))
            {
                return bytes.Length - rest.Length + at;
            }

            rest = rest[(at + 1)..];
        }

        return -1;
    }
}
