using System.Text;
using Netcd.Base;

namespace Netcd.CommandLine.Flags;

/// <summary>
/// A list of strings, separated by commas like a line of a CSV file: <c>a,"b,c"</c> has two elements. The first use of
/// the flag replaces the default, and further ones append.
/// </summary>
public sealed class ListValue(params string[] initial) : FlagValue
{
    private List<string> _values = [.. initial];
    private bool _isSet;

    public IReadOnlyList<string> Values => _values;

    /// <summary>Whether the elements are endpoints. A comma in a password then does not end one.</summary>
    public bool HasEndpoints { get; init; }

    public override string TypeName => "stringSlice";

    public override string Text => $"[{string.Join(',', _values.Select(Field))}]";

    public override bool TrySet(string text, out string error)
    {
        if (!TrySplit(text, out var values, out error))
        {
            return false;
        }

        if (HasEndpoints)
        {
            values = [.. EndpointSecrets.Rejoin(values)];
        }

        _values = _isSet ? [.. _values, .. values] : values;
        _isSet = true;
        return true;
    }

    private static bool TrySplit(string text, out List<string> values, out string error)
    {
        values = [];
        error = "";
        if (text.Length == 0)
        {
            return true;
        }

        var position = 0;
        while (true)
        {
            if (position < text.Length && text[position] == '"')
            {
                if (!TryReadQuoted(text, ref position, out var field))
                {
                    error = $"parse error on line 1, column {position + 1}: extraneous or missing \" in quoted-field";
                    return false;
                }

                values.Add(field);
            }
            else
            {
                var end = text.IndexOf(',', position);
                end = end < 0 ? text.Length : end;
                var bare = text.IndexOf('"', position, end - position);
                if (bare >= 0)
                {
                    error = $"parse error on line 1, column {bare + 1}: bare \" in non-quoted-field";
                    return false;
                }

                values.Add(text[position..end]);
                position = end;
            }

            if (position >= text.Length)
            {
                return true;
            }

            position++;
        }
    }

    // Stops at the comma after the field or at the end of the text. If there is an invalid character, stops there.
    private static bool TryReadQuoted(string text, ref int position, out string field)
    {
        var read = new StringBuilder();
        for (position++; position < text.Length; position++)
        {
            if (text[position] != '"')
            {
                read.Append(text[position]);
            }
            else if (position + 1 < text.Length && text[position + 1] == '"')
            {
                read.Append('"');
                position++;
            }
            else
            {
                position++;
                field = read.ToString();
                return position == text.Length || text[position] == ',';
            }
        }

        field = "";
        return false;
    }

    private static string Field(string value) =>
        value.AsSpan().ContainsAny(",\"\n\r") || (value.Length > 0 && value[0] is ' ' or '\t')
            ? $"\"{value.Replace("\"", "\"\"")}\""
            : value;
}
