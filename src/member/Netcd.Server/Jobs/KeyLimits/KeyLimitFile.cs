using System.Globalization;
using System.Text;
using Netcd.Base;
using Netcd.Base.GoSyntax;

namespace Netcd.Server.Jobs.KeyLimits;

/// <summary>Parses the file of <c>--key-limits</c>, which docs/guides/key-limits.md describes.</summary>
public static class KeyLimitFile
{
    /// <summary>Room for several thousand rules. The file is read every second.</summary>
    public const int BytesMax = 256 * 1024;

    private const string Usage = "expected PREFIX KEYS, PREFIX KEYS warn, or PREFIX none";

    /// <exception cref="FormatException">The message names the line.</exception>
    public static KeyLimitRules Parse(ReadOnlySpan<byte> file)
    {
        if (file.Length > BytesMax)
        {
            throw new FormatException($"the file is larger than {BytesMax / 1024} KiB");
        }

        var (rules, lines) = (new List<KeyLimit>(), new Dictionary<string, int>(StringComparer.Ordinal));
        var number = 0;
        foreach (var line in SavedText.Decode(file, Encoding.UTF8).AsSpan().EnumerateLines())
        {
            number++;
            if (line.Trim() is not ([] or ['#', ..]) and var text)
            {
                var rule = ParseLine(text, number);
                rules.Add(lines.TryAdd(rule.Pattern.Text, number)
                    ? rule
                    : throw new FormatException($"line {number}: line {lines[rule.Pattern.Text]} has the same prefix"));
            }
        }

        return new KeyLimitRules(rules);
    }

    private static KeyLimit ParseLine(ReadOnlySpan<char> line, int number)
    {
        try
        {
            var pattern = PrefixPattern.Parse(ReadPrefix(ref line));
            var comment = line.IndexOf('#');
            var rest = (comment < 0 ? line : line[..comment]).ToString();
            return rest.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries) switch
            {
                ["none"] => new KeyLimit(pattern, 0, KeyLimitAction.None),
                [var keys] => new KeyLimit(pattern, ParseKeys(keys), KeyLimitAction.Refuse),
                [var keys, "warn"] => new KeyLimit(pattern, ParseKeys(keys), KeyLimitAction.Warn),
                _ => throw new FormatException(Usage),
            };
        }
        catch (FormatException problem)
        {
            throw new FormatException($"line {number}: {problem.Message}", problem);
        }
    }

    // A prefix that was meant otherwise would match no key, and nobody would notice. So whatever looks like another
    // syntax, or cannot be seen, needs quotes.
    private static byte[] ReadPrefix(ref ReadOnlySpan<char> line)
    {
        if (line[0] == '"')
        {
            if (!GoText.TryUnquote(line, out var quoted, out var bytes)
                || (quoted < line.Length && !char.IsWhiteSpace(line[quoted])))
            {
                throw new FormatException("the quoted prefix is not valid");
            }

            if (line[..quoted].Contains('\ufffd'))
            {
                throw new FormatException("the prefix is not UTF-8; write other bytes as \\xNN");
            }

            line = line[quoted..];
            return bytes;
        }

        var length = 0;
        for (; length < line.Length && !char.IsWhiteSpace(line[length]); length++)
        {
            if (line[length] is < '!' or > '~' or '\'' or '"' or '`' or '\\')
            {
                throw new FormatException($"put a prefix with the character U+{(int)line[length]:X4} in double quotes");
            }
        }

        var prefix = line[..length];
        line = line[length..];
        return prefix[^1] is ':' or '=' or ','
            ? throw new FormatException($"put a prefix that ends with '{prefix[^1]}' in double quotes")
            : Encoding.ASCII.GetBytes(prefix.ToString());
    }

    private static long ParseKeys(string word) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var keys)
            ? keys
            : throw new FormatException($"the number of keys must be in plain digits; {Usage}");
}
