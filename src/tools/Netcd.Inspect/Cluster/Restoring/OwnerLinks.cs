using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>
/// Keeps the garbage collector from deleting restored objects. It deletes an object as soon as it finds no owner with
/// the recorded ID.
/// </summary>
/// <param name="live">The cluster.</param>
/// <param name="rules">They say which objects are not needed.</param>
/// <param name="rollouts">The rollouts among the restored objects.</param>
internal sealed class OwnerLinks(LiveCluster live, RestoreRules rules, Rollouts rollouts)
{
    private readonly HashSet<RestoreStep> _visited = [];

    /// <summary>The visited steps, each after those of its owners.</summary>
    public List<RestoreStep> Order { get; } = [];

    public async Task VisitAsync(RestoreStep step)
    {
        if (!_visited.Add(step))
        {
            return;
        }

        // A chain of owners may be longer than the stack allows.
        await Task.Yield();
        foreach (var owner in step.Item.Owners)
        {
            if (step.IsWritten && await live.PathOfAsync(step.Item, owner) is { } path)
            {
                await live.IfAllowedAsync(() => LinkAsync(step, owner, path));
            }
        }

        Order.Add(step);
    }

    // If the namespace is missing, an owner that exists is from an interrupted run, and has not made anything.
    private bool IsLeftToOwner(SavedObject item) =>
        rules.IsLeftToOwner(item) && live.Planned(item, $"{ResourceWords.Namespaces}/{item.Place.Namespace}") is null;

    private async Task LinkAsync(RestoreStep step, ObjectOwner owner, string path)
    {
        var item = step.Item;
        if (live.Planned(item, path) is { } earlier)
        {
            await VisitAsync(earlier);
        }

        var planned = live.Planned(item, path);
        var present = planned?.Item ?? await live.FindAsync(item, path);
        var name = VisibleText.Of($"{owner.Kind} {owner.Name}");
        step.Depth = Math.Max(step.Depth, (planned?.Depth + 1) ?? 0);
        if (present is null || (planned is null && present.IsMarked))
        {
            if (owner.IsController && !rules.WritesNeedless && RemadeObjects.ComesAndGoes(item.Resource))
            {
                step.Skip(RestoreOutcome.Needless, $"its owner {name} is gone, so Kubernetes would delete it again");
                return;
            }

            new ObjectPart(item.Edit())["metadata"].RemoveItems("ownerReferences", IsOwner);
            item.Notes.Add($"without the reference to its owner {name}, which is gone");
        }
        else if (planned is null && owner.IsController && !rules.WritesNeedless && IsLeftToOwner(item))
        {
            step.Skip(
                RestoreOutcome.Needless,
                rollouts.IsIrreplaceable(item)
                    ? $"its controller {name} exists, but does not make it again. --{RemadeObjects.AllFlag} restores it"
                    : $"its controller {name} exists, and makes what it needs");
        }
        else if (present.Uid.Length > 0 && present.Uid != owner.Uid)
        {
            new ObjectPart(item.Edit())["metadata"]["ownerReferences"].Items.FirstOrDefault(IsOwner)
                .Set("uid", present.Uid);
            item.Notes.Add($"now owned by the new {name}");
        }

        bool IsOwner(ObjectPart reference) => reference["uid"].Text == owner.Uid;
    }
}
