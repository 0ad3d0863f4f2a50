using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Netcd.Base;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Cluster.Registry;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Export;

/// <summary>Reads a namespace as manifests for <c>kubectl apply</c>.</summary>
/// <param name="space">The namespace.</param>
/// <param name="note">Receives what the user should know, line by line.</param>
public sealed class ExportQuery(string space, Action<string> note)
{
    public const string SkipFlag = "skip-unreadable";

    /// <summary>Whether to include events, ended pods, and objects that controllers make.</summary>
    public bool WithRemade { get; init; }

    public bool SkipsUnreadable { get; init; }

    public bool SkipsDefinitions { get; init; }

    /// <summary>Returns the manifests in the order in which to apply them, each with a comment for YAML.</summary>
    public async IAsyncEnumerable<(string Comment, JsonObject Content)> ReadAsync(
        ClusterRegistry registry, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var moment = new NamespaceMoment(registry, space, note);
        var all = await NamespaceContent.ReadAsync(registry, space, moment, cancellation);

        // A controller that cannot be exported makes nothing again.
        var relations = new RemadeObjects(all.FindAll(item => NamespaceExport.ProblemOf(item) is null));
        var remade = WithRemade ? [] : all.FindAll(new NamespaceExport(all, registry.Kinds, relations).IsRemade);
        var objects = all.Except(remade).ToList();
        RemoveUnreadable(objects);

        // A pod that has ended would run again, and cannot be suspended.
        var ended = objects.FindAll(item => !WithRemade && item.Resource == ResourceWords.Pods
            && item.Read()["status"]["phase"].Text is "Succeeded" or "Failed");
        objects = [.. objects.Except(ended)];
        await DeletionMark.UndoAsync(registry.Reader, objects, cancellation);
        var shared = new SharedObjects(registry.Reader.Newest, objects, note);
        await shared.UpdateAsync(cancellation);

        // Definitions that are left out still decide the versions of their objects.
        var export = new NamespaceExport([.. objects], registry.Kinds, relations);
        objects.RemoveAll(item => item.Resource == ResourceWords.Definitions && SkipsDefinitions);
        foreach (var item in objects.OrderBy(export.RankOf))
        {
            cancellation.ThrowIfCancellationRequested();
            foreach (var document in export.DocumentsOf(item))
            {
                yield return document;
            }

            item.Notes.ForEach(text => note($"{item.Title}: {VisibleText.Of(text)}"));
        }

        ended.ForEach(item => note($"{item.Title} is left out: it had ended, and would run again"));
        shared.Warn(objects);
        WarnOfOperators(remade);
        if (export.TooLarge.Count > 0)
        {
            note(
                "Warning: these objects are too large for a client-side apply, which copies them into an annotation of "
                + $"at most 256 KiB: {string.Join(", ", export.TooLarge.Select(item => item.Title))}. Use "
                + $"\"{ApplyLimits.ServerSide} -f -\".");
        }

        if (objects.Exists(item => item.Read()["metadata"]["annotations"][Manifest.LastApplied].Exists))
        {
            note(
                "If you apply the export without --server-side, run \"kubectl apply set-last-applied "
                + "--create-annotation -f FILE\" on your own manifests before you apply them again. Otherwise kubectl "
                + "removes each field that only the export has.");
        }

        note(
            (objects.Count == 1 ? "Exported 1 object." : $"Exported {objects.Count} objects.")
            + (remade.Count == 0 ? "" : $" {RemadeObjects.Describe(remade)}"));
    }

    // Nothing says whether an operator makes its pods again. One that runs a task once may not.
    private void WarnOfOperators(List<SavedObject> remade)
    {
        var owners = remade
            .Where(item => RemadeObjects.HasOperator(item) && RemadeObjects.HasMaker(item)
                && item.Read()["status"]["phase"].Text is not ("Succeeded" or "Failed"))
            .Select(item => $"{item.Controller?.Kind} {item.Controller?.Name}").Distinct(StringComparer.Ordinal);
        if (VisibleText.Of(string.Join(", ", owners)) is { Length: > 0 } names)
        {
            note(
                $"Warning: the pods of these objects are left out. Check that their operators start them: {names}.");
        }
    }

    // The reader of a pipe does not see the exit code. So nothing is returned unless all can be.
    private void RemoveUnreadable(List<SavedObject> objects)
    {
        foreach (var item in objects.Where(item => NamespaceExport.ProblemOf(item) is not null))
        {
            var outcome = SkipsUnreadable ? "is left out" : "cannot be read";
            note($"{item.Title} {outcome}: {NamespaceExport.ProblemOf(item)}");
        }

        if (objects.RemoveAll(item => NamespaceExport.ProblemOf(item) is not null) is > 0 and var count
            && !SkipsUnreadable)
        {
            throw new StoreReadException(
                $"nothing was exported, because {count} of the objects cannot be read. --{SkipFlag} exports "
                + "the others");
        }
    }
}
