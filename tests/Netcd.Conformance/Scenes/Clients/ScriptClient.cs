using System.Collections.Concurrent;
using System.Diagnostics;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Clients;

/// <summary>
/// A client in another language: a script that reads one call per line and writes the results. The fields of a line are
/// separated by tabs, and the second one is the number of the call.
/// </summary>
internal sealed class ScriptClient : ISceneClient
{
    // npm's etcd3 gives each of its four attempts the whole deadline.
    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(5 * ISceneClient.CallSeconds);

    private readonly Process _process;
    private readonly ConcurrentDictionary<int, Call> _calls = new();
    private readonly Lock _gate = new();
    private readonly Task _reading;
    private int _made;

    private ScriptClient(Process process)
    {
        _process = process;
        _reading = Task.Run(ReadAsync);
    }

    /// <summary>Starts npm's etcd3, which uses grpc-js.</summary>
    public static ScriptClient StartNode(ClientRoute route)
    {
        var modules = Path.Combine(Programs.Peers, "node", "node_modules");
        Needs.That(Directory.Exists(modules), "npm's etcd3 is missing");
        return Start("node", "client.js", route, ("NODE_PATH", modules));
    }

    /// <summary>Starts Debian's python-etcd3, which uses grpcio.</summary>
    public static ScriptClient StartPython(ClientRoute route)
    {
        Needs.PythonModule("etcd3");
        return Start("/usr/bin/python3", "client.py", route, ("GRPC_VERBOSITY", "NONE"));
    }

    public Task PutAsync(string key, string value) => CallAsync("put", key, value);

    public async Task<string?> GetAsync(string key) => await CallAsync("get", key) is { Length: > 0 } value ? value : null;

    public async Task WatchAsync(string prefix, long fromRevision, Action<string, long> seen, CancellationToken end)
    {
        var watch = new Call(seen);
        await Send(watch, "watch", prefix, $"{fromRevision}").WaitAsync(end);
    }

    public async Task<string?> HoldLeaseAsync(string key) => await CallAsync("lease", key, $"{ISceneClient.LeaseSeconds}");

    public async Task<string?> HoldLockAsync(string name) => await CallAsync("lock", name, $"{ISceneClient.LeaseSeconds}");

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        await _reading;
        await _process.WaitForExitAsync();
        _process.Dispose();
    }

    private static ScriptClient Start(string program, string script, ClientRoute route, (string Name, string Value) variable)
    {
        Needs.ToStart(program);
        string[] arguments =
        [
            Path.Combine(Fixtures.RepositoryRoot, "tests", "Netcd.Conformance", "Scenes", "Clients", script), string.Join(',', route.Endpoints),
            route.Certificates?.CaFile ?? "", route.Password ?? "", $"{ISceneClient.CallSeconds}",
        ];
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment[variable.Name] = variable.Value;
        return new ScriptClient(Process.Start(start)!); // Null only with UseShellExecute.
    }

    private Task<string> CallAsync(params string[] fields) => Send(new Call(Seen: null), fields).WaitAsync(CallLimit);

    private async Task<string> Send(Call call, params string[] fields)
    {
        var number = Interlocked.Increment(ref _made);
        _calls[number] = call;
        lock (_gate)
        {
            _process.StandardInput.WriteLine(string.Join('\t', [fields[0], $"{number}", .. fields[1..]]));
            _process.StandardInput.Flush();
        }

        return await call.Answer.Task;
    }

    private async Task ReadAsync()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            var fields = line.Split('\t');
            var number = int.Parse(fields[1]);
            if (fields[0] == "event")
            {
                _calls.GetValueOrDefault(number)?.Seen?.Invoke(fields[2], long.Parse(fields[3]));
            }
            else if (_calls.TryRemove(number, out var call) && fields[0] == "done")
            {
                call.Answer.TrySetResult(fields[2]);
            }
            else
            {
                call?.Answer.TrySetException(new InvalidOperationException(fields[2]));
            }
        }

        foreach (var call in _calls.Values)
        {
            call.Answer.TrySetException(new InvalidOperationException("the client's process ended"));
        }
    }

    private sealed record Call(Action<string, long>? Seen)
    {
        public TaskCompletionSource<string> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
