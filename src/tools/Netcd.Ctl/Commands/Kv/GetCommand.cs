using Netcd.Base.GoSyntax;
using Netcd.Client;
using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Ctl.Session;
using Netcd.Proto.EtcdServer;

namespace Netcd.Ctl.Commands.Kv;

/// <summary>Source: etcdctl/ctlv3/command/get_command.go.</summary>
internal static class GetCommand
{
    public const string StreamFlag = "stream";

    public static Command Create()
    {
        var command = new Command("get [options] <key> [range_end]", "Gets the key or a range of keys")
        {
            Run = RunAsync,
        };
        AddFlags(command.Flags);
        return command;
    }

    public static void AddFlags(FlagSet flags)
    {
        flags.String("consistency", "l", "Linearizable(l) or Serializable(s)");
        flags.String("order", "", "Order of results; ASCEND or DESCEND (ASCEND by default)");
        flags.String("sort-by", "", "Sort target; CREATE, KEY, MODIFY, VALUE, or VERSION");
        flags.Int64("limit", 0, "Maximum number of results");
        flags.Bool("prefix", false, "Get keys with matching prefix");
        flags.Bool(
            "from-key", false, "Get keys that are greater than or equal to the given key using byte compare");
        flags.Int64("rev", 0, "Specify the kv revision");
        flags.Bool("keys-only", false, "Get only the keys");
        flags.Bool("count-only", false, "Get only the count");
        flags.Bool("print-value-only", false, "Only write values when using the \"simple\" output format");

        // Flags of etcdctl 3.6 and 3.7. They are hidden because the help page must equal that of 3.5.
        flags.Int64("min-create-rev", 0, "Minimum create revision").IsHidden = true;
        flags.Int64("max-create-rev", 0, "Maximum create revision").IsHidden = true;
        flags.Int64("min-mod-rev", 0, "Minimum modification revision").IsHidden = true;
        flags.Int64("max-mod-rev", 0, "Maximum modification revision").IsHidden = true;
        flags.Bool(StreamFlag, false, "Use the RangeStream RPC").IsHidden = true;
    }

    /// <summary>Reads the key and the options from the arguments and flags.</summary>
    public static (EtcdBytes Key, GetOptions Options) Read(Invocation invocation)
    {
        var arguments = invocation.Arguments;
        if (arguments.Count == 0)
        {
            throw Arguments.Bad("get command needs one argument as key and an optional argument as range_end");
        }

        var (prefix, fromKey) = (invocation.Bool("prefix"), invocation.Bool("from-key"));
        if (prefix && fromKey)
        {
            throw Arguments.Bad("`--prefix` and `--from-key` cannot be set at the same time, choose one");
        }

        if (invocation.Bool("keys-only") && invocation.Bool("count-only"))
        {
            throw Arguments.Bad("`--keys-only` and `--count-only` cannot be set at the same time, choose one");
        }

        var consistency = invocation.Text("consistency");
        if (consistency is not ("s" or "l"))
        {
            throw new ExitException(
                ExitCodes.BadFeature, $"unknown consistency flag {GoText.Quote(consistency)}");
        }

        if (arguments.Count > 1 && (prefix || fromKey))
        {
            throw Arguments.Bad(
                "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
        }

        var options = new GetOptions
        {
            IsSerializable = consistency == "s",
            RangeEnd = arguments.Count > 1 ? Arguments.Key(arguments[1]) : default,
            Limit = invocation.Number("limit"),
            Revision = Math.Max(0, invocation.Number("rev")),
            SortOrder = Order(invocation.Text("order")),
            SortTarget = Target(invocation.Text("sort-by")),
            IsPrefix = prefix,
            IsFromKey = fromKey,
            KeysOnly = invocation.Bool("keys-only"),
            CountOnly = invocation.Bool("count-only"),
            MinCreateRevision = Filter(invocation, "min-create-rev"),
            MaxCreateRevision = Filter(invocation, "max-create-rev"),
            MinModRevision = Filter(invocation, "min-mod-rev"),
            MaxModRevision = Filter(invocation, "max-mod-rev"),
        };
        if (invocation.Release.ChecksRevisionFilters)
        {
            CheckFilter("CreateRev", options.MinCreateRevision, options.MaxCreateRevision);
            CheckFilter("ModRev", options.MinModRevision, options.MaxModRevision);
        }

        return (Arguments.Key(arguments[0]), options);
    }

    private static async Task RunAsync(Invocation invocation)
    {
        var (key, options) = Read(invocation);
        await CommandSession.RunAsync(invocation, async session =>
        {
            var client = await session.ConnectTimedAsync();
            var answer = invocation.Bool(StreamFlag)
                ? await StreamedGet.ReadAsync(client, key, options, session.CommandTimeout)
                : await client.Kv.GetAsync(key, options);
            if (options.CountOnly && session.Printer.Name != "fields")
            {
                throw Arguments.Bad("--count-only is only for `--write-out=fields`");
            }

            var valueOnly = invocation.Bool("print-value-only");
            if (valueOnly && !session.Printer.IsSimple)
            {
                throw Arguments.Bad("print-value-only is only for `--write-out=simple`");
            }

            session.Printer.Get(answer, valueOnly);
            session.LeaveOpen();
        });
    }

    private static long Filter(Invocation invocation, string flag) =>
        invocation.Release.ChecksRevisionFilters ? Math.Max(0, invocation.Number(flag)) : invocation.Number(flag);

    private static void CheckFilter(string name, long min, long max)
    {
        if (max > 0 && min > max)
        {
            throw new ExitException(ExitCodes.BadFeature, $"getMin{name}(={min}) > getMax{name}(={max})");
        }
    }

    private static RangeRequest.Types.SortOrder Order(string text) => text.ToUpperInvariant() switch
    {
        "ASCEND" => RangeRequest.Types.SortOrder.Ascend,
        "DESCEND" => RangeRequest.Types.SortOrder.Descend,
        "" => RangeRequest.Types.SortOrder.None,
        _ => throw new ExitException(ExitCodes.BadFeature, $"bad sort order {text}"),
    };

    private static RangeRequest.Types.SortTarget Target(string text) => text.ToUpperInvariant() switch
    {
        "CREATE" => RangeRequest.Types.SortTarget.Create,
        "KEY" or "" => RangeRequest.Types.SortTarget.Key,
        "MODIFY" => RangeRequest.Types.SortTarget.Mod,
        "VALUE" => RangeRequest.Types.SortTarget.Value,
        "VERSION" => RangeRequest.Types.SortTarget.Version,
        _ => throw new ExitException(ExitCodes.BadFeature, $"bad sort target {text}"),
    };
}
