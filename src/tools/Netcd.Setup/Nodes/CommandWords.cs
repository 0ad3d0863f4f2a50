using System.Text;

namespace Netcd.Setup.Nodes;

/// <summary>Splits command lines into words. It knows what shells and systemd share: quotes and variables.</summary>
internal static class CommandWords
{
    /// <param name="line">The command line.</param>
    /// <param name="variables">What <c>$NAME</c> and <c>${NAME}</c> stand for; null if they stay as they are.</param>
    public static List<string> Split(string line, IReadOnlyDictionary<string, string>? variables)
    {
        var (words, word, quote, isBegun) = (new List<string>(), new StringBuilder(), '\0', false);
        for (var index = 0; index <= line.Length; index++)
        {
            var next = index < line.Length ? line[index] : '\0';
            if (index == line.Length || (quote == '\0' && char.IsWhiteSpace(next)))
            {
                words.AddRange(isBegun || word.Length > 0 ? [word.ToString()] : []);
                (word, isBegun) = (word.Clear(), false);
            }
            else if (next == '\\' && quote != '\'' && index + 1 < line.Length)
            {
                word.Append(line[++index] == '\n' ? "" : line[index]);
            }
            else if (next is '"' or '\'' && (quote == '\0' || quote == next))
            {
                (quote, isBegun) = (quote == '\0' ? next : '\0', true);
            }
            else if (next == '$' && quote != '\'' && variables is not null && NameAt(line, index) is var (name, end))
            {
                // A bare variable that stands alone may hold several words.
                var value = variables.GetValueOrDefault(name, "");
                var isSplit = quote == '\0' && word.Length == 0 && line[index + 1] != '{'
                    && (end == line.Length || char.IsWhiteSpace(line[end]));
                words.AddRange(isSplit ? Split(value, null) : []);
                word.Append(isSplit ? "" : value);
                index = end - 1;
            }
            else
            {
                word.Append(next);
            }
        }

        return words;
    }

    private static (string Name, int End)? NameAt(string line, int dollar)
    {
        var hasBraces = line.AsSpan(dollar).StartsWith("${");
        var start = dollar + (hasBraces ? 2 : 1);
        var end = start;
        while (end < line.Length && (char.IsAsciiLetterOrDigit(line[end]) || line[end] == '_'))
        {
            end++;
        }

        return end == start || (hasBraces && !line.AsSpan(end).StartsWith('}'))
            ? null
            : (line[start..end], hasBraces ? end + 1 : end);
    }
}
