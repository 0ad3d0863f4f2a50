using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Inspect.Past;

namespace Netcd.Commands.Keys;

/// <summary><c>du --history</c>: the space that each folder takes up with its old revisions.</summary>
internal static class PastReport
{
    /// <summary>The most writers that a row of a table names.</summary>
    public const int WritersShownMax = 3;

    private static readonly string[] Titles =
        ["prefix", "keys", "bytes", "old revisions", "old bytes", "deleted", "writers"];

    public static void Print(Report report, PastSizes sizes)
    {
        if (report.IsText)
        {
            var lines = PlainTable.Format(Titles, Rows(sizes)).Split('\n').Select(static line => line.TrimEnd(' '));
            report.Text($"{string.Join('\n', lines)}\n{Summary(sizes)}");
        }
        else
        {
            report.Record(record => Write(record, sizes));
        }
    }

    private static string Size(long bytes) => HumanBytes.Format((ulong)bytes);

    private static string[] Row(string name, PastRow row) =>
    [
        name, $"{row.Keys}", Size(row.Bytes), $"{row.OldRevisions}", Size(row.OldBytes), $"{row.Deleted}",
        string.Join(", ", row.Writers.Take(WritersShownMax).Select(static one => $"{one.Key} ({one.Value})")),
    ];

    private static void WriteSums(GoJsonWriter record, PastRow row)
    {
        record.Name("keys").Number(row.Keys).Name("bytes").Number(row.Bytes).Name("revisions").Number(row.Writes);
        record.Name("oldRevisions").Number(row.OldRevisions).Name("oldBytes").Number(row.OldBytes);
        var writers = new JsonObject(
            row.Writers.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value)));
        record.Name("deleted").Number(row.Deleted).Name("writers").Raw(writers.ToJsonString()).EndObject();
    }

    private static IEnumerable<string[]> Rows(PastSizes sizes)
    {
        foreach (var row in sizes.Folders)
        {
            yield return Row(
                row.Name.Length == 0 ? "(top level)" : VisibleText.Of(Encoding.Latin1.GetBytes(row.Name)), row);
        }

        if (sizes.OtherFolders > 0)
        {
            yield return Row($"({sizes.OtherFolders} smaller)", sizes.Others);
        }

        yield return Row("total", sizes.Total);
    }

    private static string Summary(PastSizes sizes) =>
        $"The history has the revisions {Math.Max(1, sizes.State.CompactRevision)} to {sizes.State.Revision}.\n"
        + (sizes.OverheadBytes == 0
            ? ""
            : $"The other {Size(sizes.OverheadBytes)} of the database's {Size(sizes.State.DatabaseBytes)} are "
                + "overhead, and free space that defrag gives back.\n");

    private static void Write(GoJsonWriter record, PastSizes sizes)
    {
        var state = sizes.State;
        record.Name("revision").Number(state.Revision).Name("compactRevision").Number(state.CompactRevision);
        record.Name("databaseBytes").Number(state.DatabaseBytes);
        WriteSums(record.Name("total").BeginObject(), sizes.Total);
        record.Name("folders").BeginArray();
        foreach (var row in sizes.Folders)
        {
            WriteSums(record.BeginObject().Name("prefix").String(Encoding.Latin1.GetBytes(row.Name)), row);
        }

        record.EndArray();
        if (sizes.OtherFolders > 0)
        {
            WriteSums(
                record.Name("smallerFolders").BeginObject().Name("folders").Number(sizes.OtherFolders), sizes.Others);
        }
    }
}
