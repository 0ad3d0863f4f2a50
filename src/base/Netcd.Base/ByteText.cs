using System.Text;

namespace Netcd.Base;

/// <summary>
/// Converts file names and arguments to text and back without loss: a byte that is not valid UTF-8 becomes a lone
/// surrogate, U+DC00 plus the byte.
/// </summary>
public static class ByteText
{
    private const int Escape = 0xdc00;

    public static string Of(ReadOnlySpan<byte> bytes)
    {
        if (System.Text.Unicode.Utf8.IsValid(bytes))
        {
            return Encoding.UTF8.GetString(bytes);
        }

        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) == System.Buffers.OperationStatus.Done)
            {
                text.Append(rune);
                bytes = bytes[length..];
            }
            else
            {
                text.Append((char)(Escape | bytes[0]));
                bytes = bytes[1..];
            }
        }

        return text.ToString();
    }

    /// <summary>Whether the text may contain such bytes; if not, it can be encoded as ordinary UTF-8.</summary>
    public static bool MayHoldBytes(ReadOnlySpan<char> text) =>
        text.ContainsAnyInRange((char)(Escape | 0x80), (char)(Escape | 0xff));

    /// <summary>Returns the bytes from which <see cref="Of"/> made a text.</summary>
    public static byte[] Bytes(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (!MayHoldBytes(text))
        {
            return Encoding.UTF8.GetBytes(text);
        }

        var bytes = new List<byte>(text.Length);
        Span<byte> encoded = stackalloc byte[4];
        for (var index = 0; index < text.Length; index++)
        {
            if (Rune.TryGetRuneAt(text, index, out var rune))
            {
                bytes.AddRange(encoded[..rune.EncodeToUtf8(encoded)]);
                index += rune.Utf16SequenceLength - 1;
            }
            else
            {
                bytes.Add((byte)text[index]);
            }
        }

        return [.. bytes];
    }
}
