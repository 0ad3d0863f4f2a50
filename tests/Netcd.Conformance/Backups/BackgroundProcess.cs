using System.Diagnostics;
using System.Text;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Backups;

/// <summary>A program that runs beside a test. Disposing kills it.</summary>
internal sealed class BackgroundProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _log = new();

    public BackgroundProcess(string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> environment)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment.Clear();
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Add(line.Data);
        _process.ErrorDataReceived += (_, line) => Add(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public bool HasExited => _process.HasExited;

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

    public async Task SignalAsync(string signal) =>
        Assert.Equal("", (await ProcessRunner.RunAsync("kill", [$"-{signal}", $"{_process.Id}"])).Success);

    public async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync(TestKit.TestTimeout.Token());
        return _process.ExitCode;
    }

    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
    }

    private void Add(string? line)
    {
        lock (_log)
        {
            _log.Append(line).Append('\n');
        }
    }
}
