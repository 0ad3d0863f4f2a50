using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Cluster.Tour;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Commands;

/// <summary><c>k8s tour</c>: summarizes a cluster on one screen.</summary>
internal static class TourCommand
{
    public static Command Create(StoreOpener open, TimeProvider time)
    {
        var command = new Command("tour", "Shows a Kubernetes cluster on one screen")
        {
            Arguments = ArgumentRule.None,
            Run = invocation => KubernetesRun.RunAsync(
                invocation, open, (registry, cancellation) => RunAsync(invocation, registry, time, cancellation)),
        };
        KubernetesFlags.AddRevision(command.Flags);
        RowOutput.AddFormatTo(command);
        return command;
    }

    private static async Task RunAsync(
        Invocation invocation, ClusterRegistry registry, TimeProvider time, CancellationToken cancellation)
    {
        var output = new DocumentOutput(invocation);
        var state = await registry.Reader.GetStateAsync(cancellation);
        var revision = registry.Revision > 0 ? registry.Revision : state.Revision;
        var summary = new TourSummary(registry.Prefix, registry.Kinds);
        await foreach (var key in registry.Reader.ReadKeysAsync(
            registry.Everything, revision, withValues: true, cancellation))
        {
            summary.Add(key);
        }

        var (store, shown) = (registry.Reader.Name, state with { Revision = revision });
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
