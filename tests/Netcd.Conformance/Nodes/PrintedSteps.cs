using System.Text.RegularExpressions;

namespace Netcd.Conformance.Nodes;

/// <summary>Finds the commands that a tool has printed, each with the sentences before it.</summary>
internal static partial class PrintedSteps
{
    public static List<(string Text, string Command)> StepsOf(string printed) =>
        [.. Step().Matches(printed).Select(static one => (one.Groups[1].Value.ReplaceLineEndings(" "), one.Groups[2].Value))];

    /// <summary>Restores a snapshot beside the member, and returns the steps: stop the others, place, and read the log.</summary>
    public static async Task<List<(string Text, string Command)>> RestoreAsync(NodeHost host, string file = "saved.db", string prefix = "")
    {
        var restore = $"etcdutl restore --from={file} --data-dir=restored";
        var flags = Assert.Single(StepsOf(await host.OkAsync($"{restore}; rm -r restored"))).Command;
        return StepsOf(await host.OkAsync($"{prefix}{restore} {flags}"));
    }

    [GeneratedRegex(@"^((?:\S.*\n)+)  (?:\$ )?((?:etcdutl|journalctl|tail|sudo|--name)\b.*)\n", RegexOptions.Multiline, 1000)]
    private static partial Regex Step();
}
