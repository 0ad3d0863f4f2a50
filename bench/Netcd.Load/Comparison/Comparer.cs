using Netcd.Load.Delays;
using Netcd.Load.Echo;
using Netcd.Load.Stalls;
using Netcd.Load.Workloads;

namespace Netcd.Load.Comparison;

/// <summary>
/// Runs every scenario against the programs in turn, for several rounds, and prints the medians and their ratio. A
/// machine's absolute times drift; the ratio of alternating runs does not.
/// </summary>
internal sealed class Comparer
{
    private readonly LoadOptions _options;
    private readonly List<(string Name, string Path)> _programs;
    private readonly List<Scenario> _scenarios;
    private readonly int _members;
    private readonly int _rounds;
    private readonly string _root;
    private BenchCertificates? _certificates;

    public Comparer(LoadOptions options)
    {
        _options = options;
        _members = options.Positive("members", 1);
        _rounds = options.Positive("rounds", 3);
        _programs = options.Has("no-go") ? [] : [("etcd", options.Required("go"))];
        if (options.Has("before"))
        {
            _programs.Add(("before", options.Required("before")));
        }

        _programs.Add(("netcd", options.Required("netcd")));
        _scenarios = SelectScenarios();
        _root = Directory.CreateTempSubdirectory("netcd-compare-").FullName;
    }

    public async Task RunAsync()
    {
        var report = new ComparisonReport([.. _programs.Select(program => program.Name)]);
        report.PrintHead();
        try
        {
            foreach (var scenario in _scenarios)
            {
                var title = Members(scenario) == 1 ? scenario.Name : $"{Members(scenario)} members: {scenario.Name}";
                var bare = new List<double>();
                var rounds = await CompareAsync(scenario, bare);
                report.Print(title, rounds);
                report.PrintBare(bare, rounds[0]);
            }
        }
        finally
        {
            report.PrintFigures();
            Directory.Delete(_root, recursive: true);
        }
    }

    internal static async Task<LoadResult> LoadAsync(string workload, LoadOptions options, UsageWindow? usage = null)
    {
        var result = await WorkloadRunner.RunAsync(workload, options, usage ?? new UsageWindow("", read: null));
        return result.Errors.Count == 0
            ? result
            : throw new LoadException($"{workload}: {string.Join("; ", result.Errors)}");
    }

    private int Members(Scenario scenario) => scenario.Target is null ? _members : Math.Max(3, _members);

    private List<Scenario> SelectScenarios()
    {
        var all = new ScenarioTable(_options).All()
            .Where(scenario => _members == 1 || scenario.Workload is "put" or "range" or "kubernetes").ToList();
        var only = _options.Only;
        if (Array.Find(only, text => !all.Exists(scenario => Matches(scenario, text))) is { } unknown)
        {
            throw new LoadException(
                $"no row matches --only={unknown}. The rows are:{string.Concat(all.Select(row => $"\n  {row.Name}"))}");
        }

        return all.FindAll(scenario => only.Length == 0 || Array.Exists(only, text => Matches(scenario, text)));

        static bool Matches(Scenario scenario, string text) =>
            scenario.Name.Contains(text, StringComparison.OrdinalIgnoreCase);
    }

    private BenchCertificates? TlsOf(Scenario scenario) => scenario.NeedsTls || _options.Has("tls")
        ? _certificates ??= new BenchCertificates(Path.Combine(_root, "pki"))
        : null;

