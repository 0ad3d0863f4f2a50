using System.Collections.Concurrent;
using System.Diagnostics;
using Netcd.TestKit;

namespace Netcd.Conformance.Kubernetes;

/// <summary>
/// Creates, changes and deletes the same config maps again and again, so that compactions find keys with several
/// generations. A few are large. Records when a command failed.
/// </summary>
internal sealed class ChurnLoad : IAsyncDisposable
{
    private const int Writers = 2;
    private const int Objects = 10;

    private readonly ControlPlane _plane;
    private readonly ConcurrentQueue<(long Began, long Ended, string Error)> _failures = new();
    private readonly Task _writing;
    private volatile bool _isStopping;
    private int _succeeded;

    public ChurnLoad(ControlPlane plane)
    {
        _plane = plane;
        _writing = Task.WhenAll(Enumerable.Range(1, Writers).Select(WriteAsync));
    }

    /// <summary>The failed commands, with their timestamps.</summary>
    public IEnumerable<(long Began, long Ended, string Error)> Failures => _failures;

    public int Succeeded => Volatile.Read(ref _succeeded);

    /// <summary>Waits until more commands have succeeded.</summary>
    public Task WaitForMoreAsync(int commands)
    {
        var wanted = Succeeded + commands;
        return ControlPlane.UntilAsync(
            "no more objects are written", () => Task.FromResult(Seen.Note(Succeeded) >= wanted || _writing.IsFaulted));
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await _writing;
    }

    // Each command succeeds whatever an earlier one has left, if that failed.
    private async Task WriteAsync(int writer)
    {
        for (var round = 0; !_isStopping; round++)
        {
            var objects = Enumerable.Range(0, Objects).Select(number => $$"""
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: churn-{{writer}}-{{number}}, namespace: default}
                data: {text: "{{round}} {{new string('x', number == 0 ? 200_000 : 200)}}"}
                """);
            string[] command = round % 4 == 3
                ? ["delete", "--ignore-not-found", "--wait=false"]
                : ["apply", "--server-side", "--validate=false"];
            var began = Stopwatch.GetTimestamp();
            var result = await _plane.Kubectl.RunAsync(string.Join("\n---\n", objects), [.. command, "--filename=-"]);
            if (result.ExitCode == 0)
            {
                Interlocked.Increment(ref _succeeded);
            }
            else
            {
                _failures.Enqueue((began, Stopwatch.GetTimestamp(), result.Error));
            }
        }
    }
}
