using Netcd.CommandLine;
using Netcd.CommandLine.Help;
using Netcd.Proxy.Start;
using Netcd.Proxy.Tcp;

namespace Netcd.Proxy;

/// <summary>The subcommands of <c>etcd</c> that do not run a member.</summary>
public static class ProxyProgram
{
    /// <summary>Runs a command until it ends or is canceled, and returns the exit code.</summary>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> arguments,
        ProgramVersion version,
        ProgramConsole console,
        ProxyParts parts,
        CancellationToken cancellation)
    {
        var root = new Command("etcd", "etcd server");
        root.Add(GatewayCommand.Create(parts), GrpcProxyCommand.Create(parts));
        try
        {
            return await new CommandLineProgram(root, version, console, HelpStyle.CobraWithSummary)
                .RunAsync(arguments, cancellation);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return ExitCodes.Success; // It was still starting.
        }
    }
}
