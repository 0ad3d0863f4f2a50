using System.Runtime.InteropServices;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Kubernetes;

/// <summary>Implements <c>tools/kubernetes</c>: runs a control plane until Ctrl-C.</summary>
internal static class KubernetesProgram
{
    public static async Task<int> RunAsync(string[] arguments)
    {
        ServerKind? kind = arguments switch
        {
            [] or ["netcd"] => ServerKind.Netcd,
            ["go"] => ServerKind.Go,
            _ => null,
        };
        if (kind is null)
        {
            await Console.Error.WriteLineAsync("usage: [netcd|go]");
            return 2;
        }

        var stop = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        await using var plane = await ControlPlane.StartAsync(new ControlPlaneOptions(kind.Value));
        var enter = $"nsenter --target={Environment.ProcessId} --net";
        Console.WriteLine($"""
            The control plane is ready. Ctrl-C stops it and deletes its data and logs, which are in {plane.Folder}
            kubectl:  {enter} {Kubectl.Program} --kubeconfig={plane.KubeconfigFile} get all --all-namespaces
            etcdctl:  {enter} {Programs.GoEtcdctl} --endpoints={plane.ClientUrl(1)} {string.Join(' ', plane.EtcdctlFlags)} get /registry --prefix --keys-only
            """);
        await stop.Task;
        return 0;

        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.TrySetResult();
        }
    }
}
