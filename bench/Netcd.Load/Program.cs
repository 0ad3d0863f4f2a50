using System.ComponentModel;
using System.Runtime.InteropServices;
using Netcd.Load;
using Netcd.Load.Capacity;
using Netcd.Load.Comparison;
using Netcd.Load.Delays;
using Netcd.Load.Echo;
using Netcd.Load.Flags;
using Netcd.Load.Neighbours;
using Netcd.Load.Workloads;

const string Usage =
    """
    usage: netcd-load WORKLOAD [--option=value ...]

    Loads a server that is already running. For the benchmarks that start their own servers, see bench/run.

    workloads: put, range, list, txn-put, fill, watch, kubernetes, handshake, keep-alive, idle-watch,
               compact, defragment, steady, etcdctl
    options:   --endpoint=http://127.0.0.1:2379[,...] --conns=100 --clients=1000 --total=100000 --key-size=8
               --val-size=256 --key-space-size=100000 --prefix= --key=foo --limit=0 --keys-only
               --cacert= --cert= --cert-key=
               --pid=PID also reports the CPU time and memory of that process
               watch: --streams=100 --watchers-per-stream=100 --puts=50 --put-rate=5
               kubernetes: --nodes=1000 --pods=2 (on each node) --seconds=10 --compact-seconds=5. It leaves its keys
                 and compacts the server. From 20 seconds on, it prints the server's memory over time.
               handshake: --total=2000
               etcdctl: --etcdctl=PATH --total=2000, with the options of TLS
               keep-alive: --total=50000 --clients=1000 (requests in flight)
               idle-watch: --conns=2000 --idle-seconds=2
               put: --varied gives each request another value; --first=0 is the number of the first key
               put, fill: --folders=N scatters the keys over N folders
               compact, defragment, steady: --put-rate=1000; steady: --seconds=10
    """;

if (args.Length == 0 || args.Any(argument => argument is "-h" or "--help"))
{
    Console.Out.WriteLine(Usage);
    return args.Length == 0 ? 2 : 0;
}

// ETCD_CONFIG_FILE or ETCD_WAL_DIR would lead a member to the user's own data. A proxy would be measured too.
foreach (string variable in Environment.GetEnvironmentVariables().Keys)
{
    if (variable.StartsWith("ETCD", StringComparison.Ordinal)
        || variable.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase))
    {
        Environment.SetEnvironmentVariable(variable, null);
    }
}

// The runtime would end without the handlers that stop the servers and delete their data.
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => Environment.Exit(143));
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => Environment.Exit(130));
using var hungUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, _ => Environment.Exit(129));
try
{
    var options = new LoadOptions(args.Skip(1));
    switch (args[0])
    {
        case "compare":
            await new Comparer(options).RunAsync();
            return 0;
        case "capacity":
            return await new CapacityMeter(options).RunAsync() ? 0 : 1;
        case "bare-store":
            await BareStore.RunAsync(options);
            return 0;
        case "lease-flood":
            await new LeaseFloodMeter(options).RunAsync();
            return 0;
        case "space":
            return await new SpaceMeter(options).RunAsync() ? 0 : 1;
        case "peak-size":
            return await new PeakSizeMeter(options).RunAsync() ? 0 : 1;
        case "access-log":
            return await new AccessLogMeter(options).RunAsync() ? 0 : 1;
        case "key-limits":
            return await new KeyLimitMeter(options).RunAsync() ? 0 : 1;
        case "failover":
            await new FailoverMeter(options).RunAsync();
            return 0;
        case "slow-disks":
            await new SlowDiskMeter(options).RunAsync();
            return 0;
        case "neighbours":
            return new NeighbourMeter(options).Run() ? 0 : 1;
        case "bystander":
            Bystander.Serve();
            return 0;
        case "echo-server":
            BareEchoServer.Run(options);
            return 0;
    }

    var processId = options.Positive("pid", 1);
    var usage = new UsageWindow("server", options.Has("pid") ? () => ServerUsage.Read(processId) : null);
    var result = await WorkloadRunner.RunAsync(args[0], options, usage);
    Console.Out.WriteLine(
        $"{result.Requests} in {result.Elapsed.TotalSeconds:f2} s: {result.PerSecond:f0}/s, "
        + $"p50 {result.Percentile(0.5):f2} ms, p99 {result.Percentile(0.99):f2} ms, "
        + $"p99.9 {result.Percentile(0.999):f2} ms");
    var cost = usage.IfKnown(new LoadFigure("CPU s per 100k", usage.CpuSeconds / result.Requests * 100_000));
    foreach (var figure in cost.Concat(result.Figures))
    {
        Console.Out.WriteLine($"{figure.Name}: {figure.Value:0.###}");
    }

    foreach (var error in result.Errors)
    {
        Console.Error.WriteLine($"error: {error}");
    }

    return result.Errors.Count == 0 ? 0 : 1;
}
catch (Exception problem) when (problem is LoadException or TimeoutException or IOException or Win32Exception)
{
    Console.Error.WriteLine($"netcd-load: {problem.Message}");
    return 1;
}
