using System.Diagnostics;
using System.Text;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Concurrency;

/// <summary>A real <c>etcdctl lock</c> or <c>elect</c> that runs until it is stopped. Disposing kills it.</summary>
internal sealed class RecipeProcess : IDisposable
{
    private readonly Process _process;
    private readonly StringBuilder _output = new();

    public RecipeProcess(string endpoint, params string[] arguments)
    {
        var start = new ProcessStartInfo(Programs.GoEtcdctl, [$"--endpoints={endpoint}", .. Etcdctl.Patience, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Add(line.Data);
        _process.ErrorDataReceived += (_, line) => Add(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>The output so far: the key, once the process holds it.</summary>
    public string Output
    {
        get
        {
            lock (_output)
            {
                return _output.ToString();
            }
        }
    }

    /// <summary>Waits until the output contains a text.</summary>
    public async Task WaitForAsync(string text, TimeSpan limit)
    {
        await Eventually.MatchesAsync(() => Output, output => output.Contains(text, StringComparison.Ordinal), limit, expected: text);
    }

    /// <summary>Stops the process like Ctrl-C: it releases what it holds, and exits.</summary>
    public async Task InterruptAsync()
    {
        await ProcessRunner.RunAsync("kill", ["-INT", _process.Id.ToString()]);
        await _process.WaitForExitAsync();
    }

    /// <summary>Kills the process with SIGKILL. It holds its key until the lease expires.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        _process.Dispose();
    }

    private void Add(string? line)
    {
        if (line is not null)
        {
            lock (_output)
            {
                _output.Append(line).Append('\n');
            }
        }
    }
}
