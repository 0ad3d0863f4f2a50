using System.Diagnostics;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Programs;

/// <summary>Runs other projects' programs against a server of the test.</summary>
internal static class ClientProgram
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(3);

    /// <summary>Returns the exit code, and standard output and error in one text.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program)
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        Array.ForEach(arguments, start.ArgumentList.Add);
        start.Environment["ETCDCTL_API"] = "3";
        if (!arguments.Any(argument => argument.Contains("-timeout", StringComparison.Ordinal)))
        {
            // The defaults are 2 and 5 seconds. On a busy machine, a handshake may take longer.
            start.Environment["ETCDCTL_DIAL_TIMEOUT"] = "60s";
            start.Environment["ETCDCTL_COMMAND_TIMEOUT"] = "90s";
        }

        using var process = Start(start);
        using var limit = new CancellationTokenSource(TimeLimit);
        try
        {
            var output = process.StandardOutput.ReadToEndAsync(limit.Token);
            var error = process.StandardError.ReadToEndAsync(limit.Token);
            await process.WaitForExitAsync(limit.Token);
            return (process.ExitCode, await output + await error);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }
    }

    /// <summary>The path of real etcdctl, as installed by <c>tools/get-peers</c> or given by NETCD_PEERS.</summary>
    public static string Etcdctl()
    {
        var peers = Environment.GetEnvironmentVariable("NETCD_PEERS")
            ?? Path.Combine(Fixtures.RepositoryRoot, ".peers");
        var newest = Directory.Exists(peers)
            ? Directory.GetDirectories(peers, "3.5.*").MaxBy(path => Version.Parse(Path.GetFileName(path)))
            : null;
        return Needs.Download(Path.Combine(newest ?? peers, "etcdctl"), "tools/get-peers");
    }

    private static Process Start(ProcessStartInfo start)
    {
        Needs.ToStart(start.FileName);
        return Process.Start(start) ?? throw new InvalidOperationException($"{start.FileName} did not start");
    }
}
