using System.Globalization;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>A process of <c>etcdctl backup run</c>, which the test follows through its metrics.</summary>
internal sealed class RunningBackup : IAsyncDisposable
{
    private readonly HttpClient _web = new(new SocketsHttpHandler { UseProxy = false });

    public RunningBackup(BackupPlace place, string[] arguments) => Process = new BackgroundProcess(
        Programs.NetcdCtl, [.. arguments, "--max-delay=300ms", $"--listen-metrics-url={Url}"], place.Environment);

    public BackgroundProcess Process { get; }

    public string Url { get; } = $"http://127.0.0.1:{FreePorts.Take()}";

    /// <summary>Returns the value of <c>netcd_backup_NAME</c>; 0 until the process listens.</summary>
    public async Task<decimal> MetricAsync(string name)
    {
        Assert.False(Process.HasExited, Process.Log);
        try
        {
            var lines = (await _web.GetStringAsync(new Uri($"{Url}/metrics"))).Split('\n');
            var line = lines.Single(one => one.StartsWith($"netcd_backup_{name} ", StringComparison.Ordinal));
            return decimal.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
        }
        catch (HttpRequestException)
        {
            return 0;
        }
    }

    /// <summary>Waits until the present can be restored. Returns a time just before a request to the cluster.</summary>
    public async Task<DateTimeOffset> CatchUpAsync() => await PassAsync("restorable", DateTimeOffset.UtcNow);

    /// <summary>Waits until a metric of time has passed a time, and returns its value.</summary>
    public async Task<DateTimeOffset> PassAsync(string metric, DateTimeOffset time)
    {
        var reached = DateTimeOffset.UnixEpoch;
        try
        {
            await Eventually.UntilAsync($"the backup's {metric} time is behind", async () => time
                < (reached = DateTimeOffset.FromUnixTimeMilliseconds((long)(Seen.Note(await MetricAsync($"{metric}_timestamp_seconds")) * 1000))));
        }
        catch (Xunit.Sdk.FailException problem)
        {
            throw new TimeoutException($"{problem.Message}\n{Process.Log}", problem);
        }

        return reached;
    }

    public async Task StopAsync()
    {
        await Process.SignalAsync("TERM");
        Assert.True(await Process.WaitForExitAsync() == 0, Process.Log);
    }

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        _web.Dispose();
    }
}
