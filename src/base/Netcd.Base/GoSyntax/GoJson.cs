using System.Globalization;
using System.Text;

namespace Netcd.Base.GoSyntax;

/// <summary>
/// Writes strings like Go's encoding/json, whose escapes differ from those of every encoder of .NET. The bytes must be
/// the same, because some go into the log and the store, where Go members compare them.
/// </summary>
public static class GoJson
{
    /// <summary>Returns the escape for a code point; null if it stands for itself.</summary>
    public static string? EscapeOf(int character) => character switch
    {
        '"' => "\\\"",
        '\\' => @"\\",
        '\b' => @"\b",
        '\f' => @"\f",
        '\n' => @"\n",
        '\r' => @"\r",
        '\t' => @"\t",
        < ' ' or '<' or '>' or '&' or '\u2028' or '\u2029' =>
            string.Create(CultureInfo.InvariantCulture, $"\\u{character:x4}"),
        _ => null,
    };

    /// <summary>Appends a character of a string.</summary>
    public static void Append(StringBuilder text, Rune rune) =>
        _ = EscapeOf(rune.Value) is { } escape ? text.Append(escape) : text.Append($"{rune}");

    /// <summary>Appends a string in quotes. A lone surrogate becomes U+FFFD.</summary>
    public static void AppendString(StringBuilder text, string value)
    {
        text.Append('"');
        foreach (var rune in value.EnumerateRunes())
        {
            Append(text, rune);
        }

        text.Append('"');
    }

    public static void AppendStrings(StringBuilder text, IReadOnlyList<string> values)
    {
        text.Append('[');
        for (var i = 0; i < values.Count; i++)
        {
            AppendString(text.Append(i > 0 ? "," : ""), values[i]);
        }

        text.Append(']');
    }
}
