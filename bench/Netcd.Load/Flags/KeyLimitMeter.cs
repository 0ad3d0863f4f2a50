using Netcd.Load.Comparison;

namespace Netcd.Load.Flags;

/// <summary>
/// Measures the CPU time that 100 key limits add to a put, in a store with a million keys of 98 kinds. Each put counts
/// towards its kind and towards the whole store, and matches a pattern too.
/// </summary>
internal sealed class KeyLimitMeter(LoadOptions options)
{
    private const int Keys = 1_000_000;
    private const int Kinds = 98;
    private const double AddedShareMax = 0.05;

    private static readonly string[] Shape = ["--prefix=/registry/", $"--folders={Kinds}", "--key-size=40"];

    private readonly PutTurns _turns = new(options);

    /// <summary>Returns whether the limits are cheap enough. Throws if a put fails, or no limit is in force.</summary>
    public async Task<bool> RunAsync()
    {
        var (root, netcd) = (Directory.CreateTempSubdirectory("netcd-limits-").FullName, options.Required("netcd"));
        AppDomain.CurrentDomain.ProcessExit += (_, _) => ServerUnderLoad.DeleteAfterAll(root, isExiting: true);
        var total = Keys + (_turns.Rounds * PutTurns.PutsPerTurn);
        await File.WriteAllLinesAsync($"{root}/limits", [
            $"/registry/ {2 * total}",
            "/registry/{kind}/ 0",
            .. Enumerable.Range(0, Kinds).Select(kind => $"/registry/folder{kind}/ {2 * total / Kinds}"),
        ]);
        string[] quota = ["--quota-backend-bytes=8000000000"];
        using var off = await ServersUnderLoad.StartAsync(netcd, $"{root}/off", null, 1, quota);
        using var on = await ServersUnderLoad.StartAsync(
            netcd, $"{root}/on", null, 1, [.. quota, $"--key-limits={root}/limits"]);
        using var before = options.Has("before")
            ? await ServersUnderLoad.StartAsync(options.Required("before"), $"{root}/before", null, 1, quota)
            : null;
        ServersUnderLoad[] servers = before is null ? [off, on] : [off, on, before];
        foreach (var server in servers)
        {
            await Comparer.LoadAsync("fill", options.With([
                .. Shape, $"--endpoint={server.Endpoints}", $"--total={Keys / 100}", $"--key-space-size={Keys}",
                "--clients=16",
            ]));
        }

        var updates = await MeasureAsync("updates", servers, first: 0, keySpace: Keys);
        var creations = await MeasureAsync("new keys", servers, first: Keys, keySpace: total);
        var refused = await Workloads.WorkloadRunner.RunAsync(
            "put",
            options.With([$"--endpoint={on.Endpoints}", "--total=1", "--prefix=/registry/other/"]),
            new Workloads.UsageWindow("", read: null));
        LoadException.ThrowUnless(
            refused.Errors is [var error] && error.Contains("--key-limits", StringComparison.Ordinal),
            "the limits are not in force");
        return Math.Max(updates, creations) <= AddedShareMax;
    }

    private async Task<double> MeasureAsync(string title, ServersUnderLoad[] servers, int first, int keySpace)
    {
        var seconds = await _turns.RunAsync(servers, round =>
            [.. Shape, $"--first={first + (round * PutTurns.PutsPerTurn)}", $"--key-space-size={keySpace}"]);
        if (seconds.Length > 2)
        {
            _turns.Report($"{title}, off, beside the older program", seconds[0], seconds[2]);
        }

        return _turns.Report($"{title}, on, beside off", seconds[1], seconds[0]);
    }
}
