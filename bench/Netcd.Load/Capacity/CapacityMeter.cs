using System.Diagnostics;
using Netcd.Load.Comparison;
using Netcd.Load.Delays;
using Netcd.Load.Kubernetes;
using Netcd.Load.Polling;

namespace Netcd.Load.Capacity;

/// <summary>Finds the largest imitated cluster that each program carries, and prints netcd's divided by Go's.</summary>
internal sealed class CapacityMeter(LoadOptions options)
{
    private const string Go = "etcd";
    private const string Ours = "netcd";
    private const string Bare = "bare";

    // The file of a member holds each pod about 1.5 times, and Go's log holds it once more.
    private const long DiskBytesOfPod = 8000;
    private const long MemberBytesMax = 16L << 30;

    private readonly int _members = options.Positive("members", 1);
    private readonly int _pods = options.Has("leases-only") ? 0 : options.Positive("pods", 30);
    private readonly int _rounds = options.Positive("rounds", 1);

    // Each program has one search for each round.
    private readonly Dictionary<string, List<CapacitySearch>> _searches = [];
    private readonly Stopwatch _clock = new();

    /// <summary>Returns false if a program carries no size.</summary>
    public async Task<bool> RunAsync()
    {
        // The bare server has no delays, and cannot spread a load over members.
        var hasBare = ClusterDelays.Of(options) == ClusterDelays.None && !options.Has("leases-only");
        string[] all = [Go, .. options.Has("before") ? ["before"] : (string[])[], Ours];
        all = hasBare ? [.. all, Bare] : all;
        var names = options.Only is [] ? all : all.Intersect(options.Only).ToArray();
        LoadException.ThrowUnless(!options.Only.Except(all).Any(), $"--only takes {string.Join(", ", all)}");
        var root = Directory.CreateTempSubdirectory("netcd-capacity-").FullName;
        AppDomain.CurrentDomain.ProcessExit += (_, _) => ServerUnderLoad.DeleteAfterAll(root, isExiting: true);
        var tls = new BenchCertificates(Path.Combine(root, "pki"));
        await Console.Out.WriteLineAsync(
            $"{_members} member(s), {_pods} pods on each node, {Environment.ProcessorCount} processors. "
            + $"{ClusterDelays.Of(options)}. etcd is {options.Required("go")}\n\n{CapacityTrial.Head}");
        _clock.Start();
        foreach (var name in Enumerable.Repeat(names, _rounds).SelectMany(round => round))
        {
            try
            {
                await SearchAsync(name, Path.Combine(root, "data"), tls, LargestSize(root));
            }
            catch (LoadException problem) when (name == Bare)
            {
                // The programs' results are still worth printing.
                await Console.Error.WriteLineAsync(problem.Message);
            }
        }

        PrintResult();
        return _searches.All(pair => pair.Key == Bare || Carried(pair.Key) > 0);
    }

    // The files of a trial fit into the memory, and into half of the free disk space.
    private int LargestSize(string root)
    {
        var room = Math.Min(new DriveInfo(root).AvailableFreeSpace / 2, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        return (int)(Math.Min(room / _members, MemberBytesMax) / (DiskBytesOfPod * (_pods == 0 ? 1 : _pods + 2)));
    }

    private async Task SearchAsync(string name, string data, BenchCertificates tls, int largest)
    {
        // Each program begins near its likely result. No trial begins after its deadline, so that all take 15 minutes.
        var (first, growth, minutes) = name switch
        {
            Go => ((_pods == 0 ? 60_000 : 6000) / _members, 1.25, 5.5),
            Bare => (Math.Max(1000, Carried(Ours) * 6 / 5), 1.2, 13),
            _ => (Math.Max(1000, Carried(Go) * 5), 1.2, 11.5),
        };
        (first, growth) = Carried(name) > 0 ? (Carried(name), 1.1) : (first, growth);
        CapacitySearch search = options.Has("nodes")
            ? new(options.Positive("nodes", 1), growth: 1, largest)
            : new(first, growth, name == Bare ? largest * _members : largest);
        _searches[name] = [.. _searches.GetValueOrDefault(name, []), search];
        var hasTimeLimit = !options.Has("seconds") && !options.Has("before") && _rounds == 1;
        while (search.Next is { } nodes && !(hasTimeLimit && _clock.Elapsed.TotalMinutes > minutes))
        {
            search.Record(nodes, await TryAsync(name, nodes, data, tls));
            ServerUnderLoad.DeleteAfterAll(data);
        }
    }

    private async Task<bool> TryAsync(string name, int nodes, string data, BenchCertificates tls)
    {
        var program = name == Bare ? null : options.Required(name == Go ? "go" : name);
        using var servers = program is null
            ? await ServersUnderLoad.StartBareAsync(data, tls)
            : await ServersUnderLoad.StartAsync(
                program, data, tls, _members, ClusterDelays.Of(options), await KubeadmFlags.OfAsync(program, _members));
        var load = options.With(
            [$"--endpoint={servers.Endpoints}", $"--nodes={nodes}", $"--pods={_pods}", .. tls.ClientOptions]);
        try
        {
            return await PollLoop.RunAsync(loop => new CapacityTrial(
                new ImitatedCluster(loop, load), load, $"| {name} | {nodes:n0}", () => servers.Usage).RunAsync());
        }
        catch (LoadException problem)
        {
            throw new LoadException($"{name} with {nodes} nodes: {problem.Message}", problem);
        }
    }

    private static CapacitySearch Median(List<CapacitySearch> rounds) =>
        rounds.OrderBy(search => search.Passed).ElementAt(rounds.Count / 2);

    private int Carried(string name) => _searches.TryGetValue(name, out var rounds) ? Median(rounds).Passed : 0;

    private void PrintResult()
    {
        Console.Out.WriteLine($"\nThis took {_clock.Elapsed.TotalMinutes:f1} minutes.");
        foreach (var (name, rounds) in _searches)
        {
            var search = Median(rounds);
            var limit = search.Failed > 0 ? $"not {search.Failed:n0}" : "no larger size was tried";
            limit += search.Next is null ? "" : "; the time was up before the search had ended";
            limit += _rounds > 1 ? $"; {rounds.Min(round => round.Passed):n0} in the worst round" : "";
            Console.Out.WriteLine($"{name} carries {search.Passed:n0} nodes ({limit})");
        }

        if (options.Has("nodes"))
        {
            return;
        }

        if (Carried(Bare) > 0 && Carried(Ours) > 0)
        {
            Console.Out.WriteLine(Carried(Bare) > Carried(Ours)
                ? "The bare server carries more than netcd, so the load generator is not netcd's limit."
                : "The bare server carries no more than netcd, so the load generator may be the limit.");
        }

        if (Carried(Go) > 0 && _searches.ContainsKey(Ours))
        {
            Console.Out.WriteLine($"netcd's nodes divided by etcd's: {(double)Carried(Ours) / Carried(Go):f2}");
        }
    }
}
