using System.Diagnostics;
using System.Text.Json;

namespace Netcd.Load.Neighbours;

/// <summary>Starts and commands the process of the <see cref="Bystander"/>.</summary>
internal sealed class BystanderProcess : IDisposable
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(30);

    private Process? _process;

    public void Start(int port, Uri health, bool isProxied, string token) =>
        Ask($"start {port} {health} {isProxied} {token}");

    public BystanderReport Report() => Ask("report");

    public void Stop() => Ask("stop");

    public void Dispose()
    {
        _process?.Kill();
        _process?.Dispose();
        _process = null;
    }

    private static Process Launch()
    {
        var host = Environment.ProcessPath ?? "dotnet";
        string[] assembly = Path.GetFileName(host) == "dotnet" ? [typeof(Bystander).Assembly.Location] : [];
        var start = new ProcessStartInfo(host, [.. assembly, "bystander"])
        {
            UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = true,
        };
        return Process.Start(start) ?? throw new LoadException("cannot start the second client");
    }

    private BystanderReport Ask(string command)
    {
        _process ??= Launch();
        _process.StandardInput.WriteLine(command);
        var answer = _process.StandardOutput.ReadLineAsync();
        if (answer.Wait(AnswerLimit) && answer.Result is { } line
            && JsonSerializer.Deserialize<BystanderReport>(line) is { } report)
        {
            return report;
        }

        Dispose();
        throw new LoadException("the second client does not answer");
    }
}
