using System.Text;
using System.Text.RegularExpressions;

namespace Netcd.Inspect.Values;

/// <summary>
/// Guesses the secrets in a text of any syntax: values after the names of <see cref="SecretNames"/>, passwords in URLs,
/// and private keys in PEM. Its time grows with the length of the text alone.
/// </summary>
internal static partial class SecretText
{
    public const int TimeoutMilliseconds = 10_000;

    private const int LineLengthMax = 300;

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
        | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;

    // Digits before a slash or a semicolon are a port.
    private const string Url =
        """:(?:\\?/){2} [^\s/:@]{0,200} : (?!\d{1,5}(?:\\?/|;)) (?<secret>[^\s"]{1,200}) @""";

    private const string Pem = @"PRIVATE\ KEY(?:\ BLOCK)?----- (?<secret>(?>[^-]+|-(?!----END))+)";

    // In a list of variables, the field "name" says what the field "value" holds. An error goes on after a path.
    private const string Assignment = """
        \G (?: \\?["']? ,? (?:[ \t]{1,40}\#[^\n]{0,200})? \s{0,200} \\?["']?value )? \\?["']? [ \t]{0,40}
        (?: = | : (?<! \w[ ] \.?/[^\s"']{0,200} : ) ) [ \t]{0,40}
        """;

    // The argument after a flag: in a list, in lines of YAML, or for a shell. An error goes on after a flag, too.
    private const string Argument = """
        \G (?> (?<item> \\?["']? , \s{0,200} )
             | ["']? \r?\n [ \t]{0,200} -[ ]
             | (?<word> (?:[ \t]|\\\r?\n){1,200} ) (?! (?:is|was|has|must|needs|requires|cannot|and|or|flag)\b ) )
        (?! \\?["']?- (?:-|[a-z][\w-]*(?:[\s"',=\]]|$)) )
        """;

    // A line of redis.conf or of a Dockerfile.
    private const string Directive = """
        \G (?<= (?:^|\n) [ \t]{0,40} (?:ENV[ ][\w.-]{1,100}|requirepass|masterauth) ) [ \t]{1,40}
        """;

