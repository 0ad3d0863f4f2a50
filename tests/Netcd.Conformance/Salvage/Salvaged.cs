using System.Text.Json.Nodes;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Salvage;

/// <summary>One run of <c>etcdutl salvage</c>.</summary>
internal sealed record Salvaged(int Code, JsonNode Report)
{
    public string Result => Text("result");

    public string Snapshot => Text("snapshot");

    public string Lost => string.Join(' ', Report["lost"]!.AsArray().Select(static one => (string)one!));

    public string Unverified => string.Join(' ', Report["unverified"]!.AsArray().Select(static one => (string)one!));

    /// <summary>The doubt of each listed key.</summary>
    public Dictionary<string, string> Uncertain => (Text("uncertainFile") is { Length: > 0 } file ? File.ReadAllLines(file) : [])
        .Select(static line => line.Split(' ', 2)).ToDictionary(static one => one[1][1..^1], static one => one[0], StringComparer.Ordinal);

    public static Task<ProcessResult> TryAsync(string data, params string[] flags) =>
        ProcessRunner.RunAsync(Programs.NetcdUtl, ["salvage", $"--data-dir={data}", $"--out={data}.db", .. flags], timeLimit: TimeSpan.FromMinutes(1));

    /// <summary>Also checks that the member's files stay as they are.</summary>
    public static async Task<Salvaged> RunAsync(string data, params string[] flags)
    {
        var before = await ListAsync(data);
        var run = await TryAsync(data, ["-w=json", .. flags]);
        Assert.True(run is { ExitCode: 0 or 2 or 3, Error: "" }, $"{run}");
        Assert.Equal(before, await ListAsync(data));
        var salvaged = new Salvaged(run.ExitCode, JsonNode.Parse(run.Output)!);
        Assert.Equal(run.ExitCode switch { 0 => "exact", 2 => "unverified", _ => "partial" }, salvaged.Result);
        return salvaged;
    }

    /// <summary>Runs the command of <c>etcdutl</c> with which a text ends, in a shell.</summary>
    public static Task<ProcessResult> PasteAsync(string text, string folder = "/") => ProcessRunner.RunAsync(
        "sh", ["-c", $"cd '{folder}' && {text[text.LastIndexOf("etcdutl ", StringComparison.Ordinal)..]}"], environment: new Dictionary<string, string>(StringComparer.Ordinal) { ["PATH"] = $"{Path.GetDirectoryName(Programs.NetcdUtl)}:/usr/bin:/bin" });

    public async Task RestoreAsync() => _ = (await PasteAsync(Text("restore"))).Success;

    public string Text(string name) => (string)Report[name]!;

    public override string ToString() => Report.ToJsonString();

    // A write would change the time of the inode.
    private static async Task<string> ListAsync(string data) => (await ProcessRunner.RunAsync("find", [data, "-printf", "%p %s %T@ %C@\\n"])).Success;
}
