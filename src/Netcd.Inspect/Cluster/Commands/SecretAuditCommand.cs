using System.Text.Json.Nodes;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Inspect.Cluster.Audit;
using Netcd.Inspect.Cluster.Helm;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Commands;

/// <summary><c>k8s audit-secrets</c>: shows which confidential objects anybody who has the data can read.</summary>
internal static class SecretAuditCommand
{
    private const string ValuesFlag = "show-values";
    private const string PlainText = "plain text";

    private static readonly (string Word, string Name)[] Resources =
        [("secrets", "secrets"), ("configmaps", "config maps")];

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
        var summaries = new List<string>();
        var copies = new OlderCopies(
            registry, space, content => Entries(content, invocation.Bool(ValuesFlag)).Select(entry => $"{entry}"));
        var isEmpty = true;
        foreach (var (word, name) in Resources)
        {
            var (plain, all) = (0L, 0L);
            foreach (var resource in await registry.FindAsync(word, cancellation))
            {
                await foreach (var item in registry.ReadStoredAsync(resource, space, cancellation))
                {
                    var stored = ObjectReader.Read(item.Stored.Value, registry.Kinds);
                    var content = new ObjectPart(ObjectReader.Read(item.Stored.Readable, registry.Kinds)?.Content);
                    var form = stored is null ? "<damaged>"
                        : stored.Encryption is { } label ? EncryptionText.Of(label)
                        : PlainText;
                    output.Add(
                        item.Namespace, resource.NameOf(item.Name), content["type"].Text, form,
                        Entries(content, invocation.Bool(ValuesFlag)));
                    copies.AddCurrent(item.Stored);
                    copies.WithConfigMaps |= word == "configmaps" && stored?.Encryption is not null;
                    all++;
                    isEmpty = false;
                    plain += PlainCopy.IsPlain(item.Stored.Value) ? 1 : 0;
                }
            }

            summaries.Add($"{plain} of {all} {name}");
        }

        if (isEmpty && !await registry.Reader
            .ReadKeysAsync(registry.Everything, registry.Revision, withValues: false, cancellation)
            .AnyAsync(cancellation))
        {
            throw new StoreReadException(
                $"no Kubernetes objects found in {registry.Reader.Name}: there is no key below {registry.Prefix}/");
        }

        await copies.SearchHistoryAsync(cancellation);
        if (files is not null)
        {
            using var progress = new ProgressBar(invocation.Console, TimeProvider.System, TimeSpan.FromSeconds(1));
            await copies.SearchFilesAsync(files, progress, cancellation);
        }

        Print(invocation.Console, output, copies, string.Join(", ", summaries));
    }

    private static void Print(ProgramConsole console, RowOutput output, OlderCopies copies, string summary)
    {
        foreach (var copy in copies.Found)
        {
            output.Add(
                copy.Namespace, $"{(copy.IsSecret ? "secret" : "configmap")}/{copy.Name}", copy.Type,
                $"{PlainText} in {copy.PlaceText}", new JsonArray([.. copy.Entries.Select(entry => (JsonNode?)entry)]));
        }

        output.End();
        var findings = AuditNotes.Findings(copies);
        if (output.IsTable)
        {
            console.WriteLine(string.Join('\n', findings.Prepend($"\nIn plain text: {summary}")));
        }

        console.WriteErrorLine(string.Join('\n', (output.IsTable ? [] : findings).Concat(AuditNotes.Limits(copies))));
    }

    private static JsonArray Entries(ObjectPart content, bool hasValues)
    {
        var entries = new JsonArray();
        var isSecret = content["kind"].Text == "Secret";
        foreach (var (member, isEncoded) in new[] { ("data", isSecret), ("stringData", false), ("binaryData", true) })
        {
            foreach (var (name, value) in content[member].Members)
            {
                var release = hasValues && name == HelmRelease.Entry ? HelmRelease.TextOf(content) : null;
                entries.Add((JsonNode?)(
                    hasValues ? $"{name}={Value(release ?? value.Text, isEncoded && release is null)}" : name));
            }
        }

        return entries;
    }

    private static string Value(string text, bool isEncoded)
    {
        var bytes = new byte[text.Length];
        return isEncoded && Convert.TryFromBase64String(text, bytes, out var length)
            ? VisibleText.Of(bytes.AsSpan(0, length))
            : VisibleText.Of(text);
    }
}
