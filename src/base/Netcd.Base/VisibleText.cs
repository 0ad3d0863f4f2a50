using System.Buffers;
using System.Globalization;
using System.Text;

namespace Netcd.Base;

/// <summary>
/// Keys and values as text in one line that cannot control a terminal: control characters and bytes that are not UTF-8
/// are escaped as in Go and C.
/// </summary>
public static class VisibleText
{
    public static string Of(string text) => text.Any(IsHidden) ? Of(ByteText.Bytes(text)) : text;

    public static string Of(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder(bytes.Length);
        while (!bytes.IsEmpty)
        {
            var status = Rune.DecodeFromUtf8(bytes, out var rune, out var length);
            if (status != OperationStatus.Done)
            {
                text.Append(CultureInfo.InvariantCulture, $"\\x{bytes[0]:x2}");
                length = 1;
            }
            else
            {
                Append(text, rune);
            }

            bytes = bytes[length..];
        }

        return text.ToString();
    }

    /// <summary>Whether bytes are text that a person can read, with lines and tabs at most.</summary>
    public static bool IsText(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) != OperationStatus.Done
                || (Rune.IsControl(rune) && rune.Value is not ('\n' or '\t' or '\r')))
            {
                return false;
            }

            bytes = bytes[length..];
        }

        return true;
    }

    private static void Append(StringBuilder text, Rune rune)
    {
        switch (rune.Value)
        {
            case '\n':
                text.Append("\\n");
                break;
            case '\r':
                text.Append("\\r");
                break;
            case '\t':
                text.Append("\\t");
                break;
            case < 0x100 when Rune.IsControl(rune):
                text.Append(CultureInfo.InvariantCulture, $"\\x{rune.Value:x2}");
                break;
            case <= char.MaxValue when IsHidden((char)rune.Value):
                text.Append(CultureInfo.InvariantCulture, $"\\u{rune.Value:x4}");
                break;
            default:
                text.Append(rune);
                break;
        }
    }

    // Marks that reverse the direction of writing make a text look like another one. Lone surrogates carry bytes.
    private static bool IsHidden(char character) =>
        char.IsControl(character) || character is (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069')
            or (>= '\udc80' and <= '\udcff');
}
