using Netcd.CommandLine;
using Netcd.CommandLine.Flags;
using Netcd.Inspect.Reading;
using Netcd.Offline.Reading;
using Netcd.Store.Ranges;

namespace Netcd.Commands.Files;

/// <summary>
/// The range that <c>get</c> prints. The arguments, flags and errors are those of etcdctl. Source:
/// etcdctl/ctlv3/command/get_command.go.
/// </summary>
internal sealed record StoredRange
{
    internal required KeySpan Span { get; init; }

    internal required long Revision { get; init; }

    internal required long Limit { get; init; }

    internal required RangeSortOrder SortOrder { get; init; }

    internal required RangeSortTarget SortTarget { get; init; }

    internal required bool CountOnly { get; init; }

    internal required bool KeysOnly { get; init; }

    internal required long MinModRevision { get; init; }

    internal required long MaxModRevision { get; init; }

    internal required long MinCreateRevision { get; init; }

    internal required long MaxCreateRevision { get; init; }

    internal static void AddFlags(FlagSet flags)
    {
        flags.String("order", "", "Order of results; ASCEND or DESCEND (ASCEND by default)");
        flags.String("sort-by", "", "Sort target; CREATE, KEY, MODIFY, VALUE, or VERSION");
        flags.Int64("limit", 0, "Maximum number of results");
        flags.Bool("prefix", false, "Get keys with matching prefix");
        flags.Bool(
            "from-key", false, "Get keys that are greater than or equal to the given key using byte compare");
        flags.Int64("rev", 0, "Specify the kv revision");
        flags.Bool("keys-only", false, "Get only the keys");
        flags.Bool("count-only", false, "Get only the count");
        flags.Int64("min-create-rev", 0, "Minimum create revision");
        flags.Int64("max-create-rev", 0, "Maximum create revision");
        flags.Int64("min-mod-rev", 0, "Minimum modification revision");
        flags.Int64("max-mod-rev", 0, "Maximum modification revision");
    }

    internal static StoredRange Of(Invocation invocation)
    {
        var (keysOnly, countOnly) = (invocation.Bool("keys-only"), invocation.Bool("count-only"));
        if (keysOnly && countOnly)
        {
            throw Bad("`--keys-only` and `--count-only` cannot be set at the same time, choose one");
        }

        return new StoredRange
        {
            Span = SpanOf(invocation),
            Revision = Math.Max(0, invocation.Number("rev")),
            Limit = invocation.Number("limit"),
            SortOrder = Order(invocation.Text("order")),
            SortTarget = Target(invocation.Text("sort-by")),
            CountOnly = countOnly,
            KeysOnly = keysOnly,
            MinModRevision = invocation.Number("min-mod-rev"),
            MaxModRevision = invocation.Number("max-mod-rev"),
            MinCreateRevision = invocation.Number("min-create-rev"),
            MaxCreateRevision = invocation.Number("max-create-rev"),
        };
    }

    /// <summary>Selects the range; the caller releases the selection.</summary>
    /// <exception cref="StoreReadException">The revision is compacted, or not written yet.</exception>
    internal RangeSelection Select(FileReader files)
    {
        var query = new RangeQuery
        {
            Key = Span.Start.Span,
            RangeEnd = Span.End.Span,
            Revision = Revision,
            Limit = Limit,
            SortOrder = SortOrder,
            SortTarget = SortTarget,
            CountOnly = CountOnly,
            KeysOnly = KeysOnly,
            MinModRevision = MinModRevision,
            MaxModRevision = MaxModRevision,
            MinCreateRevision = MinCreateRevision,
            MaxCreateRevision = MaxCreateRevision,
        };
        files.Require(files.Select(query, out var selection), Revision);
        return selection!; // There is one if the status is Ok.
    }

    private static KeySpan SpanOf(Invocation invocation)
    {
        var arguments = invocation.Arguments;
        if (arguments.Count is 0 or > 2)
        {
            throw Bad("get command needs one argument as key and an optional argument as range_end");
        }

        var (prefix, fromKey) = (invocation.Bool("prefix"), invocation.Bool("from-key"));
        if (prefix && fromKey)
        {
            throw Bad("`--prefix` and `--from-key` cannot be set at the same time, choose one");
        }

        if (arguments.Count == 2 && (prefix || fromKey))
        {
            throw Bad("too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
        }

        var key = ArgumentBytes.Bytes(arguments[0]);
        if (prefix)
        {
            return KeySpan.Prefix(key);
        }

        if (fromKey)
        {
            // An empty argument selects all keys, because no key is empty.
            return new KeySpan(key, new byte[1]);
        }

        return key.Length == 0
            ? throw Bad("the key is empty: use --prefix or --from-key to get all keys")
            : new KeySpan(key, arguments.Count == 2 ? ArgumentBytes.Bytes(arguments[1]) : default);
    }

    private static RangeSortOrder Order(string text) => text.ToUpperInvariant() switch
    {
        "ASCEND" => RangeSortOrder.Ascend,
        "DESCEND" => RangeSortOrder.Descend,
        "" => RangeSortOrder.None,
        _ => throw new ExitException(ExitCodes.BadFeature, $"bad sort order {text}"),
    };

    private static RangeSortTarget Target(string text) => text.ToUpperInvariant() switch
    {
        "CREATE" => RangeSortTarget.Create,
        "KEY" or "" => RangeSortTarget.Key,
        "MODIFY" => RangeSortTarget.Mod,
        "VALUE" => RangeSortTarget.Value,
        "VERSION" => RangeSortTarget.Version,
        _ => throw new ExitException(ExitCodes.BadFeature, $"bad sort target {text}"),
    };

    private static ExitException Bad(string message) => new(ExitCodes.BadArguments, message);
}
