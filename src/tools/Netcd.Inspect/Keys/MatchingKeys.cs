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
    /// never a secret.
    /// </summary>
    public static IAsyncEnumerable<StoredKey> FindAsync(
        IStoreReader reader, (KeySpan Span, long Revision) place, ReadOnlyMemory<byte> text, bool inValues,
        KindTable kinds, CancellationToken cancellation) =>
        reader.ReadKeysAsync(place.Span, place.Revision, inValues, cancellation).Where(key =>
            Contains(key.Key.Span, text.Span) || (inValues && Shows(key, text, kinds)));

    private static bool Shows(StoredKey key, ReadOnlyMemory<byte> text, KindTable kinds)
    {
        // Most values are decided without being decoded. JSON has its texts as they are, unless it has an escape.
        var bytes = key.Readable.Span;
        if (!Contains(bytes, text.Span) && bytes is not ([(byte)'k', (byte)'8', ..] or [0xd9, ..])
            && !bytes.Contains((byte)'\\') && !(bytes is [(byte)'{', ..] && text.Span.Contains((byte)':')))
        {
            return false;
        }

        var value = ValueContent.Read(key.Readable, kinds);
        return Contains(value, text) && (!SecretValues.HasSecrets(key.Key.Span, value)
            || (!SecretValues.IsSecret(key.Key.Span, value)
                && SecretValues.Mask(key.Key.Span, value, value) is { After: var masked } && Contains(masked, text)));
    }

    private static bool Contains(ValueContent value, ReadOnlyMemory<byte> text) =>
        Contains(value.Bytes.Span, text.Span)
        || Contains("", value.Fields ?? value.OtherJson(), Encoding.UTF8.GetString(text.Span));

    // A text with a colon may be a line as YAML or JSON shows it.
    private static bool Contains(string name, JsonNode? node, string text) => node switch
    {
        JsonObject members => members.Any(one => Contains(one.Key, text) || Contains(one.Key, one.Value, text)),
        JsonArray items => items.Any(item => Contains("", item, text)),
        JsonValue when node.ToString() is var value => Contains(value, text)
            || (text.Contains(':', StringComparison.Ordinal)
                && Contains($"{name}: {value}", text.Replace("\"", "", StringComparison.Ordinal))),
        _ => false,
    };

    private static bool Contains(string shown, string text) => shown.Contains(text, StringComparison.OrdinalIgnoreCase);

    private static bool Contains(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> text)
    {
        if (text.IsEmpty || !Ascii.IsValid(text))
        {
            return bytes.IndexOf(text) >= 0;
        }

        var (lower, upper) = ((byte)char.ToLowerInvariant((char)text[0]), (byte)char.ToUpperInvariant((char)text[0]));
        while (bytes.IndexOfAny(lower, upper) is >= 0 and var at && bytes.Length - at >= text.Length)
        {
            if (Ascii.EqualsIgnoreCase(bytes.Slice(at, text.Length), text))
            {
                return true;
            }

            bytes = bytes[(at + 1)..];
        }

        return false;
    }
}
