using Netcd.CommandLine;
using Netcd.Commands.Output;
using Netcd.Inspect.Keys;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Keys;

/// <summary>Shows every change of a key that is still in the store.</summary>
public static class HistoryCommand
{
    private const string Description = """
        Shows every revision of a key that has not been compacted, oldest first, with its change.

        Objects of Kubernetes and other JSON objects are compared by field, texts by line.
        In a continuous backup, it reads one timeline and names the flags that select earlier ones.
        Like get, it prints the values of secrets. k8s diff hides them.
        A member logs only the changes that were asked of it, so give --access-log the logs of all members.
        """;

    public static Command Create(StoreOpener open) => AccessLogFlag.AddTo(
        new("history <key>", "Shows the changes of a key")
        {
            Description = Description,
            IsAddition = true,
            Complete = static (_, _) => [],
            Run = invocation => RunAsync(invocation, open),
        });

    private static Task RunAsync(Invocation invocation, StoreOpener open)
    {
        var key = KeyArgument.Required(invocation);
        return InspectionRun.RunAsync(invocation, open, async (reader, cancellation) =>
        {
            var report = Report.Create(invocation);
            var authors = await AccessLogFlag.ReadAsync(invocation, reader, key, cancellation);
            var output = new HistoryOutput(report, authors);
            await foreach (var change in HistoryQuery.ReadAsync(reader, key, cancellation))
            {
                output.Add(change);
            }

            if (reader.UnreadParts() is { Length: > 0 } parts)
            {
                invocation.Console.WriteErrorLine(parts.TrimStart());
            }
        });
    }
}
