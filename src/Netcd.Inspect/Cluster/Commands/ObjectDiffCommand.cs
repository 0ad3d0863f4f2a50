using System.Text;
using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Output;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Commands;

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
        ComparedStores.AddFlags(command, takesSecond: second is not null);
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
        await using var stores = await ComparedStores.OpenAsync(invocation, registry.Reader, second, cancellation);
        var space = KubernetesFlags.ReadNamespace(invocation);
        var before = RegistryPrefix.All(invocation, registry.At(stores.Range.First));
        var after = RegistryPrefix.All(invocation, await SecondAsync(invocation, registry, stores, cancellation));
        var requests = await ResourceRequest.ReadAsync(
            [.. after, .. before], invocation, withDeleted: true, cancellation);
        var (added, changed, deleted) = (0L, 0L, 0L);
        foreach (var (prefixes, folder, names) in Select(before, after, requests, space))
        {
            await foreach (var pair in stores.ComparePrefixesAsync(
                Encoding.UTF8.GetBytes($"{prefixes.Before}/{folder}"),
                Encoding.UTF8.GetBytes($"{prefixes.After}/{folder}"),
                cancellation))
            {
                var key = Encoding.UTF8.GetString((pair.After?.Key ?? pair.Key).Span);
                if (!RegistryKey.TryParse(key, pair.After is null ? prefixes.Before : prefixes.After, out var place)
                    || (space.Length > 0 && place.Namespace != space)
                    || (names.Count > 0 && !names.Contains(place.Name)))
                {
                    continue;
                }

                var mark = pair.Before is null ? '+' : pair.After is null ? '-' : '~';
                added += mark == '+' ? 1 : 0;
                changed += mark == '~' ? 1 : 0;
                deleted += mark == '-' ? 1 : 0;
                var lines = mark == '~' && !invocation.Bool(NamesFlag)
                    ? Compare(await stores.WithValuesAsync(pair, cancellation), place, registry)
                    : [];
                Print(console, output, mark, place, lines);
            }
        }

        if (output.IsTable)
        {
            console.WriteLine($"{stores.Title}: {added} added, {changed} changed, {deleted} deleted");
        }
    }

    // Another store may have another prefix.
    private static async Task<ClusterRegistry> SecondAsync(
        Invocation invocation, ClusterRegistry first, ComparedStores stores, CancellationToken cancellation)
    {
        if (stores.IsOneStore)
        {
            return first.At(stores.Range.Last);
        }

        var prefix = invocation.Changed(KubernetesFlags.Prefix)
            ? null
            : await RegistryPrefix.SearchAsync(stores.Second, stores.Range.Last, cancellation);
        return new ClusterRegistry(stores.Second, prefix ?? first.Prefix, first.Kinds, stores.Range.Last);
    }

    // Returns the folder of each resource once, with the names that were requested for it.
    private static IEnumerable<((string Before, string After) Prefixes, string Folder, HashSet<string> Names)> Select(
        IReadOnlyList<ClusterRegistry> before,
        IReadOnlyList<ClusterRegistry> after,
        IReadOnlyList<ResourceRequest> requests,
        string space)
    {
        var main = (before[0].Prefix, after[0].Prefix);
        var extra = (RegistryPrefix.SecondOfOpenShift, RegistryPrefix.SecondOfOpenShift);
        if (requests.Count == 0)
        {
            return before.Count + after.Count > 2 ? [(main, "", []), (extra, "", [])] : [(main, "", [])];
        }

        return requests
            .GroupBy(request => (
                Prefixes: request.Registry == before[0] || request.Registry == after[0] ? main : extra,
                Folder: request.Resource.FolderOf(space)))
            .Select(group => (
                group.Key.Prefixes,
                group.Key.Folder,
                group.SelectMany(request => request.Names).ToHashSet(StringComparer.Ordinal)));
    }

    private static void Print(
        ProgramConsole console, RowOutput output, char mark, RegistryPlace place, List<string> lines)
    {
        if (output.IsTable)
        {
            console.WriteLine(string.Join("\n    ", lines.Prepend($"{mark} {VisibleText.Of(Title(place))}")));
            return;
        }

        var change = mark == '+' ? "added" : mark == '-' ? "deleted" : "changed";
        var fields = new JsonArray([.. lines.Select(line => (JsonNode?)line)]);
        output.Add(change, KindTotals.NameOf(place), place.Namespace, place.Name, fields);
    }

    // Returns the arguments with which kubectl gets the object.
    private static string Title(RegistryPlace place)
    {
        var name = $"{KindTotals.NameOf(place)}/{place.Name}";
        return place.Namespace.Length == 0 ? name : $"{name} -n {place.Namespace}";
    }

    private static List<string> Compare(KeyPair pair, RegistryPlace place, ClusterRegistry registry)
    {
        var (before, after) = (Read(pair.Before), Read(pair.After));
        if (before is null || after is null || !SecretMask.TryApply(place, before, after))
        {
            return ["(encrypted or damaged: the fields cannot be compared)"];
        }

        var lines = FieldDifference.Lines(before, after);
        return lines.Count > 0 ? lines : ["(the same fields)"];

        JsonObject? Read(StoredKey? key) =>
            key is null ? null : ObjectReader.Read(registry.Decrypt(key).Readable, registry.Kinds)?.Content;
    }
}
