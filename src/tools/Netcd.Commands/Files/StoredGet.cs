using Netcd.CommandLine;
using Netcd.Inspect.Reading;
using Netcd.Offline.Continuous;
using Netcd.Offline.Reading;

namespace Netcd.Commands.Files;

/// <summary><c>get</c> on files: the flags, the formats and the output are those of etcdctl.</summary>
public static class StoredGet
{
    private const string FormatFlag = "write-out";
    private const string ValuesOnly = "print-value-only";
    private const string Hex = "hex";

    public static Command Create()
    {
        var command = new Command("get [options] <key> [range_end]", "Gets the key or a range of keys from files")
        {
            Description = "Works like etcdctl get, but on a snapshot, a backup or the files of a stopped member.",
            IsAddition = true,
            Complete = static (_, _) => [],
            Run = RunAsync,
        };
        StoredRange.AddFlags(command.Flags);
        command.Flags.Bool(ValuesOnly, false, "Only write values when using the \"simple\" output format");
        command.Flags.Bool(Hex, false, "Print byte strings as hex encoded strings");
        return command;
    }

    private static async Task RunAsync(Invocation invocation)
    {
        var range = StoredRange.Of(invocation);
        var format = Format(invocation, range.CountOnly);
        IStoreReader? store = null;
        await InspectionRun.RunAsync(
            invocation,
            async opened => store = await StoreFlags.OpenStoreAsync(opened),
            async (_, cancellation) =>
            {
                // The store is not null here, because the opener runs first.
                var files = store as FileReader ?? await ((BackupReader)store!).OpenAsync(range.Revision, cancellation);
                FileReader.Reading(() => Print(invocation, format, range, files, cancellation));
            });
    }

    private static string Format(Invocation invocation, bool countOnly)
    {
        var format = invocation.Text(FormatFlag);
        if (format is not ("simple" or "fields" or "json" or "protobuf" or "yaml"))
        {
            throw new ExitException(
                ExitCodes.BadFeature,
                format == "table" ? "table not supported as output format" : "unsupported output format");
        }

        if (countOnly && format != "fields")
        {
            throw new ExitException(ExitCodes.BadArguments, "--count-only is only for `--write-out=fields`");
        }

        return invocation.Bool(ValuesOnly) && format != "simple"
            ? throw new ExitException(ExitCodes.BadArguments, "print-value-only is only for `--write-out=simple`")
            : format;
    }

    private static void Print(
        Invocation invocation, string format, StoredRange range, FileReader files, CancellationToken cancellation)
    {
        var selection = range.Select(files);
        try
        {
            var printer = new StoredRangePrinter(invocation.Console, invocation.Bool(Hex), cancellation);
            switch (format)
            {
                case "fields":
                    printer.Fields(selection);
                    break;
                case "json":
                    printer.Json(selection);
                    break;
                case "protobuf":
                    printer.Protobuf(selection);
                    break;
                case "yaml":
                    printer.Yaml(selection);
                    break;
                default:
                    printer.Simple(selection, invocation.Bool(ValuesOnly));
                    break;
            }
        }
        finally
        {
            selection.Release();
        }
    }
}
