using System.Diagnostics;
using Netcd.Load.Polling;
using Netcd.Load.Workloads;

namespace Netcd.Load.Kubernetes;

/// <summary>
/// Imitates the API server of a busy cluster, with 70 connections and 60 watch streams. The number of objects and the
/// rates grow with <c>--nodes</c>. The code in this folder runs on one <see cref="PollLoop"/>, so it needs no locks.
/// </summary>
internal sealed class ImitatedCluster(PollLoop loop, LoadOptions options)
{
    // Event objects and the compactor use two more connections.
    private const int ResourceTypes = 68;
    private const int WatchedTypes = 60;
    private const double WarmUpSeconds = 2.5;

    // A kubelet renews its Lease object every 10 seconds.
    private const double RenewalsOfThousandNodes = 100;

    // An API server answers most lists from its cache. If its clients list all pods every 3 seconds, it reads as many
    // from etcd as one list at this interval has: see "bench/run kubernetes --list-minutes".
    private const int ListSeconds = 30;

    private readonly int _nodes = options.Positive("nodes", 1000);
    private readonly bool _hasOnlyLeases = options.Has("leases-only");
    private readonly List<ImitatedResource> _resources = [];
    private readonly ActivitySchedule _schedule = new();
    private ImitatedLister[] _listed = [];
    private CancellationToken _stop;
    private Func<Task> _verifyOthers = () => Task.CompletedTask;

    public ImitatedStorage Storage { get; } = new(loop, options);

    /// <summary>The calls that a node causes in a second, without pages of lists.</summary>
    public double CallsOfNode => _hasOnlyLeases ? RenewalsOfThousandNodes / 1000 : 0.44;

    public ActivityRunner Runner => field ??= new(Storage);

    /// <inheritdoc cref="ImitatedLister.Longest"/>
    public TimeSpan LongestList => _listed.Select(lister => lister.Longest).DefaultIfEmpty().Max();

    /// <summary>Runs the workload <c>kubernetes</c>.</summary>
    public static Task<LoadResult> RunAsync(LoadOptions options, UsageWindow usage)
    {
        LoadException.ThrowUnless(options.Has("endpoint"), "missing --endpoint=URL: this workload compacts the server");
        return PollLoop.RunAsync(
            loop => new ImitatedCluster(loop, options).MeasureAsync(options.Positive("seconds", 10), usage));
    }

    /// <summary>Creates the objects, lists and watches them, and plans the activities.</summary>
    public async Task PrepareAsync()
    {
        _ = Storage.EndOverdueCallsAsync();
        await (_hasOnlyLeases ? AddLeasesAsync() : AddResourcesAsync());
        var events = new ImitatedEvents(Storage);
        var compactor = new ImitatedCompactor(Storage);
        await Task.WhenAll(events.GrantAsync(), compactor.StepAsync());
        if (!_hasOnlyLeases)
        {
            PerThousandNodes(40, _ => events.CreateAsync());
        }

        _schedule.Every(1, events.GrantAsync);
        _schedule.Every(options.Positive("compact-seconds", 5), compactor.StepAsync);
        _verifyOthers = () => Task.WhenAll(events.VerifyAsync(), compactor.VerifyAsync());
    }

    /// <summary>Runs the load, and returns when its last activity has begun. The first seconds do not count.</summary>
    /// <param name="seconds">The length of the part that counts.</param>
    /// <param name="onBegin">Runs when that part begins.</param>
    /// <param name="givesUp">Ends that part early.</param>
    /// <param name="stop">Ends the lists that are in progress.</param>
    public async Task LoadAsync(int seconds, Action onBegin, Func<bool> givesUp, CancellationToken stop)
    {
        _stop = stop;
        await Runner.StartAllAsync(_schedule.Take(WarmUpSeconds), () => false);
        Storage.CallLatencies.Clear();
        Storage.EventLatencies.Clear();
        Storage.RepeatedLists = 0;
        Array.ForEach(_listed, lister => lister.ResetLongest());
        onBegin();

        // Most runs are shorter than the time between two lists, so each run begins with them.
        await Runner.StartAllAsync([(TimeSpan.Zero, ListAsync)], givesUp);
        await Runner.StartAllAsync(_schedule.Take(seconds), givesUp);
    }

    /// <summary>Continues the load until the lists that have begun so far have ended.</summary>
    public async Task LoadDuringListsAsync(Func<bool> givesUp)
    {
        var now = Stopwatch.GetTimestamp();
        await Runner.StartAllAsync(
            _schedule.Take(double.MaxValue),
            () => !Array.Exists(_listed, lister => lister.IsListingSince(now)) || givesUp());
    }

