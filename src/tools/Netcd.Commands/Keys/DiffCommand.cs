using System.Text;
using Netcd.Base;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Output;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;
using Netcd.Inspect.Values;

namespace Netcd.Commands.Keys;

/// <summary>Shows which keys differ between two revisions, and how.</summary>
public static class DiffCommand
{
    private const string KeysOnly = "keys-only";

    private const string Description = """
        Shows the keys that were added (+), changed (~) or deleted (-) between two revisions, with their changes.
        Without a prefix, it compares all keys.
        Like get, it prints the values of secrets. k8s diff hides them.

        --rev=100..200 compares revision 100 with revision 200. Without the second number, it compares with the latest
        revision, and without the first one, with the oldest revision that has not been compacted.
        """;

    /// <param name="open">Opens the store.</param>
    /// <param name="second">Opens a second store to compare with; null if the program cannot.</param>
    public static Command Create(StoreOpener open, StoreOpener? second = null)
    {
        var command = new Command("diff [options] [prefix]", "Shows the keys that differ between two revisions")
        {
            Description = Description,
            IsAddition = true,
            Complete = static (_, _) => [],
            Run = invocation => RunAsync(invocation, open, second),
        };
        CompareFlags.AddTo(command.Flags, takesSecond: second is not null);
        command.Flags.Bool(KeysOnly, false, "show only the keys");
        return command;
    }

    private static Task RunAsync(Invocation invocation, StoreOpener open, StoreOpener? second)
    {
        var prefix = KeyArgument.Optional(invocation);
        return InspectionRun.RunAsync(invocation, open, async (reader, cancellation) =>
        {
            var report = Report.Create(invocation);
            await using var stores = await CompareFlags.OpenAsync(invocation, reader, second, cancellation);
            var (added, changed, deleted) = (0L, 0L, 0L);
            var pairs = stores.CompareAsync(KeySpan.Prefix(prefix), cancellation);
            await foreach (var pair in invocation.Bool(KeysOnly) ? pairs : stores.WithValuesAsync(pairs, cancellation))
            {
                (added, changed, deleted) = (pair.Before, pair.After) switch
                {
                    (null, _) => (added + 1, changed, deleted),
                    (_, null) => (added, changed, deleted + 1),
                    _ => (added, changed + 1, deleted),
                };
                if (report.IsText)
                {
                    report.Text(Text(pair, invocation.Bool(KeysOnly), stores.IsOneStore));
                }
                else
                {
                    report.Record(record => Write(record, pair, invocation.Bool(KeysOnly)));
                }
            }

            if (report.IsText)
            {
                report.Text($"{stores.Title}: {added} added, {changed} changed, {deleted} deleted\n");
            }
        });
    }

    private static string Text(KeyPair pair, bool keysOnly, bool isOneStore)
    {
        var text = new StringBuilder(pair.Before is null ? "+ " : pair.After is null ? "- " : "~ ");
        text.Append(VisibleText.Of(pair.Key.Span));
        if (isOneStore && pair is { Before: not null, After: not null }
            && pair.Before.CreateRevision != pair.After.CreateRevision)
        {
            text.Append(" (deleted and created again)");
        }

        text.Append('\n');
        if (!keysOnly && pair.After is { } after)
        {
            var before = pair.Before is null ? null : ValueContent.Read(pair.Before.Value);
            foreach (var line in ValueDifference.OfLeases(pair.Before, after)
                .Concat(ValueDifference.Lines(before, ValueContent.Read(after.Value))))
            {
                text.Append("    ").Append(line).Append('\n');
            }
        }

        return text.ToString();
    }

    private static void Write(GoJsonWriter record, KeyPair pair, bool keysOnly)
    {
        record.Name("key").Bytes(pair.Key.Span);
        Write("before", pair.Before);
        Write("after", pair.After);

        void Write(string name, StoredKey? key)
        {
            if (key is not null)
            {
                record.Name(name).BeginObject().Name("createRevision").Number(key.CreateRevision);
                record.Name("modRevision").Number(key.ModRevision).Name("version").Number(key.Version);
                if (key.Lease != 0)
                {
                    record.Name("lease").Number(key.Lease);
                }

                if (!keysOnly)
                {
                    Report.WriteValue(record.Name("value"), key.Value.Span);
                }

                record.EndObject();
            }
        }
    }
}
