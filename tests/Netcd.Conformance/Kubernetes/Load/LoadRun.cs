using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace Netcd.Conformance.Kubernetes.Load;

/// <summary>A fixed series of requests to the API server of one control plane.</summary>
internal sealed class LoadRun(ControlPlane plane, KubernetesApi api, int objects)
{
    private const int Clients = 32;
    private const int Watches = 50;
    private const int PageSize = 500;
    private const int Renewals = 3;
    private const string Space = "/api/v1/namespaces/load";
    private const string Leases = "/apis/coordination.k8s.io/v1/namespaces/load/leases";

    private static readonly string Text = new('x', 1000);

    private int _events;
    private int _endedWatches;
    private volatile bool _isDone;

    /// <summary>The number of events that all watches received together.</summary>
    public int Events => _events;

    /// <summary>How often the API server ended a watch because its client read too slowly.</summary>
    public int EndedWatches => _endedWatches;

    public async Task<IReadOnlyList<LoadStep>> RunAsync()
    {
        await api.SendAsync(HttpMethod.Post, "/api/v1/namespaces", """{"metadata":{"name":"load"}}""");
        await ControlPlane.UntilAsync("no service account", async () =>
            (await api.GetAsync($"{Space}/serviceaccounts")).Contains("\"default\"", StringComparison.Ordinal));
        var watches = Task.WhenAll(Enumerable.Range(0, Watches).Select(_ => WatchAsync()));
        List<LoadStep> steps =
        [
            await MeasureAsync("create config maps", objects, number =>
                api.SendAsync(HttpMethod.Post, $"{Space}/configmaps", ConfigMap(number))),
            await MeasureAsync("create pods", objects, number =>
                api.SendAsync(HttpMethod.Post, $"{Space}/pods", Pod(number))),
            await MeasureAsync("update config maps", objects, number =>
                api.SendAsync(HttpMethod.Patch, $"{Space}/configmaps/c{number}", """{"data":{"more":"text"}}""")),
            await MeasureAsync("update pods", objects, number =>
                api.SendAsync(HttpMethod.Patch, $"{Space}/pods/p{number}", """{"metadata":{"labels":{"more":"text"}}}""")),
            await MeasureAsync("read pods", objects, number => api.GetAsync($"{Space}/pods/p{number}")),
            await MeasureAsync("list config maps in pages", 20, _ => ListAsync($"{Space}/configmaps")),
            await MeasureAsync("create leases of 1,000 machines", 1000, number =>
                api.SendAsync(HttpMethod.Post, Leases, $$$"""{"metadata":{"name":"n{{{number}}}"}}""")),
            await MeasureAsync("renew 1,000 leases three times", 1000 * Renewals, number =>
                api.SendAsync(
                    HttpMethod.Patch, $"{Leases}/n{number % 1000}",
                    $$$"""{"spec":{"renewTime":"{{{DateTime.UtcNow:yyyy-MM-ddTHH:mm:ss.ffffffZ}}}"}}""")),
        ];

        // The watches stop at the event for this config map.
        _isDone = true;
        await api.SendAsync(HttpMethod.Post, $"{Space}/configmaps", ConfigMap(objects));
        await watches;
        return steps;
    }

    /// <summary>Lists all pods in pages, again and again. Also returns how many pods the API server has read from etcd.</summary>
    public async Task<(int Lists, double Fetched)> CountListsAsync(TimeSpan duration)
    {
        var (lists, before) = (0, await FetchedPodsAsync());
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < duration; lists++)
        {
            await Task.WhenAll(ListAsync("/api/v1/pods"), Task.Delay(TimeSpan.FromSeconds(3)));
        }

        return (lists, await FetchedPodsAsync() - before);
    }

    private async Task<double> FetchedPodsAsync() => (await api.GetAsync("/metrics")).Split('\n')
        .Where(static line => line.StartsWith("apiserver_storage_list_fetched_objects_total{", StringComparison.Ordinal)
            && line.Contains("resource=\"pods\"", StringComparison.Ordinal))
        .Select(static line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture))
        .Single();

    private static string ConfigMap(int number) =>
        $$$"""{"metadata":{"name":"c{{{number}}}"},"data":{"text":"{{{Text}}}"}}""";

    // No scheduler handles the pod, so the measurement does not include the scheduler's work.
    private static string Pod(int number) => $$$"""
        {"metadata":{"name":"p{{{number}}}","labels":{"app":"load"}},"spec":{"schedulerName":"none","containers":[
        {"name":"one","image":"nginx","env":[{"name":"TEXT","value":"{{{Text}}}"}]}]}}
        """;

    private async Task ListAsync(string path)
    {
        var next = "";
        do
        {
            var page = await api.GetAsync($"{path}?limit={PageSize}&continue={next}");
            const string Continue = "\"continue\":\"";
            var start = page.IndexOf(Continue, 0, Math.Min(page.Length, 1000), StringComparison.Ordinal);
            next = start < 0 ? "" : page[(start + Continue.Length)..].Split('"')[0];
        }
        while (next.Length > 0);
    }

    /// <summary>Watches config maps until the work is done. If the watch ends, a new one continues after it.</summary>
    private async Task WatchAsync()
    {
        var revision = "";
        while (true)
        {
            using var watch = await api.WatchAsync($"{Space}/configmaps?watch=true&resourceVersion={revision}");
            try
            {
                while (await watch.ReadLineAsync() is { } line)
                {
                    if (line.Contains("\"type\":\"ERROR\"", StringComparison.Ordinal))
                    {
                        // The API server no longer has the next events, so the next watch starts with a list.
                        revision = "";
                        break;
                    }

                    Interlocked.Increment(ref _events);
                    revision = line.Split("\"resourceVersion\":\"")[1].Split('"')[0];
                    if (_isDone && line.Contains($"\"name\":\"c{objects}\"", StringComparison.Ordinal))
                    {
                        return;
                    }
                }
            }
            catch (IOException)
            {
                // The server closed the stream.
            }

            Interlocked.Increment(ref _endedWatches);
        }
    }

    private async Task<LoadStep> MeasureAsync(string name, int count, Func<int, Task> request)
    {
        var etcd = plane.Member(1);
        var apiServer = plane.ApiServer;
        var times = new ConcurrentBag<double>();
        var before = (Etcd: etcd.ProcessorTime, ApiServer: apiServer.ProcessorTime, Calls: await ReadCallsAsync());
        var clock = Stopwatch.StartNew();
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = Clients }, async (number, _) =>
        {
            var begin = Stopwatch.GetTimestamp();
            await request(number);
            times.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
        });
        var seconds = clock.Elapsed.TotalSeconds;
        var sorted = times.Order().ToList();
        return new LoadStep(
            name, count, seconds, (etcd.ProcessorTime - before.Etcd).TotalSeconds,
            (apiServer.ProcessorTime - before.ApiServer).TotalSeconds, (await ReadCallsAsync()).Since(before.Calls),
            sorted[count / 2], sorted[count * 99 / 100]);
    }

    private async Task<EtcdCalls> ReadCallsAsync() => EtcdCalls.Read(await api.GetAsync("/metrics"));
}