    private const string Quoted = """"
        \G (?: """ (?<secret>(?>[^"]|"(?!""))*) | " (?<secret>(?>[^"\\]|\\[\s\S])*)
             | \\" (?<secret>(?>[^"\\]|\\\\\\"|\\[^"])*) | ' (?<secret>(?>[^']|'')*) )
        """";

    private const string Harmless = """\G (?: (?:true|false|null|\{\}|\[\]) (?:[\s,}\]]|$) | \{\\?"secretName )""";

    // The end of a line of YAML whose value is in the next ones.
    private const string BlockStart = """
        \G (?<mark> (?:![\w!]{0,40}[ ]{1,9})? [|>][-+\d]{0,2} )? [ \t]{0,40} (?:(?<=\s)\#[^\r\n]*)? (?=\r?\n|$)
        """;

    public static string Replace(string text, Func<string, string> replace)
    {
        var (shown, end) = (new StringBuilder(), 0);
        foreach (var (start, stop) in Merge(Find(text)))
        {
            shown.Append(text, end, start - end).Append(replace(text[start..stop]));
            end = stop;
        }

        return end == 0 ? text : shown.Append(text, end, text.Length - end).ToString();
    }

    private static List<(int Start, int End)> Merge(IEnumerable<(int Start, int End)> parts)
    {
        List<(int Start, int End)> merged = [];
        foreach (var part in parts.Where(static one => one.End > one.Start).Order())
        {
            if (merged is [.., var last] && part.Start <= last.End)
            {
                merged[^1] = (last.Start, Math.Max(last.End, part.End));
                continue;
            }

            merged.Add(part);
        }

        return merged;
    }

    private static IEnumerable<(int Start, int End)> Find(string text)
    {
        var hasMarks = text.Contains('@', StringComparison.Ordinal) || text.Contains("-----", StringComparison.Ordinal);
        for (var match = hasMarks ? Unnamed().Match(text) : Match.Empty; match.Success; match = match.NextMatch())
        {
            yield return RangeOf(match);
        }

        for (var at = 0; text.AsSpan(at).IndexOfAny(SecretNames.Hints) is >= 0 and var distance;)
        {
            var (start, end) = (at + distance, at + distance);
            while (start > at && IsOfWord(text[start - 1]))
            {
                start--;
            }

            while (end < text.Length && IsOfWord(text[end]))
            {
                end++;
            }

            // In a text with escapes, the letter of \n is no part of the name.
            start += start > 0 && text.AsSpan(start - 1) is ['\\', 'n' or 'r' or 't', ..] && start < at + distance
                ? 1
                : 0;
            var secret = SecretNames.IsName(text.AsSpan(start..end)) ? ValueAfter(text, start, end) : default;
            yield return secret;
            at = Math.Max(end, secret.End);
        }
    }

    private static bool IsOfWord(char letter) => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '.' or '-';

    private static (int Start, int End) RangeOf(Match match) =>
        (match.Groups["secret"].Index, match.Groups["secret"].Index + match.Groups["secret"].Length);

    private static (int Start, int End) ValueAfter(string text, int name, int end)
    {
        if (text.AsSpan(end) is ['>', var first, ..] && !char.IsWhiteSpace(first))
        {
            return Until(text, end + 1, "<");
        }

        var gap = AssignmentAt().Match(text, end);
        gap = gap.Success ? gap : (text[name] == '-' ? ArgumentAt() : DirectiveAt()).Match(text, end);
        var at = end + gap.Length;
        return !gap.Success || HarmlessAt().IsMatch(text, at) ? default
            : !ClosesQuote(text, at) && QuotedAt().Match(text, at) is { Success: true } quoted ? RangeOf(quoted)
            : gap.Groups["word"].Success ? Until(text, at, " \t\r\n")
            : gap.Groups["item"].Success ? Until(text, at, ",]\r\n")
            : BlockStartAt().Match(text, at) is { Success: true } block ? Block(text, at, block)
            : text[at] is '[' or '{' ? (at, Math.Max(AfterBracket(text, at), Until(text, at, "\r\n").End))
            : Until(text, at, "\r\n");
    }

    // As in a prompt: echo "Password: "
    private static bool ClosesQuote(string text, int at)
    {
        var before = text.AsSpan(Math.Max(0, at - LineLengthMax)..at);
        return text.AsSpan(at) is ['"' or '\'', ..] && (at < LineLengthMax || before.Contains('\n'))
            && before[(before.LastIndexOf('\n') + 1)..].Count(text[at]) % 2 == 1;
    }

    private static (int Start, int End) Until(string text, int start, string ends) =>
        (start, text.AsSpan(start).IndexOfAny(ends) is >= 0 and var length ? start + length : text.Length);

    private static int AfterBracket(string text, int at)
    {
        var depth = 0;
        do
        {
            depth += text[at] is '[' or '{' ? 1 : text[at] is ']' or '}' ? -1 : 0;
        }
        while (++at < text.Length && depth > 0);

        return at;
    }

    // The lines that are indented deeper than the name, and the items of a list, which need not be.
    private static (int Start, int End) Block(string text, int at, Match block)
    {
        var line = text.AsSpan((text.AsSpan(0, at).LastIndexOf('\n') + 1)..at);
        var isItem = line.Trim() is "-";
        var indent = Math.Max(0, line.IndexOfAnyExcept(isItem ? " \t" : " \t-"));

        // Without a mark, what looks like a comment may be the password.
        var (start, end) = (block.Groups["mark"].Success ? at + block.Length : at, at + block.Length);
        for (var next = text.IndexOf('\n', end) + 1; next > 0; next = text.IndexOf('\n', next) + 1)
        {
            var stop = next + text.AsSpan(next..Until(text, next, "\n").End).TrimEnd('\r').Length;
            var depth = text.AsSpan(next..stop).IndexOfAnyExcept(" \t");
            if (depth >= 0 && depth <= indent
                && (depth < indent || block.Groups["mark"].Success || text.AsSpan(next + depth) is not ['-', ' ', ..]))
            {
                break;
            }

            end = depth < 0 ? end : stop;
        }

        return (start, end);
    }

    [GeneratedRegex($"{Pem}|{Url}", Options, TimeoutMilliseconds)]
    private static partial Regex Unnamed();

    [GeneratedRegex(Assignment, Options, TimeoutMilliseconds)]
    private static partial Regex AssignmentAt();

    [GeneratedRegex(Argument, Options, TimeoutMilliseconds)]
    private static partial Regex ArgumentAt();

    [GeneratedRegex(Directive, Options, TimeoutMilliseconds)]
    private static partial Regex DirectiveAt();

    [GeneratedRegex(Quoted, Options, TimeoutMilliseconds)]
    private static partial Regex QuotedAt();

    [GeneratedRegex(Harmless, Options, TimeoutMilliseconds)]
    private static partial Regex HarmlessAt();

    [GeneratedRegex(BlockStart, Options, TimeoutMilliseconds)]
    private static partial Regex BlockStartAt();
}
