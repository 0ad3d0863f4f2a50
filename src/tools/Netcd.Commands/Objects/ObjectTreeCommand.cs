using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Cluster.Tour;
using Netcd.Inspect.Cluster.Trees;

namespace Netcd.Commands.Objects;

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
        var parts = registry.Parts();
        var requests = await ResourceArguments.ReadAsync(parts, invocation, withDeleted: false, cancellation);
        var forest = await OwnerForest.ReadAsync(
            parts, space, invocation.Console.WarnOfDamage, objectsMax: int.MaxValue, cancellation);
        var shown = forest.Select(requests);
        if (output.IsTable)
        {
            Print(invocation.Console, shown, hasNamespaces: space.Length == 0, time.GetUtcNow());
        }
        else
        {
            output.Write(new JsonObject { ["items"] = Items(shown, 0) });
        }

        if (forest.Unreadable > 0)
        {
            invocation.Console.WriteErrorLine(
                $"{forest.Unreadable} encrypted or damaged objects are left out: their owners cannot be read.");
        }
    }

    private static JsonArray Items(IEnumerable<OwnedObject> items, int depth) => new(
    [
        .. items.Select(item => new JsonObject
        {
            ["kind"] = item.Kind,
            ["name"] = item.Name,
            ["namespace"] = item.Namespace,
            ["created"] = TourDocument.Time(item.Created),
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
