using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Cluster.Trees;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Commands;

/// <summary><c>k8s tree</c>: shows which objects own others, based on their owner references.</summary>
internal static class ObjectTreeCommand
{
    // Owner references can form a cycle.
    private const int DepthMax = 10;

    private const string Description = """
        Shows which objects own others, such as a deployment its replica sets and pods. The API server deletes an object
        after its owners. Owners that no longer exist are marked.
        With KIND or KIND NAME, it shows only these objects and what they own.
        """;

    public static Command Create(StoreOpener open, TimeProvider time)
    {
        var command = new Command("tree [KIND [NAME...]]", "Shows the objects that belong to others")
        {
            Description = Description,
            Run = invocation => KubernetesRun.RunAsync(
                invocation, open, (registry, cancellation) => RunAsync(invocation, registry, time, cancellation)),
            Complete = ObjectGetCommand.CompleteKind,
        };
        KubernetesFlags.AddNamespace(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        RowOutput.AddFormatTo(command);
        return command;
    }

    private static async Task RunAsync(
        Invocation invocation, ClusterRegistry registry, TimeProvider time, CancellationToken cancellation)
    {
        var output = new DocumentOutput(invocation);
        var space = KubernetesFlags.ReadNamespace(invocation);
        var parts = RegistryPrefix.All(invocation, registry);
        var requests = await ResourceRequest.ReadAsync(parts, invocation, withDeleted: false, cancellation);
        var forest = new OwnerForest();
        var unreadable = 0L;
        foreach (var part in parts)
        {
            unreadable += await AddAsync(forest, part, space, invocation.Console, cancellation);
        }

        var roots = forest.Connect();
        var shown = requests.Count == 0 ? roots : Select(forest, roots, requests);
        if (output.IsTable)
        {
            Print(invocation.Console, shown, hasNamespaces: space.Length == 0, time.GetUtcNow());
        }
        else
        {
            output.Write(new JsonObject { ["items"] = Items(shown, 0) });
        }

        if (unreadable > 0)
        {
            invocation.Console.WriteErrorLine(
                $"{unreadable} encrypted or damaged objects are left out: their owners cannot be read.");
        }
    }

    // Returns the number of objects that cannot be read.
    private static async Task<long> AddAsync(
        OwnerForest forest,
        ClusterRegistry registry,
        string space,
        ProgramConsole console,
        CancellationToken cancellation)
    {
        var unreadable = 0L;
        await foreach (var key in registry.Reader.ReadKeysAsync(
            registry.Everything, registry.Revision, withValues: true, cancellation))
        {
            switch (ObjectReader.ReadHeader(key.Readable, registry.Kinds))
            {
                case null or { Encryption: not null }:
                    unreadable++;
                    break;

                // Events have no owner, and are the most numerous objects.
                case { Kind: not "Event" } header
                    when space.Length == 0 || header.Namespace is "" || header.Namespace == space:
                    forest.Add(header);
                    if (await registry.FindDamageAsync(key, cancellation) is { } damage)
                    {
                        console.WarnOfDamage(key, damage);
                    }

                    break;
                default:
                    break;
            }
        }

        return unreadable;
    }

    private static IReadOnlyList<OwnedObject> Select(
        OwnerForest forest, IReadOnlyList<OwnedObject> roots, IReadOnlyList<ResourceRequest> requests)
    {
        var names = requests.SelectMany(request => request.Names.Select(name => (request.Resource.Kind, name)))
            .ToHashSet();
        return names.Count > 0
            ? [.. forest.Find(names)]
            : [.. roots.Where(root => requests.Any(request => root.Kind == request.Resource.Kind))];
    }

    private static JsonArray Items(IEnumerable<OwnedObject> items, int depth) => new(
    [
        .. items.Select(item => new JsonObject
        {
            ["kind"] = item.Kind,
            ["name"] = item.Name,
            ["namespace"] = item.Namespace,
            ["created"] = DocumentOutput.Time(item.Created),
            ["missing"] = item.IsMissing,
            ["owned"] = Items(depth == DepthMax ? [] : item.Owned, depth + 1),
        }),
    ]);

    private static void Print(
        ProgramConsole console, IReadOnlyList<OwnedObject> roots, bool hasNamespaces, DateTimeOffset now)
    {
        if (roots.Count == 0)
        {
            console.WriteErrorLine("No resources found");
            return;
        }

        var table = new StreamedTable(console, hasNamespaces ? ["NAMESPACE", "NAME", "AGE"] : ["NAME", "AGE"]);
        foreach (var root in roots)
        {
            Add(root, "", "", 0);
        }

        table.End();

        void Add(OwnedObject item, string before, string below, int depth)
        {
            var age = item.IsMissing ? "<missing>"
                : item.Created is { } created ? Age.Format(now - created)
                : Age.Unknown;
            string[] cells = [item.Namespace, $"{before}{item.Kind}/{item.Name}", age];
            table.Add(hasNamespaces ? cells : cells[1..]);
            if (depth == DepthMax)
            {
                return;
            }

            for (var index = 0; index < item.Owned.Count; index++)
            {
                var isLast = index == item.Owned.Count - 1;
                var (branch, line) = isLast ? ("└─", "  ") : ("├─", "│ ");
                Add(item.Owned[index], below + branch, below + line, depth + 1);
            }
        }
    }
}
