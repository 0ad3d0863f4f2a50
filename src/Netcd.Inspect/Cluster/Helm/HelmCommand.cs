using System.Text.Json.Nodes;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Inspect.Cluster.Commands;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Output;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Helm;

/// <summary><c>k8s helm</c>: shows what Helm has recorded about its releases.</summary>
internal static class HelmCommand
{
    private const string ShowFlag = "show";
    private const string RevisionFlag = "release-revision";
    private const string NameStart = "sh.helm.release.v1.";

    private const string Description = """
        Lists the revisions of Helm's releases, which Helm keeps compressed in secrets or config maps.

        With the name of a release, --show prints a part of its latest revision, as helm get does: values, manifest,
        notes, or all. These may contain passwords.
        """;

    public static Command Create(StoreOpener open)
    {
        var command = new Command("helm [RELEASE]", "Shows Helm's releases with their values and manifests")
        {
            Description = Description,
            Complete = static (_, _) => [],
            Run = invocation => KubernetesRun.RunAsync(
                invocation, open, (registry, cancellation) => RunAsync(invocation, registry, cancellation)),
        };
        command.Flags.String(ShowFlag, "", "the part of the release to print: values, manifest, notes or all");
        command.Flags.Int64(RevisionFlag, 0, "Helm's number of the revision to show (0: the latest)");
        KubernetesFlags.AddOptionalNamespace(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        RowOutput.AddFormatTo(command);
        return command;
    }

    private static async Task RunAsync(Invocation invocation, ClusterRegistry registry, CancellationToken cancellation)
    {
        var part = invocation.Text(ShowFlag);
        if (invocation.Arguments.Count > 1 || (part.Length > 0 && invocation.Arguments.Count == 0)
            || part is not ("" or "values" or "manifest" or "notes" or "all"))
        {
            throw new ExitException(
                ExitCodes.BadArguments,
                "give at most one release. --show needs it, and takes values, manifest, notes or all");
        }

        var records = await FindAsync(invocation, registry, cancellation);
        if (records.Count == 0 && invocation.Arguments is [var name])
        {
            throw new StoreReadException($"release {GoText.Quote(name)} not found");
        }

        if (part.Length == 0)
        {
            List(invocation, registry, records);
            return;
        }

        if (records[0].Item.Namespace != records[^1].Item.Namespace)
        {
            throw new ExitException(ExitCodes.BadArguments, "several namespaces have this release: choose one with -n");
        }

        var release = Read(registry, records[^1].Item, out var problem) ?? throw new StoreReadException(problem);
        Show(invocation, part, release);
    }

    // The name of a record is that of its release and its revision, so encrypted records are found too.
    private static async Task<List<(string Name, long Revision, RegistryObject Item)>> FindAsync(
        Invocation invocation, ClusterRegistry registry, CancellationToken cancellation)
    {
        List<(string Name, long Revision, RegistryObject Item)> records = [];
        var (space, wanted) = (KubernetesFlags.ReadNamespace(invocation), invocation.Number(RevisionFlag));
        foreach (var word in new[] { "secrets", "configmaps" })
        {
            var resource = (await registry.FindAsync(word, cancellation))[0];
            await foreach (var item in registry.ReadStoredAsync(resource, space, cancellation))
            {
                var end = item.Name.LastIndexOf(".v", StringComparison.Ordinal);
                if (item.Name.StartsWith(NameStart, StringComparison.Ordinal) && end > NameStart.Length
                    && new ObjectPart(item.Name[(end + 2)..]).Number is > 0 and var revision
                    && (wanted == 0 || revision == wanted)
                    && invocation.Arguments.All(name => name == item.Name[NameStart.Length..end]))
                {
                    records.Add((item.Name[NameStart.Length..end], revision, item));
                }
            }
        }

        return
        [
            .. records.OrderBy(one => one.Item.Namespace, StringComparer.Ordinal)
                .ThenBy(one => one.Name, StringComparer.Ordinal).ThenBy(one => one.Revision),
        ];
    }

    private static JsonObject? Read(ClusterRegistry registry, RegistryObject stored, out string problem)
    {
        var item = stored.Decode(registry.Kinds);
        problem = $"cannot read {VisibleText.Of(item.Stored.Key.Span)}: "
            + (item.Content is null ? item.ProblemText : "Helm's record in it is damaged, or larger than 64 MiB");
        return HelmRelease.Read(item.Part);
    }

    private static void List(
        Invocation invocation, ClusterRegistry registry,
        List<(string Name, long Revision, RegistryObject Item)> records)
    {
        var output = new RowOutput(invocation, "namespace", "name", "revision", "updated", "status", "chart");
        string? failure = null;
        foreach (var (name, revision, item) in records)
        {
            var release = new ObjectPart(Read(registry, item, out var problem));
            failure ??= release.Exists ? null : problem;
            var chart = release["chart"]["metadata"];
            output.Add(
                item.Namespace, name, revision, release["info"]["last_deployed"].Text,
                release["info"]["status"].TextOr("<unreadable>"),
                chart.Exists ? $"{chart["name"].Text}-{chart["version"].Text}" : "");
        }

        output.End();
        if (failure is not null)
        {
            throw new StoreReadException(failure);
        }
    }

    private static void Show(Invocation invocation, string part, JsonObject release)
    {
        var console = invocation.Console;
        if (part is "values" or "all")
        {
            var document = part == "all" ? release : release["config"] as JsonObject ?? [];
            if (new DocumentOutput(invocation) is { IsTable: false } output)
            {
                output.Write(document);
            }
            else
            {
                console.WriteYaml(document);
            }

            return;
        }

        var text = (part == "notes" ? new ObjectPart(release)["info"]["notes"] : new ObjectPart(release)[part]).Text;
        console.WriteLine(console.IsOutputTerminal ? string.Join('\n', text.Split('\n').Select(VisibleText.Of)) : text);
    }
}
