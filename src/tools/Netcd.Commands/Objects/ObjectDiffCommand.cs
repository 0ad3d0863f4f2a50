using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.Commands.Keys;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Changes;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Kubernetes;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s diff</c>: shows the objects that differ between two revisions, with the changed fields.</summary>
internal static class ObjectDiffCommand
{
    private const string NamesFlag = "names-only";

    private const string Description = """
        Shows the objects that were added (+), changed (~) or deleted (-) between two revisions, with the changed
        fields. The values of secrets are hidden.

        --rev=100..200 compares revision 100 with revision 200. Without the second number, it compares with the latest
        revision, and without the first one, with the oldest revision that has not been compacted.
        """;

    public static Command Create(StoreOpener open, StoreOpener? second)
    {
        var command = new Command("diff [KIND [NAME...]]", "Shows the objects that differ between two revisions")
        {
            Description = Description,
            Run = invocation => KubernetesRun.RunAsync(
                invocation, open, (registry, cancellation) => RunAsync(invocation, registry, second, cancellation)),
            Complete = ObjectGetCommand.CompleteKind,
        };
        CompareFlags.AddTo(command.Flags, takesSecond: second is not null);
        command.Flags.Bool(NamesFlag, false, "show only the names of the objects");
        KubernetesFlags.AddOptionalNamespace(command.Flags);
        RowOutput.AddFormatTo(command);
        return command;
    }

    private static async Task RunAsync(
        Invocation invocation, ClusterRegistry registry, StoreOpener? second, CancellationToken cancellation)
    {
        var console = invocation.Console;
        var output = new RowOutput(invocation, "change", "resource", "namespace", "name", "fields");
        await using var stores = await CompareFlags.OpenAsync(invocation, registry.Reader, second, cancellation);
        var comparison = await ObjectComparison.OpenAsync(registry, stores, cancellation);
        var requests = await ResourceArguments.ReadAsync(comparison.Parts, invocation, withDeleted: true, cancellation);
        var (added, changed, deleted) = (0L, 0L, 0L);
        await foreach (var change in comparison.ReadAsync(
            requests, KubernetesFlags.ReadNamespace(invocation), withFields: !invocation.Bool(NamesFlag), cancellation))
        {
            added += change.Mark == '+' ? 1 : 0;
            changed += change.Mark == '~' ? 1 : 0;
            deleted += change.Mark == '-' ? 1 : 0;
            Print(console, output, change);
        }

        if (output.IsTable)
        {
            console.WriteLine($"{stores.Title}: {added} added, {changed} changed, {deleted} deleted");
        }
    }

    private static void Print(ProgramConsole console, RowOutput output, ObjectChange change)
    {
        var (mark, place, lines) = change;
        if (output.IsTable)
        {
            console.WriteLine(string.Join("\n    ", lines.Prepend($"{mark} {VisibleText.Of(Title(place))}")));
            return;
        }

        var word = mark == '+' ? "added" : mark == '-' ? "deleted" : "changed";
        var fields = new JsonArray([.. lines.Select(line => (JsonNode?)line)]);
        output.Add(word, KindTotals.NameOf(place), place.Namespace, place.Name, fields);
    }

    // Returns the arguments with which kubectl gets the object.
    private static string Title(RegistryPlace place)
    {
        var name = $"{KindTotals.NameOf(place)}/{place.Name}";
        return place.Namespace.Length == 0 ? name : $"{name} -n {place.Namespace}";
    }
}
