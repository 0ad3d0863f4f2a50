using System.Text;
using Netcd.CommandLine;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Registry;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s ls</c>: lists the keys of a resource's objects, or all resources in the registry.</summary>
internal static class PlaceListCommand
{
    public static Command Create(StoreOpener open)
    {
        var command = new Command("ls [KIND [NAME...]]", "Lists the resources in the registry, or a resource's keys")
        {
            Description = "With KIND, it lists the key, size and revision of each object of that kind.",
            Run = invocation => KubernetesRun.RunAsync(
                invocation, open, (registry, cancellation) => invocation.Arguments.Count == 0
                    ? ListResourcesAsync(invocation, registry, cancellation)
                    : ListKeysAsync(invocation, registry, cancellation)),
            Complete = ObjectGetCommand.CompleteKind,
        };
        KubernetesFlags.AddOptionalNamespace(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        RowOutput.AddFormatTo(command);
        return command;
    }

    private static async Task ListResourcesAsync(
        Invocation invocation, ClusterRegistry registry, CancellationToken cancellation)
    {
        var output = new RowOutput(invocation, "resource", "objects", "prefix");
        var space = KubernetesFlags.ReadNamespace(invocation);
        await foreach (var (name, objects, prefix) in ResourceCount.ReadAsync(registry, space, cancellation))
        {
            output.Add(name, objects, prefix);
        }

        output.End();
    }

    private static async Task ListKeysAsync(
        Invocation invocation, ClusterRegistry registry, CancellationToken cancellation)
    {
        var space = KubernetesFlags.ReadNamespace(invocation);
        var output = new RowOutput(invocation, "key", RowOutput.Bytes, "writes", "revision");
        foreach (var request in await ResourceArguments.ReadAsync(
            registry.Parts(), invocation, withDeleted: false, cancellation))
        {
            await foreach (var item in request.Registry.ReadStoredAsync(request.Resource, space, cancellation))
            {
                if (request.Names.Count == 0 || request.Names.Contains(item.Name))
                {
                    var key = item.Stored;
                    output.Add(
                        Encoding.UTF8.GetString(key.Key.Span), (long)key.Value.Length, key.Version, key.ModRevision);
                    if (await request.Registry.FindDamageAsync(key, cancellation) is { } damage)
                    {
                        invocation.Console.WarnOfDamage(key, damage);
                    }
                }
            }
        }

        output.End();
    }
}
