using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Daemon.Discovery;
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
        using var stop = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        QuitSignal.LeaveStopping();
        using var console = ProgramConsole.OfProcess();
        var code = await ProxyProgram.RunAsync(
            arguments,
            new ProgramVersion(ServerVersion.Text, ServerVersion.Api),
            console,
            new ProxyParts(
                new Records(),
                () => SystemdNotifier.NotifyReady(Environment.GetEnvironmentVariable("NOTIFY_SOCKET"))),
            stop.Token);
        if (received is not { } signal)
        {
            return code;
        }

        return SignalExit.Reraise(signal);

        void OnSignal(PosixSignalContext context)
        {
            context.Cancel = true;
            received = context.Signal;
            stop.Cancel();
        }
    }

    private sealed class Records : ISrvRecords
    {
        public async Task<IReadOnlyList<SrvRecord>> LookUpAsync(string name, CancellationToken cancellation)
        {
            try
            {
                var found = await new SrvLookup().LookUpAsync(name, cancellation);
                return
                [
                    .. found.Select(static target => new SrvRecord(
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
