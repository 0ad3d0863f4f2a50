using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Audit;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s audit-secrets</c>: shows which confidential objects anybody who has the data can read.</summary>
internal static class SecretAuditCommand
{
    private const string ValuesFlag = "show-values";

    private const string Description = """
        Lists secrets, including tokens, and config maps, and shows how the API server stored each: in plain text, or
        encrypted with a provider and key. Anybody who has the database or a backup can read plain text.
        Their entries are listed by name. The values are shown only with --show-values.

        It also finds earlier values in plain text: in older revisions, and with etcdutl in unused pages, in a member's
        log, and in all files of a continuous backup. Config maps count there only if some are encrypted.
        """;

    public static Command Create(StoreOpener open)
    {
        var command = new Command("audit-secrets", "Shows which secrets are stored in plain text")
        {
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = invocation => KubernetesRun.RunAsync(
                invocation, open, (registry, files, cancellation) =>
                    RunAsync(invocation, registry, files, cancellation)),
        };
        command.Flags.Bool(ValuesFlag, false, "print the values too");
        KubernetesFlags.AddOptionalNamespace(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        RowOutput.AddFormatTo(command);
        return command;
    }

    private static async Task RunAsync(
        Invocation invocation, ClusterRegistry registry, IRawStore? files, CancellationToken cancellation)
    {
        var space = KubernetesFlags.ReadNamespace(invocation);
        var output = new RowOutput(invocation, "namespace", "name", "type", "stored", "entries");
        var audit = new SecretAudit(registry, space, invocation.Bool(ValuesFlag));
        await foreach (var one in audit.ReadAsync(cancellation))
        {
            output.Add(one.Namespace, one.Name, one.Type, one.Form, Cell(one.Entries));
        }

        await audit.Copies.SearchHistoryAsync(cancellation);
        if (files is not null)
        {
            using var progress = new ProgressBar(invocation.Console, TimeProvider.System, TimeSpan.FromSeconds(1));
            await audit.Copies.SearchFilesAsync(files, progress, cancellation);
        }

        var summaries = audit.Totals.Select(static total => $"{total.Plain} of {total.All} {total.Name}");
        Print(invocation.Console, output, audit.Copies, string.Join(", ", summaries));
    }

    private static JsonArray Cell(IEnumerable<string> entries) => new([.. entries.Select(entry => (JsonNode?)entry)]);

    private static void Print(ProgramConsole console, RowOutput output, OlderCopies copies, string summary)
    {
        foreach (var copy in copies.Found)
        {
            output.Add(
                copy.Namespace, $"{(copy.IsSecret ? "secret" : "configmap")}/{copy.Name}", copy.Type,
                $"{AuditedObject.PlainText} in {copy.PlaceText}", Cell(copy.Entries));
        }

        output.End();
        var findings = AuditNotes.Findings(copies);
        if (output.IsTable)
        {
            console.WriteLine(string.Join('\n', findings.Prepend($"\nIn plain text: {summary}")));
        }

        console.WriteErrorLine(string.Join('\n', (output.IsTable ? [] : findings).Concat(AuditNotes.Limits(copies))));
    }
}
