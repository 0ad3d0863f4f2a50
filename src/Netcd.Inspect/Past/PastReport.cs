using System.Text;
using System.Text.Json.Nodes;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine.Output;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Output;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Past;

/// <summary><c>du --history</c>: the space that each folder takes up with its old revisions.</summary>
internal sealed class PastReport(ReadOnlyMemory<byte> prefix, int depth, int rowsMax)
{
    /// <summary>The most writers that a row of a table names.</summary>
    public const int WritersShownMax = 3;

    private static readonly string[] Titles =
        ["prefix", "keys", "bytes", "old revisions", "old bytes", "deleted", "writers"];

    private readonly RankedRows _folders = new(rowsMax, static row => row.Bytes + row.OldBytes);

    private IEnumerable<PastRow> Folders => depth == 0 ? [] : _folders.Sorted;

    public async Task PrintAsync(Report report, IStoreReader reader, StoreSummary state, CancellationToken cancellation)
    {
        // Latin-1 keeps the bytes of any key.
        var tally = new PastTally(
            reader,
            KindTable.BuiltIn,
            key => Encoding.Latin1.GetString(
                key.Key.Span[..FolderSizes.FolderLength(key.Key.Span, prefix.Length, depth)]));
        await foreach (var row in tally.CountAsync([KeySpan.Prefix(prefix)], state, cancellation))
        {
            _folders.Add(row);
        }

        if (report.IsText)
        {
            var lines = PlainTable.Format(Titles, Rows()).Split('\n').Select(static line => line.TrimEnd(' '));
            report.Text($"{string.Join('\n', lines)}\n{Summary(state)}");
        }
        else
        {
            report.Record(record => Write(record, state));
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

    private IEnumerable<string[]> Rows()
    {
        foreach (var row in Folders)
        {
            yield return Row(
                row.Name.Length == 0 ? "(top level)" : VisibleText.Of(Encoding.Latin1.GetBytes(row.Name)), row);
        }

        if (_folders.OtherRows > 0)
        {
            yield return Row($"({_folders.OtherRows} smaller)", _folders.Others);
        }

        yield return Row("total", _folders.Total);
    }

    private string Summary(StoreSummary state)
    {
        var text = $"The history has the revisions {Math.Max(1, state.CompactRevision)} to {state.Revision}.\n";
        var rest = state.DatabaseBytes - _folders.Total.Bytes - _folders.Total.OldBytes;
        return !prefix.IsEmpty || rest <= 0
            ? text
            : $"{text}The other {Size(rest)} of the database's {Size(state.DatabaseBytes)} are overhead, "
                + "and free space that defrag gives back.\n";
    }

    private void Write(GoJsonWriter record, StoreSummary state)
    {
        record.Name("revision").Number(state.Revision).Name("compactRevision").Number(state.CompactRevision);
        record.Name("databaseBytes").Number(state.DatabaseBytes);
        WriteSums(record.Name("total").BeginObject(), _folders.Total);
        record.Name("folders").BeginArray();
        foreach (var row in Folders)
        {
            WriteSums(record.BeginObject().Name("prefix").String(Encoding.Latin1.GetBytes(row.Name)), row);
        }

        record.EndArray();
        if (_folders.OtherRows > 0)
        {
            WriteSums(
                record.Name("smallerFolders").BeginObject().Name("folders").Number(_folders.OtherRows),
                _folders.Others);
        }
    }
}
