using System.Globalization;
using System.Text.RegularExpressions;

namespace Netcd.Failpoints;

/// <summary>
/// One of gofail's terms, such as <c>panic</c>, <c>3*off</c> or <c>12.5%sleep("1s")</c>. Not thread safe.
/// </summary>
internal sealed partial class FailpointTerm
{
    private readonly double _percent;
    private long _timesLeft;

    /// <exception cref="FormatException">The text is not a term that we support.</exception>
    public FailpointTerm(string text)
    {
        var match = Syntax().Match(text);
        if (!match.Success)
        {
            throw new FormatException($"cannot parse the term \"{text}\"");
        }

        double Number(string name, double otherwise) => match.Groups[name] is { Success: true } group
            ? double.Parse(group.Value, CultureInfo.InvariantCulture)
            : otherwise;

        _percent = Number("percent", 100);
        _timesLeft = (long)Number("times", long.MaxValue);
        Action = Enum.Parse<FailpointAction>(match.Groups["action"].Value, ignoreCase: true);
        Duration = match.Groups["amount"].Captures.Zip(match.Groups["unit"].Captures).Aggregate(
            TimeSpan.FromMilliseconds(Number("milliseconds", 0)),
            (sum, part) => sum + (double.Parse(part.First.Value, CultureInfo.InvariantCulture) * Unit(part.Second.Value)));
    }

    public FailpointAction Action { get; }

    /// <summary>How long to sleep.</summary>
    public TimeSpan Duration { get; }

    /// <summary>Whether the term applies this time. If so, that counts as one of its times.</summary>
    public bool TryUse()
    {
        if (_timesLeft == 0 || Random.Shared.NextDouble() * 100 >= _percent)
        {
            return false;
        }

        _timesLeft--;
        return true;
    }

    private static TimeSpan Unit(string name) => name switch
    {
        "us" => TimeSpan.FromMicroseconds(1),
        "ms" => TimeSpan.FromMilliseconds(1),
        "s" => TimeSpan.FromSeconds(1),
        _ => TimeSpan.FromMinutes(1),
    };

    [GeneratedRegex("""
        ^ ((?<percent>[0-9]{1,3}(\.[0-9]+)?)%)? ((?<times>[0-9]{1,9})\*)?
        ( (?<action>off|panic|print) (\(("[^"]*")?\))?
        | (?<action>sleep) \( ( (?<milliseconds>[0-9]{1,9})
                              | " ((?<amount>[0-9]{1,4}(\.[0-9]+)?) (?<unit>us|ms|s|m)){1,3} " ) \)
        ) $
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Syntax();
}
