using System.Diagnostics;
using System.Text;
using Netcd.TestKit;

namespace Netcd.Conformance.Infrastructure;

/// <summary>A running member of netcd or Go etcd, in its own process. Disposing kills it.</summary>
internal sealed class EtcdServer : IAsyncDisposable
{
    // The limit for everything that must happen. It is long because of busy machines, and is not used for measurements.
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromMinutes(3);

    private readonly Process _process;
    private readonly StringBuilder _log = new();
    private bool _disposed;
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private EtcdServer(Process process, string clientUrl)
    {
        _process = process;
        ClientUrl = clientUrl;
    }

    public string ClientUrl { get; }

    public int ProcessId => _process.Id;

    /// <summary>The whole log so far.</summary>
    public string Log
    {
        get
        {
            lock (_log)
            {
                return _log.ToString();
            }
        }
    }

    /// <summary>Starts a plaintext member on a data directory and waits until it is ready.</summary>
    public static Task<EtcdServer> StartAsync(
        ServerKind kind, string dataDirectory, params string[] moreArguments) =>
        StartAsync(kind, dataDirectory, FreePorts.Take(), FreePorts.Take(), moreArguments);

    /// <summary>Starts a plaintext member with the given ports, so that a restart can keep them.</summary>
    public static Task<EtcdServer> StartAsync(
        ServerKind kind, string dataDirectory, int clientPort, int peerPort, params string[] moreArguments)
    {
        var client = $"http://127.0.0.1:{clientPort}";
        var peer = $"http://127.0.0.1:{peerPort}";
        return StartWithAsync(kind, client, [.. StartFlags.Of("m1", dataDirectory, client, peer), .. moreArguments]);
    }

    /// <summary>Starts a member with exactly these arguments and waits until it is ready.</summary>
    public static async Task<EtcdServer> StartWithAsync(ServerKind kind, string clientUrl, params string[] arguments)
    {
        var server = Launch(kind, clientUrl, arguments);
        await server.WaitReadyAsync();
        return server;
    }

    /// <summary>
    /// Waits until the member serves clients. If this fails, it kills the member and throws an exception with its log.
    /// </summary>
    public async Task WaitReadyAsync(TimeSpan? limit = null)
    {
        try
        {
            await _ready.Task.WaitAsync(limit ?? ReadyLimit);
        }
        catch (Exception problem)
        {
            if (!_disposed && _process.HasExited)
            {
                // The last lines, which give the reason, may not have arrived yet.
                await WaitForExitAsync();
            }

            var log = Log;
            await DisposeAsync();
            throw new InvalidOperationException($"the member did not become ready: {problem.Message}\n{log}", problem);
        }
    }

    /// <summary>Waits until the log has a line that contains this text.</summary>
    public async Task WaitForLogAsync(string text, TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        while (!Log.Contains(text, StringComparison.Ordinal))
        {
            if (HasExited)
            {
                // The last lines may not have arrived yet.
                await WaitForExitAsync();
                Assert.Contains(text, Log, StringComparison.Ordinal);
                return;
            }

            if (clock.Elapsed > limit)
            {
                throw new TimeoutException($"the member did not log '{text}'\n{Log}");
            }

            await Task.Delay(20);
        }
    }

    /// <summary>Starts a member without waiting; for starts that must fail.</summary>
    public static EtcdServer Launch(ServerKind kind, string clientUrl, params string[] arguments) =>
        LaunchUnder([], kind, clientUrl, arguments);

    /// <summary>Starts a member through a program that replaces itself with it, as <c>ip netns exec</c> does.</summary>
    public static EtcdServer LaunchUnder(
        IReadOnlyList<string> runner, ServerKind kind, string clientUrl, params string[] arguments)
    {
        string[] command = [.. runner, Programs.Server(kind), .. arguments];
        Needs.ToStart(command[0]);
        var start = new ProcessStartInfo(command[0])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            RedirectStandardInput = true,
        };
        foreach (var argument in command[1..])
        {
            start.ArgumentList.Add(argument);
        }

        // The programs must not need any environment variables, just as in a container runtime.
        start.Environment.Clear();
        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        var process = new Process { StartInfo = start, EnableRaisingEvents = true };
        var server = new EtcdServer(process, clientUrl);
        Transient.Register(clientUrl, kind);
        TestLogs.Add($"{kind}-{clientUrl.Split(':')[^1]}", () => $"$ {string.Join(' ', command)}\n{server.Log}");
        process.OutputDataReceived += (_, line) => server.OnLine(line.Data);
        process.ErrorDataReceived += (_, line) => server.OnLine(line.Data);
        process.Exited += (_, _) => server._ready.TrySetException(new InvalidOperationException("the process ended"));
        process.Start();
        process.StandardInput.Close();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return server;
    }

    /// <summary>Sends SIGKILL and waits until the process has exited.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Sends SIGTERM and returns the exit code.</summary>
    public async Task<int> StopAsync()
    {
        await ProcessRunner.RunAsync("kill", ["-TERM", _process.Id.ToString()]);
        return await WaitForExitAsync();
    }

    /// <summary>Waits until the process exits by itself; returns the exit code.</summary>
    public async Task<int> WaitForExitAsync()
    {
        using var limit = new CancellationTokenSource(ReadyLimit);
        try
        {
            await _process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException problem)
        {
            throw new TimeoutException($"the member did not end\n{Log[Math.Max(0, Log.Length - 4000)..]}", problem);
        }

        return _process.ExitCode;
    }

    public bool HasExited => _disposed || _process.HasExited;

    public async ValueTask DisposeAsync()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        if (!_process.HasExited)
        {
            await KillAsync();
        }

        _process.Dispose();
    }

    private void OnLine(string? line)
    {
        if (line is null)
        {
            return;
        }

        lock (_log)
        {
            _log.Append(line).Append('\n');
        }

        // All programs have opened the client listener when they log this line. The second text is that of etcd 3.4.
        if (line.Contains("serving client traffic", StringComparison.Ordinal)
            || line.Contains("serving insecure client requests", StringComparison.Ordinal))
        {
            _ready.TrySetResult();
        }
    }
}
