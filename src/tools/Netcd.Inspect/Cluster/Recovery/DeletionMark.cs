using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Reading;

namespace Netcd.Inspect.Cluster.Recovery;

/// <summary>
/// Takes back the start of a deletion. The API server first marks an object with <c>deletionTimestamp</c>. Controllers
/// then clean up, change the status and remove their finalizers. A marked object that comes back is deleted again.
/// </summary>
internal static class DeletionMark
{
    /// <summary>Replaces each marked object with its state before the mark.</summary>
    public static async Task UndoAsync(IStoreReader source, List<SavedObject> objects, CancellationToken cancellation)
    {
        var oldest = (await source.GetStateAsync(cancellation)).CompactRevision;
        List<int> marked = [.. Enumerable.Range(0, objects.Count).Where(index => objects[index].IsMarked)];

        // Each round goes back by one write. A continuous backup builds a database for a revision, which then serves
        // the earlier ones too. So the revisions are read in falling order.
        for (var open = marked; open.Count > 0;)
        {
            var round = open.Select(index => (Index: index, Key: objects[index].Stored))
                .Where(one => one.Key.Version > 1 && one.Key.ModRevision > oldest)
                .OrderByDescending(static one => one.Key.ModRevision).ToList();
            var states = source.FindEachAsync(
                [.. round.Select(static one => new KeyAt(one.Key.Key, one.Key.ModRevision - 1))], cancellation);
            open = [];
            await foreach (var (number, before) in states.Index())
            {
                var index = round[number].Index;
                if (before is not null && objects[index].With(before) is { Problem: null } readable)
                {
                    objects[index] = readable;
                    open.AddRange(readable.IsMarked ? [index] : []);
                }
            }
        }

        foreach (var earlier in marked.Select(index => objects[index]))
        {
            earlier.Notes.Add(earlier.IsMarked
                ? "its state before the deletion began is compacted, so only the mark is removed. Finalizers and "
                    + "status may differ"
                : $"as at revision {earlier.Stored.ModRevision}, before its deletion began");
            if (earlier.IsMarked)
            {
                Remove(earlier);
            }
        }
    }

    private static void Remove(SavedObject item)
    {
        var content = new ObjectPart(item.Edit());
        content["metadata"].Remove("deletionTimestamp", "deletionGracePeriodSeconds");
        content["metadata"].RemoveItems("finalizers", IsAddedByDeletion);
        if (item.Resource == ResourceWords.Namespaces)
        {
            // Without this finalizer, the next deletion would leave the namespace's objects behind.
            content.Set("spec", new JsonObject { ["finalizers"] = new JsonArray("kubernetes") });
            content.Set("status", new JsonObject { ["phase"] = "Active" });
        }
        else if (item.Resource == ResourceWords.Definitions)
        {
            content["status"].RemoveItems("conditions", condition => condition["type"].Text == "Terminating");
        }
    }

    private static bool IsAddedByDeletion(ObjectPart finalizer) =>
        finalizer.Text is "foregroundDeletion" or "orphan" or "customresourcecleanup.apiextensions.k8s.io";
}
