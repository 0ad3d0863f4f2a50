using System.Text;

namespace Netcd.Kubernetes.Json;

/// <summary>Converts bytes to text like Go's JSON encoder: each byte that is not UTF-8 becomes U+FFFD.</summary>
internal static class GoString
{
    private const char Replacement = '\ufffd';

    public static string Of(ReadOnlySpan<byte> bytes)
    {
        if (System.Text.Unicode.Utf8.IsValid(bytes))
        {
            return Encoding.UTF8.GetString(bytes);
        }

        var text = new StringBuilder(bytes.Length);
        Append(text, bytes);
        return text.ToString();
    }

    /// <summary>Decodes the content of a JSON string, without its quotes.</summary>
    public static string Unescape(ReadOnlySpan<byte> json)
    {
        if (!json.Contains((byte)'\\'))
        {
            return Of(json);
        }

        var text = new StringBuilder(json.Length);
        while (json.IndexOf((byte)'\\') is >= 0 and var escape && escape + 1 < json.Length)
        {
            Append(text, json[..escape]);
            var letter = json[escape + 1];
            json = json[(escape + 2)..];
            if (letter == 'u' && json.Length >= 4)
            {
                text.Append((char)Convert.ToUInt16(Encoding.ASCII.GetString(json[..4]), 16));
                json = json[4..];
            }
            else
            {
                text.Append(Control(letter));
            }
        }

        Append(text, json);
        return WithoutHalfPairs(text);
    }

    private static char Control(byte letter) => letter switch
    {
        (byte)'b' => '\b',
        (byte)'f' => '\f',
        (byte)'n' => '\n',
        (byte)'r' => '\r',
        (byte)'t' => '\t',
        _ => (char)letter,
    };

    private static void Append(StringBuilder text, ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (Rune.DecodeFromUtf8(bytes, out var rune, out var length) == System.Buffers.OperationStatus.Done)
            {
                text.Append(rune);
            }
            else
            {
                text.Append(Replacement);
                length = 1;
            }

            bytes = bytes[length..];
        }
    }

    // An escape can name one half of a surrogate pair without the other.
    private static string WithoutHalfPairs(StringBuilder text)
    {
        for (var index = 0; index < text.Length; index++)
        {
            if (char.IsHighSurrogate(text[index]) && index + 1 < text.Length && char.IsLowSurrogate(text[index + 1]))
            {
                index++;
            }
            else if (char.IsSurrogate(text[index]))
            {
                text[index] = Replacement;
            }
        }

        return text.ToString();
    }
}
