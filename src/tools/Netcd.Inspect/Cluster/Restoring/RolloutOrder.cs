using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>Orders a restore so that no controller acts on a part of an unfinished rollout.</summary>
/// <remarks>
/// A controller watches each resource separately, so even one transaction reaches it in any order. If it sees a
/// stateful set before the revision that a partition holds pods at, it records the newest revision as the current one,
/// for good. If it sees a paused deployment with only an idle replica set, it scales that one up.
/// <para>
/// So these objects are written first. The garbage collector would delete them for their missing owner, which is why
/// they lose the reference. The controller sets it again when it adopts them. An object that another controller
/// selects too keeps its reference and its place.
/// </para>
/// </remarks>
internal static class RolloutOrder
{
    /// <param name="steps">The steps in the order of writing, which is changed.</param>
    /// <param name="rollouts">The rollouts among the objects of the steps.</param>
    public static void Apply(List<RestoreStep> steps, Rollouts rollouts)
    {
        var written = steps.FindAll(step => step.IsWritten);
        var adopters = written.Select(step => step.Item).Where(Rollouts.Adopts).ToHashSet();
        var early = written.FindAll(step => step.Item.Owners.Count == 1
            && rollouts.OwnerOf(step.Item) is { } owner && adopters.Contains(owner));
        foreach (var step in early.ToList())
        {
            if (rollouts.RivalFor(step.Item) is { } rival)
            {
                early.Remove(step);
                step.Item.Notes.Add(
                    $"{rival.Place.Name} selects it too, so it follows its controller. Check that its rollout is "
                    + "where it was");
            }
        }

        if (early.Count > 0)
        {
            foreach (var step in early)
            {
                new ObjectPart(step.Item.Edit())["metadata"].Remove("ownerReferences");
                step.Item.Notes.Add("it is part of an unfinished rollout, and its controller adopts it");
                step.Depth = 0;
            }

            // The pause precedes all workloads, so that it separates none of them from the claims that it owns.
            steps.RemoveAll(early.ToHashSet().Contains);
            var first = steps.FindIndex(step => adopters.Contains(step.Item));
            steps[first].FollowsPause = true;
            steps.InsertRange(first, early);
        }

        // Controllers can change nothing until the namespace exists. By then they must have seen what they made before.
        if (written.Exists(step =>
            step.Item.Resource is ResourceWords.ReplicaSets or ResourceWords.Revisions or ResourceWords.Jobs))
        {
            written.Find(step => step.Item.Resource == ResourceWords.Namespaces)?.FollowsPause = true;
        }
    }
}
