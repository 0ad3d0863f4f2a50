using Netcd.Load.Comparison;

namespace Netcd.Load.Flags;

/// <summary>
/// Measures the CPU time that 100 key limits add to a put, in a store with a million keys of 98 kinds. Each put counts
/// towards its kind and towards the whole store. It matches a pattern too, which the kind's own rule replaces.
/// </summary>
internal sealed class KeyLimitMeter(LoadOptions options)
{
    private const int Keys = 1_000_000;
    private const int Kinds = 98;
    private const int KeysOfKind = 100_000;
    private const double AddedShareMax = 0.05;

    private static readonly string[] Shape = ["--prefix=/registry/", $"--folders={Kinds}", "--key-size=40"];

    private readonly PutTurns _turns = new(options, putsPerTurn: 10_000);

    /// <summary>Returns whether the limits are cheap enough. Throws if a put fails, or no limit is in force.</summary>
    public async Task<bool> RunAsync()
    {
        var (root, netcd) = (Directory.CreateTempSubdirectory("netcd-limits-").FullName, options.Required("netcd"));
        AppDomain.CurrentDomain.ProcessExit += (_, _) => ServerUnderLoad.DeleteAfterAll(root, isExiting: true);
        var total = Keys + (_turns.Rounds * _turns.PutsPerTurn);
        string[] quota = ["--quota-backend-bytes=8000000000"];
        async Task<ServersUnderLoad> StartAsync(string name, int keysOfOthers)
        {
            await File.WriteAllLinesAsync($"{root}/{name}.txt", [
                $"/registry/ {2 * total}",
                $"/registry/{{kind}}/ {keysOfOthers}",
                .. Enumerable.Range(0, Kinds).Select(kind => $"/registry/folder{kind}/ {KeysOfKind}"),
            ]);
            return await ServersUnderLoad.StartAsync(
                netcd, $"{root}/{name}", null, 1, [.. quota, $"--key-limits={root}/{name}.txt"]);
        }

        using var off = await ServersUnderLoad.StartAsync(netcd, $"{root}/off", null, 1, quota);
        using var on = await StartAsync("on", KeysOfKind);
        using var full = await StartAsync("full", 0);
        using var before = options.Has("before")
            ? await ServersUnderLoad.StartAsync(options.Required("before"), $"{root}/before", null, 1, quota)
            : null;
        ServersUnderLoad[] servers = before is null ? [off, on, full] : [off, on, full, before];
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
            options.With([$"--endpoint={full.Endpoints}", "--total=1", "--prefix=/registry/other/"]),
            new Workloads.UsageWindow("", read: null));
        LoadException.ThrowUnless(
            refused.Errors is [var error] && error.Contains("--key-limits", StringComparison.Ordinal),
            "the limits are not in force");
        return Math.Max(updates, creations) <= AddedShareMax;
    }

    private async Task<double> MeasureAsync(string title, ServersUnderLoad[] servers, int first, int keySpace)
    {
        var seconds = await _turns.RunAsync(servers, round =>
            [.. Shape, $"--first={first + (round * _turns.PutsPerTurn)}", $"--key-space-size={keySpace}"]);
        if (seconds.Length > 3)
        {
            _turns.Report($"{title}, off, beside the older program", seconds[0], seconds[3]);
        }

        _turns.Report($"{title}, on while another prefix is full, beside off", seconds[2], seconds[0]);
        return _turns.Report($"{title}, on, beside off", seconds[1], seconds[0]);
    }
}
