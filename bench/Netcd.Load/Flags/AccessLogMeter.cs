using Netcd.Load.Comparison;

namespace Netcd.Load.Flags;

/// <summary>Measures the CPU time that the access log adds to a put.</summary>
internal sealed class AccessLogMeter(LoadOptions options)
{
    private const double AddedShareMax = 0.15;

    private readonly PutTurns _turns = new(options, putsPerTurn: 50_000);

    /// <summary>Returns whether the log is cheap enough. Throws if a put fails, or lacks its line.</summary>
    public async Task<bool> RunAsync()
    {
        var (root, netcd) = (Directory.CreateTempSubdirectory("netcd-access-").FullName, options.Required("netcd"));
        AppDomain.CurrentDomain.ProcessExit += (_, _) => ServerUnderLoad.DeleteAfterAll(root, isExiting: true);
        using var off = await ServersUnderLoad.StartAsync(netcd, $"{root}/off", null, 1);
        using var on = await ServersUnderLoad.StartAsync(
            netcd, $"{root}/on", null, 1, [$"--access-log={root}/access.log"]);
        using var before = options.Has("before")
            ? await ServersUnderLoad.StartAsync(options.Required("before"), $"{root}/before", null, 1)
            : null;

        var seconds = await _turns.RunAsync(before is null ? [off, on] : [off, on, before], static _ => []);
        LoadException.ThrowUnless(
            await HasLinesAsync(root, (long)_turns.Rounds * _turns.PutsPerTurn), "the access log lacks lines");
        if (before is not null)
        {
            _turns.Report("off, beside the older program", seconds[0], seconds[2]);
        }

        return _turns.Report("on, beside off", seconds[1], seconds[0]) <= AddedShareMax;
    }

    // Dropping lines would be cheap.
    private static async Task<bool> HasLinesAsync(string data, long puts)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(200));
        var lines = Directory.GetFiles(data, "access*.log").SelectMany(File.ReadLines)
            .CountBy(static line => line.Contains("\"dropped\"", StringComparison.Ordinal)).ToDictionary();
        return !lines.ContainsKey(true) && lines.GetValueOrDefault(false) >= puts;
    }
}
