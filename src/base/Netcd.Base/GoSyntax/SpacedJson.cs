using System.Text;

namespace Netcd.Base.GoSyntax;

/// <summary>JSON as in zap's console format, with a space after the colons and commas between members.</summary>
public static class SpacedJson
{
    /// <param name="json">Valid JSON without spaces between its members.</param>
    public static string Of(string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        var spaced = new StringBuilder(json.Length + 16);
        var inString = false;
        for (var index = 0; index < json.Length; index++)
        {
            var character = json[index];
            spaced.Append(character);
            if (character == '\\' && inString)
            {
                spaced.Append(json[++index]);
            }
            else if (character == '"')
            {
                inString = !inString;
            }
            else if (!inString && character is ':' or ',')
            {
                spaced.Append(' ');
            }
        }

        return spaced.ToString();
    }
}
