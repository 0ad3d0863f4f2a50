using Netcd.CommandLine;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Cluster.Tour;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s tour</c>: summarizes a cluster on one screen.</summary>
internal static class TourCommand
{
    public static Command Create(StoreOpener open, TimeProvider time)
    {
        var command = new Command("tour", "Shows a Kubernetes cluster on one screen")
        {
            Description = "Sums up the cluster's objects. Start here if you do not know a store or a backup.",
            Arguments = ArgumentRule.None,
            Run = invocation => KubernetesRun.RunAsync(
                invocation,
                open,
                (registry, files, cancellation) => RunAsync(invocation, registry, files is null, time, cancellation)),
        };
        KubernetesFlags.AddRevision(command.Flags);
        RowOutput.AddFormatTo(command);
        return command;
    }

    private static async Task RunAsync(
        Invocation invocation, ClusterRegistry registry, bool isLive, TimeProvider time, CancellationToken cancellation)
    {
        var output = new DocumentOutput(invocation);
        var summary = await TourSummary.ReadAsync(registry, isLive, time.GetUtcNow(), cancellation);
        var (store, shown) = (registry.Reader.Name, summary.State);
        if (output.IsTable)
        {
            new TourPage(invocation.Console, time.GetUtcNow()).Print(store, registry.Prefix, shown, summary);
        }
        else
        {
            output.Write(TourDocument.Of(store, registry.Prefix, shown, summary));
        }
    }
}
