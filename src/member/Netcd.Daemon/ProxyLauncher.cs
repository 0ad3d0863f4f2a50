using System.Runtime.InteropServices;
using System.Text;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Daemon.Discovery;
using Netcd.Daemon.Logging;
using Netcd.Daemon.Process;
using Netcd.Proxy;
using Netcd.Proxy.Discovery;
using MemberEndpoint = Netcd.Proxy.MemberEndpoint;

namespace Netcd.Daemon;

/// <summary>Runs <c>etcd gateway</c> and <c>etcd grpc-proxy</c> until a signal ends them.</summary>
internal static class ProxyLauncher
{
    public static async Task<int> RunAsync(string[] arguments)
    {
        PosixSignal? received = null;
        var stop = new CancellationTokenSource(); // Not disposed: the handler of a signal may still be running.
        using var signals = StopSignal.Divert(Close);
        QueuedLogStream? log = null;
        using var console = ProgramConsole.OfProcess(error => log = new QueuedLogStream(error, DescribeLoss));
        var code = await ProxyProgram.RunAsync(
            arguments,
            new ProgramVersion(ServerVersion.Text, ServerVersion.Api),
            console,
            new ProxyParts(new Records(), OnReady),
            stop.Token);
        if (received is not { } signal)
        {
            return code;
        }

        return SignalExit.Reraise(signal);

        // Until then, help and errors keep their order with standard output.
        string? OnReady()
        {
            log?.Start();
            return SystemdNotifier.NotifyReady(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"));
        }

        void Close(PosixSignal reason)
        {
            received = reason;
            stop.Cancel();
        }
    }

    private static byte[] DescribeLoss(long lines) => Encoding.UTF8.GetBytes(LogLine.Json(
        TimeProvider.System.GetLocalNow(), "warn", "", "etcdmain/main.go", QueuedLogStream.LossMessage,
        json => json.Name("lines").Number(lines)) + "\n");

    private sealed class Records : ISrvRecords
    {
        public async Task<IReadOnlyList<SrvEndpoint>> LookUpAsync(string name, CancellationToken cancellation)
        {
            try
            {
                var found = await new SrvLookup().LookUpAsync(name, cancellation);
                return
                [
                    .. found.Select(static target => new SrvEndpoint(
                        new MemberEndpoint(target.Host, target.Port), target.Priority, target.Weight)),
                ];
            }
            catch (DiscoveryException problem)
            {
                throw new SrvException(problem.Message, problem);
            }
        }
    }
}
