using Netcd.CommandLine;
using Netcd.Inspect.Output;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Keys;

/// <summary>Shows every change of a key that is still in the store.</summary>
public static class HistoryCommand
{
    private const string Description = """
        Shows every revision of a key that has not been compacted, oldest first, with its change.

        Objects of Kubernetes and other JSON objects are compared by field, texts by line.
        In a continuous backup, it reads one timeline and names the flags that select earlier ones.
        Like get, it prints the values of secrets. k8s diff hides them.
        """;

    public static Command Create(StoreOpener open) => new("history <key>", "Shows the changes of a key")
    {
        Description = Description,
        IsAddition = true,
        Complete = static (_, _) => [],
        Run = invocation => RunAsync(invocation, open),
    };

    private static Task RunAsync(Invocation invocation, StoreOpener open)
    {
        var key = KeyArgument.Required(invocation);
        return InspectionRun.RunAsync(invocation, open, async (reader, cancellation) =>
        {
            var output = new HistoryOutput(Report.Create(invocation));
            var state = await reader.GetStateAsync(cancellation);
            if (state.CompactRevision > 0
                && await reader.FindAsync(key, state.CompactRevision, cancellation) is { } oldest)
            {
                output.Add(new KeyChange(oldest.ModRevision, IsDeletion: false, oldest));
            }

            await foreach (var change in reader.ReadChangesAsync(
                KeySpan.Single(key), state.CompactRevision + 1, state.Revision, cancellation))
            {
                output.Add(change);
            }

            var parts = reader.UnreadParts();
            if (output.IsEmpty)
            {
                throw new StoreReadException(
                    parts.Length > 0
                        ? $"the key did not exist in revisions {Math.Max(state.CompactRevision, 1)} to "
                            + $"{state.Revision}{parts}"
                    : state.CompactRevision == 0 ? "the key never existed"
                    : $"the key has not existed since revision {state.CompactRevision}; "
                        + "older revisions have been compacted");
            }

            if (parts.Length > 0)
            {
                invocation.Console.WriteErrorLine(parts.TrimStart());
            }
        });
    }
}
