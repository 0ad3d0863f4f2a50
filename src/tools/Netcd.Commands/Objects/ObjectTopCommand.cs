using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.Commands.Keys;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Past;

namespace Netcd.Commands.Objects;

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
        var (limit, rank) = ((int)Math.Clamp(invocation.Number(LimitFlag), 0, LimitMax), Rank(invocation));
        var space = KubernetesFlags.ReadNamespace(invocation);
        var showsObjects = invocation.Arguments.Count > 0 || invocation.Bool(ObjectsFlag);
        var output = new RowOutput(
            invocation, showsObjects ? ["namespace", "name", .. Sums] : ["resource", "objects", .. Sums]);
        var parts = await registry.FixedPartsAsync(cancellation);
        var requests = invocation.Arguments.Count == 0
            ? null
            : await ResourceArguments.ReadAsync(parts, invocation, withDeleted: true, cancellation);
        foreach (var row in await new ObjectRanking(space, showsObjects, limit, rank)
            .ReadAsync(parts, requests, cancellation))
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
}
