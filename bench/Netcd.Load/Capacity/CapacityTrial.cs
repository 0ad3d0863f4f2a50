using System.Diagnostics;
using Netcd.Load.Comparison;
using Netcd.Load.Kubernetes;
using Netcd.Load.Polling;
using Netcd.Load.Workloads;

namespace Netcd.Load.Capacity;

/// <summary>Decides whether fresh servers carry a cluster of one size, and prints a line for each attempt.</summary>
/// <param name="cluster">The load.</param>
/// <param name="options">Its size and length.</param>
/// <param name="title">The beginning of the lines.</param>
/// <param name="readUsage">Reads the CPU time and memory of the servers.</param>
internal sealed class CapacityTrial(
    ImitatedCluster cluster, LoadOptions options, string title, Func<ServerUsage> readUsage)
{
    public const string Head =
        "| program | nodes | calls/s | p99 of calls | p99 of events | longest list | lists repeated | CPU of servers "
        + "| CPU of the load | memory | verdict |\n| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |";

    // One stall of the machine would otherwise mislead the whole search.
    private const int Attempts = 2;

    // A server whose lists are compacted again and again does not carry the cluster, however quick each page is.
    private const int CompactionsOfListMax = 3;

    // A server that is so many seconds behind is given up.
    private const int BacklogSeconds = 3;

    private readonly int _seconds = options.Positive("seconds", 20);
    private readonly double _callsPerSecond = cluster.CallsOfNode * options.Positive("nodes", 1);
    private readonly TimeSpan _listLimit =
        TimeSpan.FromSeconds(CompactionsOfListMax * options.Positive("compact-seconds", 5));

    private readonly ImitatedStorage _storage = cluster.Storage;

    public async Task<bool> RunAsync()
    {
        try
        {
            await cluster.PrepareAsync();
            for (var attempt = 0; attempt < Attempts && cluster.Runner.Running == 0; attempt++)
            {
                if (await AttemptAsync())
                {
                    await cluster.VerifyAsync();
                    return true;
                }
            }
        }
        catch (CallFailedException problem)
        {
            await Console.Out.WriteLineAsync($"{title} | | | | | | | | | fails: {problem.Message} |");
        }

        return false;
    }

    private async Task<bool> AttemptAsync()
    {
        using var stop = new CancellationTokenSource();
        var (clock, before, ownBefore) = (new Stopwatch(), default(ServerUsage), 0.0);
        await cluster.LoadAsync(_seconds, Begin, IsHopeless, stop.Token);
        await cluster.LoadDuringListsAsync(IsHopeless);
        var (elapsed, after) = (clock.Elapsed, readUsage());
        var ownCpu = LoadSystemCalls.CpuSeconds(Environment.ProcessId) - ownBefore;
        var rate = _storage.CallLatencies.All.Count / elapsed.TotalSeconds;
        var (longestList, repeatedLists, wasHopeless) = (cluster.LongestList, _storage.RepeatedLists, IsHopeless());
        stop.Cancel();
        clock.Restart();
        await cluster.Runner.FinishAsync(() => clock.Elapsed.TotalSeconds > BacklogSeconds);

        var calls = LoadResult.Of(_storage.CallLatencies.All, elapsed).Percentile(0.99);
        var events = LoadResult.Of(_storage.EventLatencies.All, elapsed).Percentile(0.99);
        var problem = Math.Max(calls, events) >= LatencyLog.LimitMilliseconds ? "p99"
            : longestList > _listLimit ? "lists do not end"
            : cluster.Runner.Running > 0 || wasHopeless ? "calls pile up"
            : null;
        await Console.Out.WriteLineAsync(
            $"{title} | {rate:n0} | {calls:f1} ms | {events:f1} ms | {longestList.TotalSeconds:f1} s "
            + $"| {repeatedLists} | {(after.CpuSeconds - before.CpuSeconds) / elapsed.TotalSeconds:f2} "
            + $"| {ownCpu / elapsed.TotalSeconds:f2} | {after.AnonymousBytes / 1e6:n0} MB "
            + $"| {(problem is null ? "passes" : $"fails after {elapsed.TotalSeconds:f0} s: {problem}")} |");
        return problem is null;

        void Begin()
        {
            (before, ownBefore) = (readUsage(), LoadSystemCalls.CpuSeconds(Environment.ProcessId));
            clock.Start();
        }
    }

    // Twice as many calls or events have been slow as the whole attempt may have, or the server is far behind.
    private bool IsHopeless() =>
        Math.Max(_storage.CallLatencies.SlowCount, _storage.EventLatencies.SlowCount)
        > 0.02 * Math.Max(_callsPerSecond * _seconds, _storage.CallLatencies.All.Count)
        || cluster.Runner.Running > 100 + (_callsPerSecond * BacklogSeconds)
        || cluster.LongestList > _listLimit;
}