    /// <summary>Checks the server's state after the last activity.</summary>
    public async Task VerifyAsync()
    {
        Storage.CheckPings();
        await Task.WhenAll(_resources.Select(resource => resource.VerifyAsync()).Append(_verifyOthers()));
    }

    private async Task AddResourcesAsync()
    {
        var podCount = (long)options.Positive("pods", 2) * _nodes;
        LoadException.ThrowUnless(podCount <= ObjectCodec.ObjectsMax, $"at most {ObjectCodec.ObjectsMax} pods fit");
        var heartbeats = await AddAsync("leases", _nodes, valueBytes: 500);
        var nodes = await AddAsync("minions", _nodes, valueBytes: 4000);
        var pods = await AddAsync("pods", (int)podCount, valueBytes: 3000);
        var configMaps = await AddAsync("configmaps", _nodes, valueBytes: 1200);
        while (_resources.Count < ResourceTypes)
        {
            await AddAsync($"resources{_resources.Count}", 10, valueBytes: 1000);
        }

        foreach (var resource in _resources.Take(WatchedTypes))
        {
            await resource.WatchAsync();
        }

        // A kubelet reports its status every 5 minutes. The later rates are our choice for a cluster that is rolling
        // out pods.
        var nextNode = 0;
        PerThousandNodes(RenewalsOfThousandNodes, _ => heartbeats.UpdateAsync(nextNode++));
        PerThousandNodes(3.3, nodes.UpdateAsync);
        PerThousandNodes(20, pods.ReplaceAsync);
        PerThousandNodes(70, pods.UpdateAsync);
        PerThousandNodes(10, pods.ConflictAsync);
        PerThousandNodes(80, pods.GetAsync);
        PerThousandNodes(10, configMaps.UpdateAsync);
        PerThousandNodes(20, number => _resources[number % ResourceTypes].UpdateAsync(number / ResourceTypes));
        PerThousandNodes(40, number => _resources[number % ResourceTypes].GetAsync(number / ResourceTypes));
        PerThousandNodes(20, number => _resources[number % WatchedTypes].ReadCacheAsync());
        _schedule.PerSecond(ResourceTypes / 60.0, number => _resources[number % ResourceTypes].Lister.CountAsync());
        _listed = [pods.Lister, nodes.Lister];
        _schedule.Every(options.Positive("list-seconds", ListSeconds), ListAsync);
    }

    // The kubelets are spread over one API server for each member, and each of those watches its own share.
    private async Task AddLeasesAsync()
    {
        var shares = options.Endpoints.Length;
        while (_resources.Count < shares)
        {
            var leases = await AddAsync($"leases{_resources.Count}", Math.Max(1, _nodes / shares), valueBytes: 500);
            await leases.WatchAsync();
            var nextNode = 0;
            PerThousandNodes(RenewalsOfThousandNodes / shares, _ => leases.UpdateAsync(nextNode++));
        }
    }

    private Task ListAsync() => Task.WhenAll(_listed.Select(lister => lister.ListAsync(_stop)));

    private async Task<ImitatedResource> AddAsync(string name, int count, int valueBytes)
    {
        _resources.Add(new ImitatedResource(Storage, name, count, valueBytes));
        await _resources[^1].FillAsync();
        return _resources[^1];
    }

    private void PerThousandNodes(double perSecond, Func<int, Task> act) =>
        _schedule.PerSecond(perSecond * _nodes / 1000, act);

    private async Task<LoadResult> MeasureAsync(int seconds, UsageWindow usage)
    {
        await PrepareAsync();
        Storage.Stalls = usage.Stalls;
        var clock = new Stopwatch();
        await LoadAsync(seconds, Begin, () => false, CancellationToken.None);
        await Runner.FinishAsync(() => false);
        usage.End();
        var events = LoadResult.Of(Storage.EventLatencies.All, clock.Elapsed);
        var calls = LoadResult.Of(Storage.CallLatencies.All, events.Elapsed);
        await VerifyAsync();
        if (Storage.EventsBehindCompaction + Storage.RepeatedLists > 0)
        {
            await Console.Error.WriteLineAsync(
                $"warning: the server is overloaded: a compaction overtook {Storage.EventsBehindCompaction} events "
                + $"and {Storage.RepeatedLists} lists");
        }

        return calls with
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

        void Begin()
        {
            usage.Begin();
            clock.Start();
            if (seconds >= 20)
            {
                _schedule.Every(Math.Max(10, seconds / 60), () => usage.PrintSampleAsync(clock.Elapsed));
            }
        }
    }
}
