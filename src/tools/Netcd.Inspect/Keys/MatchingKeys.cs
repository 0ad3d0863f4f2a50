using System.Text;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;

namespace Netcd.Inspect.Keys;

/// <summary>Finds keys by a part of their name or value. ASCII letters match in either case.</summary>
public static class MatchingKeys
{
    /// <summary>Reads a span, and returns the keys that match. It never searches the value of a secret.</summary>
    public static IAsyncEnumerable<StoredKey> FindAsync(
        IStoreReader reader, (KeySpan Span, long Revision) place, ReadOnlyMemory<byte> text, bool inValues,
        CancellationToken cancellation) =>
        reader.ReadKeysAsync(place.Span, place.Revision, inValues, cancellation).Where(key =>
            Contains(key.Key.Span, text.Span)
            || (Contains(key.Readable.Span, text.Span)
                && !SecretValues.IsSecret(key.Key.Span, ValueContent.Read(key.Readable))));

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
