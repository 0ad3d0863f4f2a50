using System.Text.Json.Nodes;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Doctor;

/// <summary>One run of <c>etcdctl doctor -w json</c>.</summary>
internal sealed record DoctorRun(ProcessResult Result)
{
    // The other tests share the disk, and must not make these clusters sick.
    public const string NoSyncs = "--unsafe-no-fsync";

    public JsonNode Json { get; } = Result.Output.StartsWith('{')
        ? JsonNode.Parse(Result.Output)!
        : throw new InvalidOperationException(Result.Output + Result.Error);

    public static TheoryData<string> Kinds => [nameof(ServerKind.Netcd), nameof(ServerKind.Go)];

    public static Task<EtcdCluster> StartAsync(string kind, int size, params string[] flags) => EtcdCluster.StartAsync(
        ClusterOptions.Of(Enum.Parse<ServerKind>(kind), size) with { Flags = [NoSyncs, .. flags] });

    public static async Task<DoctorRun> AtAsync(string endpoints, params string[] flags) => new(
        await ProcessRunner.RunAsync(
            Programs.NetcdCtl, ["doctor", "-w", "json", "--command-timeout=15s", $"--endpoints={endpoints}", .. flags]));

    /// <summary>Names only one member, so the command must find the others.</summary>
    public static Task<DoctorRun> OfAsync(EtcdCluster cluster, params string[] flags) =>
        AtAsync(cluster.Members[0].ClientUrl, [.. cluster.ClientFlags, .. flags]);

    public string[] Each(string list, string field) => [.. Json[list]!.AsArray().Select(one => (string)one![field]!)];

    /// <summary>Asserts the exit code, the first finding, and parts of its text.</summary>
    public JsonNode Names(int exitCode, string rule, params string[] texts)
    {
        Assert.True(Result.ExitCode == exitCode && Each("findings", "rule").FirstOrDefault() == rule, Result.Output + Result.Error);
        var first = Json["findings"]![0]!;
        Assert.Equal((string)first["summary"]!, (string)Json["verdict"]!);
        Assert.All(texts, text => Assert.True(
            first.ToJsonString().Contains(text, StringComparison.Ordinal), $"no '{text}' in {Result.Output}"));
        return first;
    }

    public void IsHealthy()
    {
        Assert.True(Result is { ExitCode: 0, Error: "" } && Each("findings", "rule") is [], Result.Output + Result.Error);
    }

    /// <summary>Runs a recommended command in a shell, as an operator would paste it.</summary>
    public static async Task FollowAsync(JsonNode step, string suffix = "") => _ = (await PasteAsync($"{step["command"]} {suffix}")).Success;

    public static Task<ProcessResult> PasteAsync(string line) => ProcessRunner.RunAsync(
        "bash",
        ["-c", line],
        environment: new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["PATH"] = $"{Path.GetDirectoryName(Programs.NetcdCtl)}:{Environment.GetEnvironmentVariable("PATH")}",
        });
}
