using System.Diagnostics;
using Netcd.Load.Workloads;

namespace Netcd.Load.Kubernetes;

/// <summary>
/// Imitates the API server of a busy cluster, with 70 connections and 60 watch streams. The number of objects and the
/// rates grow with <c>--nodes</c>. The code in this folder runs on one exclusive scheduler, so it needs no locks.
/// </summary>
internal sealed class ImitatedCluster(LoadOptions options, ImitatedStorage storage, UsageWindow usage)
{
    // Event objects and the compactor use two more connections.
    private const int ResourceTypes = 68;
    private const int WatchedTypes = 60;
    private const double WarmUpSeconds = 2.5;

    private readonly int _nodes = options.Positive("nodes", 1000);
    private readonly int _seconds = options.Positive("seconds", 10);
    private readonly int _compactSeconds = options.Positive("compact-seconds", 5);
    private readonly List<ImitatedResource> _resources = [];
    private readonly ActivitySchedule _schedule = new();

    public static async Task<LoadResult> RunAsync(LoadOptions options, UsageWindow usage)
    {
        LoadException.ThrowUnless(options.Has("endpoint"), "missing --endpoint=URL: this workload compacts the server");
        using var storage = new ImitatedStorage(options);
        var factory = new TaskFactory(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
        var cluster = new ImitatedCluster(options, storage, usage);
        return await factory.StartNew(cluster.RunPhasesAsync, CancellationToken.None).Unwrap();
    }

    private async Task<LoadResult> RunPhasesAsync()
    {
        await AddResourcesAsync();
        var events = new ImitatedEvents(storage, await storage.ConnectAsync());
        var connection = await storage.ConnectAsync();
        var compactor = new ImitatedCompactor(storage, connection);
        await Task.WhenAll(events.GrantAsync(), compactor.StepAsync());
        PerThousandNodes(40, _ => events.CreateAsync());
        _schedule.Every(1, events.GrantAsync);
        _schedule.Every(_compactSeconds, compactor.StepAsync);

        await OpenLoop.RunAsync(_schedule.Take(WarmUpSeconds));
        var result = await MeasureAsync();

        storage.CheckPings();
        await Task.WhenAll(_resources.Select(resource => resource.VerifyAsync()).Append(events.VerifyAsync()));
        if (storage.CompactedRevision > 0)
        {
            await ImitatedCompactor.VerifyAsync(connection, storage.CompactedRevision);
        }

        if (storage.EventsBehindCompaction > 0)
        {
            await Console.Error.WriteLineAsync(
                $"warning: the server is overloaded: {storage.EventsBehindCompaction} events came after a compaction");
        }

        return result;
    }

    private async Task AddResourcesAsync()
    {
        var heartbeats = await AddAsync("leases", _nodes, valueBytes: 500);
        var nodes = await AddAsync("minions", _nodes, valueBytes: 4000);
        var pods = await AddAsync("pods", 2 * _nodes, valueBytes: 3000);
        var configMaps = await AddAsync("configmaps", _nodes, valueBytes: 1200);
        while (_resources.Count < ResourceTypes)
        {
            await AddAsync($"resources{_resources.Count}", 10, valueBytes: 1000);
        }

        foreach (var resource in _resources.Take(WatchedTypes))
        {
            await resource.WatchAsync();
        }

        // A kubelet renews its Lease object every 10 seconds, and reports its status every 5 minutes. The other rates
        // are our choice for a cluster that is rolling out pods.
        var nextNode = 0;
        PerThousandNodes(100, _ => heartbeats.UpdateAsync(nextNode++));
        PerThousandNodes(3.3, nodes.UpdateAsync);
        PerThousandNodes(20, pods.ReplaceAsync);
        PerThousandNodes(70, pods.UpdateAsync);
        PerThousandNodes(10, pods.ConflictAsync);
        PerThousandNodes(80, pods.GetAsync);
        PerThousandNodes(10, configMaps.UpdateAsync);
        PerThousandNodes(20, number => _resources[number % ResourceTypes].UpdateAsync(number / ResourceTypes));
        PerThousandNodes(40, number => _resources[number % ResourceTypes].GetAsync(number / ResourceTypes));
        PerThousandNodes(20, number => _resources[number % WatchedTypes].ReadCacheAsync());
        _schedule.PerSecond(ResourceTypes / 60.0, number => _resources[number % ResourceTypes].CountAsync());
        _schedule.Every(3.3, pods.ListAsync);
        _schedule.Every(7.7, nodes.ListAsync);
    }

    private async Task<ImitatedResource> AddAsync(string name, int count, int valueBytes)
    {
        var resource = new ImitatedResource(storage, await storage.ConnectAsync(), name, count, valueBytes);
        _resources.Add(resource);
        await resource.FillAsync();
        return resource;
    }

    private void PerThousandNodes(double perSecond, Func<int, Task> act) =>
        _schedule.PerSecond(perSecond * _nodes / 1000, act);

    private async Task<LoadResult> MeasureAsync()
    {
        storage.CallLatencies.Clear();
        storage.EventLatencies.Clear();
        usage.Begin();
        var clock = Stopwatch.StartNew();
        if (_seconds >= 20)
        {
            _schedule.Every(Math.Max(10, _seconds / 60), () => Task.Run(() => usage.PrintSample(clock.Elapsed)));
        }

        await OpenLoop.RunAsync(_schedule.Take(_seconds));
        usage.End();
        var events = LoadResult.Of(storage.EventLatencies, clock.Elapsed);
        return LoadResult.Of(storage.CallLatencies, events.Elapsed) with
        {
            Figures =
            [
                .. usage.IfKnown(
                    new("CPU s", usage.CpuSeconds), new("final RSS MB", usage.After.RssBytes / 1e6),
                    new("final anonymous MB", usage.After.AnonymousBytes / 1e6)),
                new("write to event p50 ms", events.Percentile(0.5)),
                new("write to event p99 ms", events.Percentile(0.99)),
            ],
        };
    }
}
