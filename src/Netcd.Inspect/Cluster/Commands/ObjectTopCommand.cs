using System.Text;
using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.Inspect.Cluster.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Past;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Commands;

/// <summary><c>k8s top</c>: shows which kinds and objects take the most bytes or are written most often.</summary>
internal static class ObjectTopCommand
{
    private const string ObjectsFlag = "objects";
    private const string SortFlag = "sort-by";
    private const string LimitFlag = "limit";
    private const string Orders = "total, bytes, writes or revisions";

    private const int LimitMax = 100_000;

    private const string Description = """
        Shows the resources that take the most space; with KIND or --objects, the objects, also deleted ones.

        BYTES is the size of the current objects, and WRITES counts their writes since they were created.
        OLD-REVISIONS and OLD-BYTES are the values that were replaced or deleted. They take space until etcd compacts
        them. DELETED counts the deletions and WRITERS the writes since then, by the entries in managedFields.
        """;

    private static readonly string[] Sums =
        [RowOutput.Bytes, "writes", "oldRevisions", "oldBytes", "deleted", "writers"];

    public static Command Create(StoreOpener open)
    {
        var command = new Command("top [KIND]", "Ranks kinds and objects by their bytes or writes")
        {
            Description = Description,
            Run = invocation => KubernetesRun.RunAsync(
                invocation, open, (registry, cancellation) => RunAsync(invocation, registry, cancellation)),
            Complete = ObjectGetCommand.CompleteKind,
        };
        command.Flags.Bool(ObjectsFlag, false, "rank single objects of all kinds");
        command.Flags.String(SortFlag, "total", $"what to rank by: {Orders}");
        command.Flags.Int(LimitFlag, 20, "the number of rows");
        KubernetesFlags.AddOptionalNamespace(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        RowOutput.AddFormatTo(command);
        return command;
    }

    private static async Task RunAsync(
        Invocation invocation, ClusterRegistry registry, CancellationToken cancellation)
    {
        var ranked = new RankedRows((int)Math.Clamp(invocation.Number(LimitFlag), 0, LimitMax), Rank(invocation));
        var space = KubernetesFlags.ReadNamespace(invocation);
        var showsObjects = invocation.Arguments.Count > 0 || invocation.Bool(ObjectsFlag);
        var output = new RowOutput(
            invocation, showsObjects ? ["namespace", "name", .. Sums] : ["resource", "objects", .. Sums]);
        var parts = await RegistryPrefix.AllAsync(invocation, registry, cancellation);
        List<KeySpan> spans = invocation.Arguments.Count == 0
            ? [.. parts.Select(static part => part.Everything)]
            : [.. (await ResourceRequest.ReadAsync(parts, invocation, withDeleted: true, cancellation))
                .DistinctBy(static request => (request.Registry.Prefix, request.Resource.Place))
                .Select(request => request.Registry.SpanOf(request.Resource, space))];
        var state = await registry.Reader.GetStateAsync(cancellation) with { Revision = parts[0].Revision };
        var tally = new PastTally(registry.Reader, registry.Kinds, key => GroupOf(key, parts, space, showsObjects));
        await foreach (var row in tally.CountAsync(spans, state, cancellation))
        {
            ranked.Add(row);
        }

        foreach (var row in ranked.Sorted)
        {
            var names = row.Name.Split('/', 2);
            var writers = row.Writers.Take(output.IsTable ? PastReport.WritersShownMax : int.MaxValue);
            output.Add(
                showsObjects ? names[0] : row.Name,
                showsObjects ? names[1] : (JsonNode)row.Keys,
                row.Bytes,
                row.Writes,
                row.OldRevisions,
                row.OldBytes,
                row.Deleted,
                new JsonObject(writers.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value))));
        }

        output.End();
    }

    private static Func<PastRow, long> Rank(Invocation invocation) => invocation.Text(SortFlag) switch
    {
        "total" => static row => row.Bytes + row.OldBytes,
        RowOutput.Bytes => static row => row.Bytes,
        "writes" => static row => row.Writes,
        "revisions" => static row => row.OldRevisions,
        var other => throw new ExitException(ExitCodes.BadArguments, $"cannot sort by '{other}': use {Orders}"),
    };

    // Returns the resource, or NAMESPACE/RESOURCE/NAME. Keys that are not those of objects are counted by folder.
    private static string? GroupOf(StoredKey key, IReadOnlyList<ClusterRegistry> parts, string space, bool byObject)
    {
        var text = Encoding.UTF8.GetString(key.Key.Span);
        var prefix = parts.Last(part => part.Everything.Contains(key.Key.Span)).Prefix;
        if (!RegistryKey.TryParse(text, prefix, out var place))
        {
            return byObject || space.Length > 0 ? null : text[(prefix.Length + 1)..].Split('/')[0];
        }

        return space.Length > 0 && place.Namespace != space ? null
            : byObject ? $"{place.Namespace}/{KindTotals.NameOf(place)}/{place.Name}"
            : KindTotals.NameOf(place);
    }
}
