using System.Text.RegularExpressions;

namespace Netcd.TestKit;

/// <summary>The lines of a member's log that most often explain a failed test: its elections, and its last lines.</summary>
internal static partial class LogDigest
{
    private const int ElectionLinesMax = 8;
    private const int LastLines = 4;
    private const int LineLengthMax = 240;

    public static IEnumerable<string> Of(string log)
    {
        var lines = log.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var elections = lines.SkipLast(LastLines).Where(line => Election().IsMatch(line)).ToList();
        if (elections.Count > ElectionLinesMax)
        {
            yield return $"({elections.Count - ElectionLinesMax} earlier lines about elections)";
        }

        foreach (var line in elections.TakeLast(ElectionLinesMax).Concat(lines.TakeLast(LastLines)))
        {
            var shortened = Head().Replace(line, "${time} ${level} ");
            yield return shortened[..Math.Min(shortened.Length, LineLengthMax)];
        }
    }

    // The words of etcd's Raft library, which netcd has too.
    [GeneratedRegex(@"raft\.node: \w+ (elected|changed|lost) leader", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Election();

    [GeneratedRegex(
        """^\{"level":"(?<level>\w+)","ts":"[\d-]+T(?<time>[\d:]+\.\d{3})[^"]*",("(logger|caller)":"[^"]*",)*"msg":""",
        RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Head();
}
