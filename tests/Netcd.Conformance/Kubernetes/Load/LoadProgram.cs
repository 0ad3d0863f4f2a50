using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Kubernetes.Load;

/// <summary>Implements <c>bench/run kubernetes</c>: runs the same load on Go etcd and on netcd, in turn.</summary>
internal static class LoadProgram
{
    public static async Task<int> RunAsync(string[] arguments)
    {
        var (objects, listMinutes) = (2000, 0);
        string? logs = null;
        foreach (var argument in arguments)
        {
            switch (argument.Split('=', 2))
            {
                case ["--objects", var text] when int.TryParse(text, out objects) && objects > 0:
                    break;
                case ["--list-minutes", var text] when int.TryParse(text, out listMinutes) && listMinutes > 0:
                    break;
                case ["--logs", var folder]:
                    logs = folder;
                    break;
                default:
                    await Console.Error.WriteLineAsync("usage: [--objects=2000] [--list-minutes=N] [--logs=DIR]");
                    return 2;
            }
        }

        Console.WriteLine(
            "| work | etcd | requests | seconds | p50 ms | p99 ms | calls to etcd | their mean ms | their p50 ms | their p99 ms "
            + "| failed calls | CPU s of etcd | CPU s of the API server |");
        Console.WriteLine("|" + string.Concat(Enumerable.Repeat(" --- |", 13)));
        var ends = new List<string>();
        foreach (var kind in new[] { OptionalReleases.NewestGo, ServerKind.Netcd })
        {
            await using var plane = await ControlPlane.StartAsync(new ControlPlaneOptions(kind));
            using var api = new KubernetesApi(plane.KubeconfigFile);
            var run = new LoadRun(plane, api, objects);
            foreach (var step in await run.RunAsync())
            {
                Console.WriteLine(
                    $"| {step.Name} | {kind} | {step.Requests} | {step.Seconds:f1} | {step.Median:f1} | {step.Slowest:f1} "
                    + $"| {step.Calls.Count} | {step.Calls.MeanMilliseconds:f2} | {step.Calls.MillisecondsOf(0.5):f1} "
                    + $"| {step.Calls.MillisecondsOf(0.99):f1} | {step.Calls.Errors} "
                    + $"| {step.EtcdSeconds:f2} | {step.ApiServerSeconds:f2} |");
            }

            var etcd = plane.Member(1);
            ends.Add(
                $"{kind}: {etcd.ProcessorTime.TotalSeconds:f1} s CPU of etcd since its start, peak memory "
                + $"{etcd.PeakMemoryBytes >> 20} MB, {run.Events} events delivered, {run.EndedWatches} watches ended");
            if (listMinutes > 0 && kind == ServerKind.Netcd)
            {
                var (lists, fetched) = await run.CountListsAsync(TimeSpan.FromMinutes(listMinutes));
                ends.Add($"For {lists} lists of {objects} pods in {listMinutes} minutes, the API server read {fetched} pods from netcd");
            }

            if (logs is not null)
            {
                await KeepAsync(plane, Path.Combine(logs, kind.ToString()), await api.GetAsync("/metrics"));
            }
        }

        Console.WriteLine($"\n{string.Join('\n', ends)}");
        return 0;
    }

    private static async Task KeepAsync(ControlPlane plane, string folder, string metrics)
    {
        Directory.CreateDirectory(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, "metrics.txt"), metrics);
        foreach (var log in Directory.GetFiles(plane.Folder, "*.log"))
        {
            File.Copy(log, Path.Combine(folder, Path.GetFileName(log)), overwrite: true);
        }
    }
}
