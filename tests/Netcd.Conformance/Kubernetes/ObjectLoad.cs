using System.Collections.Concurrent;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes;

/// <summary>
/// Creates config maps with several concurrent <c>kubectl</c> processes until it is stopped. Another one watches them.
/// </summary>
internal sealed class ObjectLoad : IAsyncDisposable
{
    private const int Writers = 3;
    private const int BatchSize = 40;
    private const string Last = "last";

    private readonly ControlPlane _plane;
    private readonly string _space;
    private readonly ConcurrentQueue<string> _acknowledged = new();
    private readonly KubectlWatch _watch;
    private readonly Task _writing;
    private volatile bool _isStopping;

    private ObjectLoad(ControlPlane plane, string space)
    {
        _plane = plane;
        _space = space;
        _watch = plane.Kubectl.Watch(space, "configmaps");
        _writing = Task.WhenAll(Enumerable.Range(1, Writers).Select(WriteAsync));
    }

    /// <param name="plane">The control plane under load.</param>
    /// <param name="space">The new namespace for the config maps.</param>
    public static async Task<ObjectLoad> StartAsync(ControlPlane plane, string space)
    {
        await plane.Kubectl.OkAsync("create", "namespace", space);
        return new ObjectLoad(plane, space);
    }

    /// <summary>Waits until the API server has acknowledged more than another batch of objects.</summary>
    public Task WaitForMoreAsync()
    {
        var wanted = _acknowledged.Count + BatchSize + 1;
        return ControlPlane.UntilAsync(
            "no more objects are created", () => Task.FromResult(Seen.Note(_acknowledged.Count) >= wanted || _writing.IsFaulted));
    }

    /// <summary>
    /// Stops writing. Checks that each acknowledged object exists and that the watch, open since the start, showed it.
    /// </summary>
    public async Task StopAndCheckAsync()
    {
        _isStopping = true;
        await _writing;
        await _plane.WaitReadyAsync();
        await _plane.Kubectl.OkAsync("create", "configmap", Last, $"--namespace={_space}");
        await _watch.WaitForAsync($"ADDED {Last}");

        var list = await _plane.Kubectl.OkAsync("get", "configmaps", $"--namespace={_space}", "--output=name");
        Assert.Empty(_acknowledged.Except(list.Split('\n')));
        var seen = _watch.Events.Select(one => one.Replace("ADDED ", "configmap/", StringComparison.Ordinal));
        Assert.Empty(_acknowledged.Except(seen));
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _writing;
        await _watch.DisposeAsync();
    }

    private async Task WriteAsync(int writer)
    {
        for (var batch = 0; !_isStopping; batch++)
        {
            var objects = Enumerable.Range(0, BatchSize).Select(number => $$"""
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: w{{writer}}-{{batch}}-{{number}}, namespace: {{_space}}}
                data: {text: "{{new string('x', 200)}}"}
                """);

            // While etcd is down, some requests fail. kubectl then continues with the next object.
            var result = await _plane.Kubectl.RunAsync(string.Join("\n---\n", objects), ["create", "--filename=-"]);
            foreach (var line in result.Output.Split('\n').Where(line => line.EndsWith(" created", StringComparison.Ordinal)))
            {
                _acknowledged.Enqueue(line[..^" created".Length]);
            }
        }
    }
}
