using Netcd.Load.Kubernetes;

namespace Netcd.Load.Workloads;

/// <summary>Runs a workload by its name.</summary>
internal static class WorkloadRunner
{
    public static Task<LoadResult> RunAsync(string name, LoadOptions options, UsageWindow usage) => name switch
    {
        "kubernetes" => ImitatedCluster.RunAsync(options, usage),
        "handshake" => HandshakeLoad.RunAsync(options, usage),
        "etcdctl" => HandshakeLoad.RunEtcdctlAsync(options, usage),
        "keep-alive" => KeepAliveLoad.RunAsync(options, usage),
        "idle-watch" => new IdleWatchLoad(options, usage).RunAsync(),
        "compact" => new MaintenanceLoad(options, usage).CompactAsync(),
        "defragment" => new MaintenanceLoad(options, usage).DefragmentAsync(),
        "steady" => new MaintenanceLoad(options, usage).SteadyAsync(),
        "watch" => MeasureWholeAsync(new WatchFanOut(options).RunAsync, usage),
        _ => MeasureWholeAsync(new ClosedLoop(options, WorkloadTable.Find(name, options)).RunAsync, usage),
    };

    private static async Task<LoadResult> MeasureWholeAsync(Func<Task<LoadResult>> run, UsageWindow usage)
    {
        usage.Begin();
        var result = await run();
        usage.End();
        return result;
    }
}