    // The bare server takes its turn in each round too, because its time drifts as much as that of the programs.
    private async Task<List<Measurement>[]> CompareAsync(Scenario scenario, List<double> bare)
    {
        var results = _programs.Select(_ => new List<Measurement>()).ToArray();
        for (var round = 0; round < _rounds; round++)
        {
            // What one program leaves to the disk and the memory must not always burden the same successor.
            foreach (var (index, (name, program)) in round % 2 == 0 ? _programs.Index() : _programs.Index().Reverse())
            {
                var data = Path.Combine(_root, $"{name}-{round}");
                try
                {
                    results[index].Add(await MeasureAsync(scenario, name, program, data));
                }
                catch (Exception problem) when (problem is LoadException or TimeoutException)
                {
                    throw new LoadException($"{name}: {scenario.Name}: {problem.Message}", problem);
                }

                Directory.Delete(data, recursive: true);
            }

            if (_options.Has("bare") && Members(scenario) == 1 && scenario.Bare is { } kind)
            {
                var file = Path.Combine(_root, "bare");
                bare.Add(await BareEchoMeter.MeasureAsync(kind, results[0][^1].Requests, TlsOf(scenario), file));
            }
        }

        return results;
    }

    private async Task<Measurement> MeasureAsync(Scenario scenario, string name, string program, string data)
    {
        var tls = TlsOf(scenario);
        var flags = scenario.HasKubeadmFlags ? await KubeadmFlags.OfAsync(program, Members(scenario)) : [];
        using var servers = await ServersUnderLoad.StartAsync(
            program, data, tls, Members(scenario), ClusterDelays.Of(_options), flags);
        var options = _options.With([$"--endpoint={servers.Endpoints}", .. tls?.ClientOptions ?? []]);
        foreach (var (workload, more) in scenario.Prepare)
        {
            await LoadAsync(workload, options.With(more));
        }

        switch (scenario.Workload)
        {
            case "memory":
                return new Measurement(0, 0, 0, servers.Usage.CpuSeconds, servers.Usage.RssBytes);
            case "restart":
                servers.Dispose();
                return await RestartAsync(program, data, tls);
        }

        if (scenario.Target is not { } role)
        {
            return await MeasureLoadAsync(scenario, name, options, servers);
        }

        var leader = await LeaderEndpoint.FindAsync(options);
        var target = options.Endpoints.First(endpoint => (endpoint == leader.Endpoint) == (role == MemberRole.Leader));
        var result = await MeasureLoadAsync(scenario, name, options.With($"--endpoint={target}"), servers);
        LoadException.ThrowUnless(leader == await LeaderEndpoint.FindAsync(options), "the leader changed");
        return result;
    }

    private async Task<Measurement> MeasureLoadAsync(
        Scenario scenario, string name, LoadOptions options, ServersUnderLoad servers)
    {
        // Warm up first, because code is compiled on first use. A server that runs for months does not notice that.
        if (new LoadOptions(scenario.Options).Has("total"))
        {
            var warmUp = Math.Max(1, options.With(scenario.Options).Total / 5);
            await LoadAsync(scenario.Workload, options.With(scenario.Options).With($"--total={warmUp}"));
        }

        var listsStalls = options.Has("stalls") && scenario.Workload is "kubernetes" or "compact" or "defragment";
        using var stalls = listsStalls ? new StallLog(Path.Combine(_root, Path.GetRandomFileName())) : null;
        var usage = new UsageWindow(name, () => servers.Usage) { Stalls = stalls };
        var result = await LoadAsync(scenario.Workload, options.With(scenario.Options), usage);
        stalls?.Print($"{name}: {scenario.Name}", usage.Measured);
        return new Measurement(
            result.PerSecond, result.Percentile(0.5), result.Percentile(0.99),
            usage.CpuSeconds / result.Requests * 100_000, usage.After.PeakRssBytes)
        {
            Figures = result.Figures,
            Requests = result.Requests,
        };
    }

    private async Task<Measurement> RestartAsync(string program, string data, BenchCertificates? tls)
    {
        using var servers = await ServersUnderLoad.StartAsync(program, data, tls, _members);
        string[] once = [$"--endpoint={servers.Endpoints}", "--conns=1", "--clients=1", "--total=1"];
        await LoadAsync("range", _options.With([.. once, .. tls?.ClientOptions ?? []]));
        var usage = servers.Usage;
        var milliseconds = servers.StartTime.TotalMilliseconds;
        return new Measurement(1000 / milliseconds, milliseconds, milliseconds, usage.CpuSeconds, usage.PeakRssBytes);
    }
}
