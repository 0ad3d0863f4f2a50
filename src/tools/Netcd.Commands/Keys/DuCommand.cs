using System.Globalization;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Past;

namespace Netcd.Commands.Keys;

/// <summary>Shows which folders of keys take up space.</summary>
public static class DuCommand
{
    private const string Depth = "depth";
    private const string History = "history";

    private const string Description = """
        Shows how much space keys take up, by folder: keys whose names have the same beginning up to a '/'.
        Without a prefix, it shows the whole store.

        BYTES is the size of the keys and their current values, and SHARE is their share of the database.
        The database also contains older revisions and free space.
        REVISIONS is the number of writes since each key was created.

        --history also reads the changes since the last compaction. It counts the values that were replaced or deleted,
        and the deletions. For objects of Kubernetes it names the writers, by the latest entry in managedFields.
        """;

    private static readonly string[] Titles = ["prefix", "keys", "bytes", "revisions", "share", "largest key"];

    public static Command Create(StoreOpener open)
    {
        var command = new Command("du [options] [prefix]", "Shows the space that keys take up, by folder")
        {
            Description = Description,
            IsAddition = true,
            Complete = static (_, _) => [],
            Run = invocation => RunAsync(invocation, open),
        };
        command.Flags.Int(Depth, 1, "levels of folders below the prefix to show; 0 shows only the total");
        command.Flags.Bool(History, false, "count old revisions and deletions too, and name who writes");
        return command;
    }

    private static Task RunAsync(Invocation invocation, StoreOpener open)
    {
        var prefix = KeyArgument.Optional(invocation);
        var depth = invocation.Number(Depth);
        if (depth is < 0 or > int.MaxValue)
        {
            throw new ExitException(ExitCodes.BadArguments, $"--{Depth} must be 0 or more");
        }

        return InspectionRun.RunAsync(invocation, open, async (reader, cancellation) =>
        {
            var report = Report.Create(invocation);
            if (invocation.Bool(History))
            {
                PastReport.Print(report, await PastSizes.ReadAsync(reader, prefix, (int)depth, cancellation));
                return;
            }

            var sizes = await KeySizes.ReadAsync(reader, prefix, (int)depth, cancellation);
            if (report.IsText)
            {
                report.Text(PlainTable.Format(Titles, Rows(sizes, sizes.State.DatabaseBytes)));
            }
            else
            {
                report.Record(record => Write(record, sizes));
            }
        });
    }

    private static IEnumerable<string[]> Rows(KeySizes sizes, long databaseBytes)
    {
        foreach (var folder in sizes.Folders)
        {
            yield return Row(folder.Path.IsEmpty ? "(top level)" : VisibleText.Of(folder.Path.Span), folder);
        }

        if (sizes.OtherFolders > 0)
        {
            yield return Row($"({sizes.OtherFolders} smaller)", sizes.Others);
        }

        yield return Row("total", sizes.Total);

        string[] Row(string name, FolderRow row) =>
        [
            name,
            row.Keys.ToString(),
            HumanBytes.Format((ulong)row.Bytes),
            row.Revisions.ToString(),
            databaseBytes == 0
                ? "unknown"
                : ((double)row.Bytes / databaseBytes).ToString("P1", CultureInfo.InvariantCulture).Replace(" ", ""),
            row.Keys == 0
                ? ""
                : $"{VisibleText.Of(row.LargestKey.Span)} ({HumanBytes.Format((ulong)row.LargestBytes)})",
        ];
    }

    private static void Write(GoJsonWriter record, KeySizes sizes)
    {
        record.Name("revision").Number(sizes.State.Revision).Name("databaseBytes").Number(sizes.State.DatabaseBytes);
        record.Name("total").BeginObject();
        WriteSums(record, sizes.Total);
        record.EndObject().Name("folders").BeginArray();
        foreach (var folder in sizes.Folders)
        {
            record.BeginObject().Name("prefix").String(folder.Path.Span);
            WriteSums(record, folder);
            record.EndObject();
        }

        record.EndArray();
        if (sizes.OtherFolders > 0)
        {
            record.Name("smallerFolders").BeginObject().Name("folders").Number((long)sizes.OtherFolders);
            WriteSums(record, sizes.Others);
            record.EndObject();
        }
    }

    private static void WriteSums(GoJsonWriter record, FolderRow row) =>
        record.Name("keys").Number(row.Keys).Name("bytes").Number(row.Bytes).Name("revisions").Number(row.Revisions)
            .Name("largestKey").String(row.LargestKey.Span).Name("largestBytes").Number(row.LargestBytes);
}
