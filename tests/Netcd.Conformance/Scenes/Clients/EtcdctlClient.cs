using System.Diagnostics;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Scenes.Clients;

/// <summary>Real etcdctl, with one process per call, and one each for the watch, the lease and the lock.</summary>
internal sealed class EtcdctlClient(ClientRoute route) : ISceneClient
{
    private static readonly TimeSpan LockLimit = TimeSpan.FromSeconds(30);

    private readonly List<Process> _holders = [];

    private readonly string[] _flags =
    [
        $"--endpoints={string.Join(',', route.Endpoints)}", $"--command-timeout={ISceneClient.CallSeconds}s",
        .. route.Certificates is null ? Array.Empty<string>() : [$"--cacert={route.Certificates.CaFile}"],
        .. route.Password is null ? Array.Empty<string>() : [$"--user=root:{route.Password}"],
    ];

    public Task PutAsync(string key, string value) => RunAsync("put", key, value);

    public async Task<string?> GetAsync(string key) =>
        await RunAsync("get", "--print-value-only", key) is { Length: > 0 } value ? value.TrimEnd('\n') : null;

    public async Task WatchAsync(string prefix, long fromRevision, Action<string, long> seen, CancellationToken end)
    {
        var process = Start("watch", "--prefix", $"--rev={fromRevision}", "-w=fields", prefix);
        var error = process.StandardError.ReadToEndAsync(CancellationToken.None);
        try
        {
            await ReadAsync(process.StandardOutput, seen, end);
            throw new InvalidOperationException(LastLine(await error));
        }
        finally
        {
            await EndAsync(process);
        }
    }

    public async Task<string?> HoldLeaseAsync(string key)
    {
        var lease = (await RunAsync("lease", "grant", $"{ISceneClient.LeaseSeconds}")).Split(' ')[1];
        await RunAsync("put", $"--lease={lease}", key, "held");
        Hold("lease", "keep-alive", lease).BeginOutputReadLine();
        return key;
    }

    public async Task<string?> HoldLockAsync(string name) =>
        await Hold("lock", $"--ttl={ISceneClient.LeaseSeconds}", name).StandardOutput.ReadLineAsync().WaitAsync(LockLimit)
        ?? throw new InvalidOperationException("etcdctl lock has ended");

    public async ValueTask DisposeAsync() => await Task.WhenAll(_holders.Select(EndAsync));

    private static async Task EndAsync(Process process)
    {
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
    }

    // The lines before it are warnings about retries.
    private static string LastLine(string error) => error.TrimEnd('\n').Split('\n')[^1];

    // The output contains "Key" : "a/1", followed by "ModRevision" : 7.
    private static async Task ReadAsync(StreamReader output, Action<string, long> seen, CancellationToken end)
    {
        var key = "";
        while (await output.ReadLineAsync(end) is { } line)
        {
            var field = line.Split(" : ");
            if (field[0] == "\"Key\"")
            {
                key = field[1].Trim('"');
            }
            else if (field[0] == "\"ModRevision\"")
            {
                seen(key, long.Parse(field[1]));
            }
        }
    }

    private Process Start(params string[] arguments) => Process.Start(
        new ProcessStartInfo(Programs.GoEtcdctl, [.. _flags, .. arguments]) { RedirectStandardOutput = true, RedirectStandardError = true })!; // Null only with UseShellExecute.

    private Process Hold(params string[] arguments)
    {
        var process = Start(arguments);
        _holders.Add(process);
        process.BeginErrorReadLine();
        return process;
    }

    private async Task<string> RunAsync(params string[] arguments)
    {
        var result = await ProcessRunner.RunAsync(Programs.GoEtcdctl, [.. _flags, .. arguments]);
        return result.ExitCode == 0 ? result.Output : throw new InvalidOperationException(LastLine(result.Error));
    }
}
