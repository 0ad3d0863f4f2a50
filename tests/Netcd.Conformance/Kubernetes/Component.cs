using System.Diagnostics;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Kubernetes;

/// <summary>A running program of a control plane. It writes its log to a file.</summary>
internal sealed class Component : IAsyncDisposable
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(2);

    private readonly Process _process;
    private readonly string _logFile;

    private Component(Process process, string logFile)
    {
        _process = process;
        _logFile = logFile;
    }

    public int ProcessId => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>CPU time since the start.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            _process.Refresh();
            return _process.TotalProcessorTime;
        }
    }

    /// <summary>Peak resident memory.</summary>
    public long PeakMemoryBytes
    {
        get
        {
            _process.Refresh();
            return _process.PeakWorkingSet64;
        }
    }

    /// <param name="host">The host on which the program runs.</param>
    /// <param name="logFile">The file to which the program's output is appended.</param>
    /// <param name="program">The path of the program.</param>
    /// <param name="arguments">The program's flags.</param>
    public static Component Start(
        ControlPlaneHost host, string logFile, string program, IReadOnlyList<string> arguments)
    {
        // In a session of its own the program does not receive Ctrl-C from the terminal. Each command before it replaces
        // itself with the next one, so the process id is the program's.
        string[] command =
        [
            "setsid", .. host.Runner, "sh", "-c", "log=$1; shift; exec \"$@\" >> \"$log\" 2>&1 < /dev/null", "sh", logFile,
            program, .. arguments,
        ];
        var start = new ProcessStartInfo(command[0], command[1..]);
        start.Environment.Clear();
        start.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        if (Path.GetFileName(program).StartsWith("kube-", StringComparison.Ordinal))
        {
            // tools/run-tests sets it, and the benchmarks do not.
            start.Environment["GOGC"] = Environment.GetEnvironmentVariable("GOGC");
        }

        return new Component(Process.Start(start)!, logFile);
    }

    /// <summary>The whole log, including lines from before a restart.</summary>
    public string ReadLog() => File.Exists(_logFile) ? File.ReadAllText(_logFile) : "";

    /// <summary>Sends SIGKILL and waits until the process has exited.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Sends SIGTERM and waits until the process has exited.</summary>
    public async Task StopAsync()
    {
        await ProcessRunner.RunAsync("kill", ["-TERM", $"{_process.Id}"]);
        using var limit = new CancellationTokenSource(StopLimit);
        await _process.WaitForExitAsync(limit.Token);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            await KillAsync();
        }

        _process.Dispose();
    }
}
