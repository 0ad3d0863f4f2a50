using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Checking;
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
        var state = await registry.Reader.GetStateAsync(cancellation);
        var parts = await RegistryPrefix.AllAsync(invocation, registry, cancellation);
        var check = new ClusterCheck(parts[0], time.GetUtcNow(), static _ => { });
        var summary = new TourSummary(registry.Prefix, registry.Kinds)
        {
            Check = check,
            Second = parts is [_, var second] ? (second.Prefix, new KindTotals(second.Prefix)) : null,
        };
        foreach (var part in parts)
        {
            await foreach (var key in part.Reader.ReadKeysAsync(
                part.Everything, part.Revision, withValues: true, cancellation))
            {
                await check.AddAsync(part, key, space: "", cancellation);
                if (part == parts[0])
                {
                    summary.Add(key);
                }
                else
                {
                    summary.Second?.Totals.Add(key);
                }
            }
        }

        check.End(isLive && registry.Revision == 0, ClusterCheck.UsualPatience);
        var (store, shown) = (registry.Reader.Name, state with { Revision = parts[0].Revision });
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
