using System.Text;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Commands;

/// <summary><c>k8s ls</c>: lists the keys of a resource's objects, or all resources in the registry.</summary>
internal static class PlaceListCommand
{
    public static Command Create(StoreOpener open)
    {
        var command = new Command("ls [KIND [NAME...]]", "Lists the resources in the registry, or a resource's keys")
        {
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
        foreach (var part in await RegistryPrefix.AllAsync(invocation, registry, cancellation))
        {
            await AddResourcesAsync(output, part, space, cancellation);
        }

        output.End();
    }

    private static async Task AddResourcesAsync(
        RowOutput output, ClusterRegistry registry, string space, CancellationToken cancellation)
    {
        // Keys are read in order, so the objects of a resource follow each other.
        var (place, name, count) = ("", "", 0L);
        await foreach (var key in registry.Reader.ReadKeysAsync(
            registry.Everything, registry.Revision, withValues: false, cancellation))
        {
            if (PlaceOf(Encoding.UTF8.GetString(key.Key.Span), registry.Prefix, space) is not var (nextName, nextPlace))
            {
                continue;
            }

            if (nextPlace != place && count > 0)
            {
                output.Add(name, count, place);
                count = 0;
            }

            (place, name) = (nextPlace, nextName);
            count++;
        }

        if (count > 0)
        {
            output.Add(name, count, place);
        }
    }

    // Returns the resource's name, and the key up to the namespace or the object's name. If a namespace is wanted, it
    // returns the key up to the name, or null for keys outside of the namespace.
    private static (string Name, string Place)? PlaceOf(string key, string prefix, string space)
    {
        var isObject = RegistryKey.TryParse(key, prefix, out var place);
        if (space.Length > 0)
        {
            return place.Namespace == space ? (KindTotals.NameOf(place), key[..^place.Name.Length]) : null;
        }

        if (!isObject)
        {
            var end = key.IndexOf('/', prefix.Length + 1);
            return ("", end < 0 ? key : key[..(end + 1)]);
        }

        var path = place.Namespace.Length > 0 ? $"{place.Namespace}/{place.Name}" : place.Name;
        return (KindTotals.NameOf(place), key[..^path.Length]);
    }

    private static async Task ListKeysAsync(
        Invocation invocation, ClusterRegistry registry, CancellationToken cancellation)
    {
        var space = KubernetesFlags.ReadNamespace(invocation);
        var output = new RowOutput(invocation, "key", RowOutput.Bytes, "writes", "revision");
        foreach (var request in await ResourceRequest.ReadAsync(
            RegistryPrefix.All(invocation, registry), invocation, withDeleted: false, cancellation))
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
