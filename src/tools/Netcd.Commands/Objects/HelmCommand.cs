using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.CommandLine;
using Netcd.Commands.Objects.Output;
using Netcd.Inspect.Cluster.Helm;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;

namespace Netcd.Commands.Objects;

/// <summary><c>k8s helm</c>: shows what Helm has recorded about its releases.</summary>
internal static class HelmCommand
{
    private const string ShowFlag = "show";
    private const string RevisionFlag = "release-revision";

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

        var records = await HelmRecord.FindAsync(
            registry, KubernetesFlags.ReadNamespace(invocation), invocation.Arguments is [var one] ? one : null,
            invocation.Number(RevisionFlag), cancellation);
        if (records.Count == 0 && invocation.Arguments is [var name])
        {
            throw new StoreReadException($"release {GoText.Quote(name)} not found");
        }

        if (part.Length == 0)
        {
            List(invocation, records);
            return;
        }

        if (records[0].Item.Namespace != records[^1].Item.Namespace)
        {
            throw new ExitException(ExitCodes.BadArguments, "several namespaces have this release: choose one with -n");
        }

        var release = records[^1].Read(out var problem) ?? throw new StoreReadException(problem);
        Show(invocation, part, release);
    }

    private static void List(Invocation invocation, List<HelmRecord> records)
    {
        var output = new RowOutput(invocation, "namespace", "name", "revision", "updated", "status", "chart");
        string? failure = null;
        foreach (var record in records)
        {
            var release = new ObjectPart(record.Read(out var problem));
            failure ??= release.Exists ? null : problem;
            var chart = release["chart"]["metadata"];
            output.Add(
                record.Item.Namespace, record.Name, record.Revision, release["info"]["last_deployed"].Text,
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
