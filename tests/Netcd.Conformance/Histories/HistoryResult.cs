using System.Text;

namespace Netcd.Conformance.Histories;

/// <summary>The result of one history.</summary>
internal sealed class HistoryResult(ulong seed)
{
    private const int WarningsMax = 8;
    private const int LastLinesMax = 4;

    private static readonly string[] Noise = ["overloaded likely from slow disk", "apply request took too long"];

    public ulong Seed { get; } = seed;

    public IReadOnlyList<string> Steps { get; set; } = [];

    /// <summary>The kinds of steps that succeeded.</summary>
    public List<string> Done { get; } = [];

    /// <summary>The kinds of steps that the cluster rejected.</summary>
    public List<string> Refused { get; } = [];

    /// <summary>How netcd behaved differently than Go; null if there was no difference.</summary>
    public string? Difference { get; set; }

    /// <summary>Why Go itself does not start with the data; null if it does.</summary>
    public string? Void { get; set; }

    public IReadOnlyList<(string Member, string Log)> Logs { get; set; } = [];

    /// <summary>The minor number of the cluster version at which netcd takes over.</summary>
    public int Version { get; set; }

    public TimeSpan Duration { get; set; }

    public override string ToString()
    {
        var text = new StringBuilder($"seed {Seed}, {Duration.TotalSeconds:f1} s: ");
        text.AppendLine(Difference is not null ? "DIFFERENCE" : Void is not null ? "Go does not take it over" : "equal");
        foreach (var (number, step) in Steps.Index())
        {
            text.AppendLine($"  {number + 1}. {step}");
        }

        text.AppendLine(Difference ?? Void);
        foreach (var (member, log) in Logs)
        {
            text.AppendLine($"  log of {member}:");
            text.AppendLine(Excerpt(log));
        }

        return text.ToString();
    }

    /// <summary>The last warnings and errors of a log, and its end.</summary>
    public static string Excerpt(string log)
    {
        var lines = log.TrimEnd('\n').Split('\n');
        var warnings = lines.SkipLast(LastLinesMax)
            .Where(line => !line.StartsWith("{\"level\":\"info\"", StringComparison.Ordinal))
            .Where(line => !Noise.Any(text => line.Contains(text, StringComparison.Ordinal)))
            .TakeLast(WarningsMax);
        return string.Join('\n', warnings.Concat(lines.TakeLast(LastLinesMax)).Select(line => $"    {line}"));
    }
}
