using Netcd.Yaml;

namespace Netcd.Daemon.Flags;

/// <summary>Describes a syntax error in a YAML file with its line, with the texts of gopkg.in/yaml.v2.</summary>
internal static class YamlFault
{
    private const char NoBreakSpace = '\u00a0';
    private const string NoAnchor = "there is no anchor ";

    /// <param name="problem">The error that the parser reported.</param>
    /// <param name="text">The content of the file.</param>
    public static string Describe(YamlTextException problem, string text)
    {
        if (problem.Message.Contains("invalid tab", StringComparison.Ordinal)
            || problem.Message.Contains("tab character", StringComparison.Ordinal))
        {
            var line = LineOf(
                text, static line => line.AsSpan(0, line.Length - line.TrimStart().Length).Contains('\t'));
            return $"line {line ?? problem.LastLine}: found a tab character that violates indentation; use spaces";
        }

        var hint = LineOf(text, static line => line.Contains(NoBreakSpace, StringComparison.Ordinal)) is { } odd
            ? $"; line {odd} has a no-break space"
            : "";
        return $"line {problem.LastLine}: {WordsOf(problem.Message)}{hint}";
    }

    private static string WordsOf(string message) => message switch
    {
        _ when message.Contains("invalid mapping", StringComparison.Ordinal) =>
            "mapping values are not allowed in this context",
        _ when message.Contains("expected node content", StringComparison.Ordinal) =>
            "did not find expected node content",
        _ when message.Contains("anchor or alias", StringComparison.Ordinal) =>
            "a text that begins with * or & belongs in quotes",
        _ when message.StartsWith(NoAnchor, StringComparison.Ordinal) =>
            $"unknown anchor {message[NoAnchor.Length..]} referenced",
        _ => message,
    };

    private static long? LineOf(string text, Predicate<string> isMeant)
    {
        var index = Array.FindIndex(text.Split('\n'), isMeant);
        return index < 0 ? null : index + 1;
    }
}
