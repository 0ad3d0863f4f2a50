using Netcd.CommandLine;
using Netcd.CommandLine.Output;
using Netcd.Inspect.Cluster.Commands;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Output;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Export;

/// <summary><c>k8s export</c>: prints a namespace as manifests for <c>kubectl apply</c>.</summary>
internal static class ExportCommand
{
    private const string SkipFlag = "skip-unreadable";

    private const string Description = """
        Prints a namespace, its objects, and the definitions and volumes that they need, for
        kubectl apply --server-side --force-conflicts -f -. A client-side apply refuses objects above 256 KiB.
        If the namespace was deleted, it prints the state just before that. The output contains secrets.

        Fields that the cluster sets are left out, and so are objects that its controllers make again.
        Unfinished jobs, and the replica sets and old pods of unfinished rollouts, are printed.
        Definitions and volumes are those of the source's newest state. Applying replaces the cluster's.
        If an object is encrypted or damaged, nothing is printed.
        """;

    public static Command Create(StoreOpener open)
    {
        var command = new Command("export -n NAMESPACE", "Prints a namespace as manifests for kubectl apply")
        {
            Description = Description,
            Arguments = ArgumentRule.None,
            Run = invocation => RunAsync(invocation, open),
        };
        NamespaceContent.AddFlag(command.Flags);
        KubernetesFlags.AddRevision(command.Flags);
        ObjectFormats.AddTo(command.Flags, "yaml or json");
        command.Flags.Bool(SkipFlag, false, "print the other objects if some are encrypted or damaged");
        command.Flags.Bool(SharedObjects.SkipDefinitionsFlag, false, "leave out the definitions of custom resources");
        command.Flags.Bool(
            RemadeObjects.AllFlag, false, "also print events, ended pods, and objects that controllers make");
        return command;
    }

    private static Task RunAsync(Invocation invocation, StoreOpener open)
    {
        var (space, kinds) = (NamespaceContent.ReadFlag(invocation), KindsFlag.Read(invocation));
        return InspectionRun.RunAsync(invocation, open, async (reader, cancellation) =>
        {
            await using var source = new DecryptingReader(reader, EncryptionFlag.Read(invocation));
            var registry = await KubernetesRun.OpenAsync(invocation, source, kinds, cancellation);
            await ExportAsync(invocation, registry, space, cancellation);
        });
    }

    private static async Task ExportAsync(
        Invocation invocation, ClusterRegistry registry, string space, CancellationToken cancellation)
    {
        var console = invocation.Console;
        var isYaml = ObjectFormats.Read(invocation, ObjectFormat.Yaml, ObjectFormat.Json) == ObjectFormat.Yaml;
        var moment = new NamespaceMoment(registry, space, console.WriteErrorLine);
        var all = await NamespaceContent.ReadAsync(registry, space, moment, cancellation);
        var isAll = invocation.Bool(RemadeObjects.AllFlag);

        // A controller that cannot be exported makes nothing again.
        var relations = new RemadeObjects(all.FindAll(item => NamespaceExport.ProblemOf(item) is null));
        var remade = isAll ? [] : all.FindAll(new NamespaceExport(all, registry.Kinds, relations).IsRemade);
        var objects = all.Except(remade).ToList();
        RemoveUnreadable(invocation, objects);

        // A pod that has ended would run again, and cannot be suspended.
        var ended = objects.FindAll(item => !isAll && item.Resource == ResourceWords.Pods
            && item.Read()["status"]["phase"].Text is "Succeeded" or "Failed");
        objects = [.. objects.Except(ended)];
        await DeletionMark.UndoAsync(registry.Reader, objects, cancellation);
        var shared = new SharedObjects(registry.Reader.Newest, objects, console.WriteErrorLine);
        await shared.UpdateAsync(cancellation);

        // Definitions that are left out still decide the versions of their objects.
        var export = new NamespaceExport([.. objects], registry.Kinds, relations);
        objects.RemoveAll(item =>
            item.Resource == ResourceWords.Definitions && invocation.Bool(SharedObjects.SkipDefinitionsFlag));
        foreach (var item in objects.OrderBy(export.RankOf))
        {
            cancellation.ThrowIfCancellationRequested();
            foreach (var (comment, content) in export.DocumentsOf(item))
            {
                console.Write(isYaml ? $"---\n{comment}" : "");
                new DocumentOutput(invocation).Write(content);
            }

            item.Notes.ForEach(note => console.WriteErrorLine($"{item.Title}: {VisibleText.Of(note)}"));
        }

        ended.ForEach(item => console.WriteErrorLine($"{item.Title} is left out: it had ended, and would run again"));
        shared.Warn(objects);
        WarnOfOperators(console, remade);
        if (export.TooLarge.Count > 0)
        {
            console.WriteErrorLine(
                "Warning: these objects are too large for a client-side apply, which copies them into an annotation of "
                + $"at most 256 KiB: {string.Join(", ", export.TooLarge.Select(item => item.Title))}. Use "
                + $"\"{ApplyLimits.ServerSide} -f -\".");
        }

        if (objects.Exists(item => item.Read()["metadata"]["annotations"][Manifest.LastApplied].Exists))
        {
            console.WriteErrorLine(
                "If you apply the export without --server-side, run \"kubectl apply set-last-applied "
                + "--create-annotation -f FILE\" on your own manifests before you apply them again. Otherwise kubectl "
                + "removes each field that only the export has.");
        }

        console.WriteErrorLine(
            (objects.Count == 1 ? "Exported 1 object." : $"Exported {objects.Count} objects.")
            + (remade.Count == 0 ? "" : $" {RemadeObjects.Describe(remade)}"));
    }

    // Nothing says whether an operator makes its pods again. One that runs a task once may not.
    private static void WarnOfOperators(ProgramConsole console, List<SavedObject> remade)
    {
        var owners = remade
            .Where(item => RemadeObjects.HasOperator(item) && RemadeObjects.HasMaker(item)
                && item.Read()["status"]["phase"].Text is not ("Succeeded" or "Failed"))
            .Select(item => $"{item.Controller?.Kind} {item.Controller?.Name}").Distinct(StringComparer.Ordinal);
        if (VisibleText.Of(string.Join(", ", owners)) is { Length: > 0 } names)
        {
            console.WriteErrorLine(
                $"Warning: the pods of these objects are left out. Check that their operators start them: {names}.");
        }
    }

    // The reader of a pipe does not see the exit code. So nothing is printed unless all can be.
    private static void RemoveUnreadable(Invocation invocation, List<SavedObject> objects)
    {
        var isSkipped = invocation.Bool(SkipFlag);
        foreach (var item in objects.Where(item => NamespaceExport.ProblemOf(item) is not null))
        {
            invocation.Console.WriteErrorLine(
                $"{item.Title} {(isSkipped ? "is left out" : "cannot be read")}: {NamespaceExport.ProblemOf(item)}");
        }

        if (objects.RemoveAll(item => NamespaceExport.ProblemOf(item) is not null) is > 0 and var count && !isSkipped)
        {
            throw new StoreReadException(
                $"nothing was exported, because {count} of the objects cannot be read. --{SkipFlag} exports "
                + "the others");
        }
    }
}
