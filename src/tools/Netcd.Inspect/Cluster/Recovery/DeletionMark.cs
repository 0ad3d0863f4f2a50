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

        // A continuous backup builds a database for a revision, which then serves the earlier ones too. So the
        // revisions are read in falling order.
        var marked = new PriorityQueue<int, long>(objects.Index().Where(one => one.Item.IsMarked)
            .Select(one => (one.Index, -one.Item.Stored.ModRevision)));
        while (marked.TryDequeue(out var index, out _))
        {
            var earlier = objects[index];
            if (earlier is { IsMarked: true, Stored: { Version: > 1 } key } && key.ModRevision > oldest
                && await source.FindAsync(key.Key, key.ModRevision - 1, cancellation) is { } before
                && earlier.With(before) is { Problem: null } readable)
            {
                objects[index] = readable;
                marked.Enqueue(index, -before.ModRevision);
                continue;
            }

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
