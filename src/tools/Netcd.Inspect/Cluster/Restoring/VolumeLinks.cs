using Netcd.Base;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>
/// Makes restored claims and volumes find each other. The controller binds a released volume again when a claim with
/// the recorded ID is back, so no live volume has to change.
/// </summary>
internal static class VolumeLinks
{
    private const string DataIsGone = "so its data is probably gone";

    public static async Task CheckClaimAsync(LiveCluster live, RestoreStep step)
    {
        var item = step.Item;
        var name = item.Read()["spec"]["volumeName"].Text;
        var path = $"{ResourceWords.Volumes}/{name}";
        if (name.Length == 0 || live.Planned(item, path) is not null)
        {
            return;
        }

        var volume = await live.FindAsync(item, path);
        var content = volume?.Read() ?? default;
        var claim = content["spec"]["claimRef"];
        name = VisibleText.Of(name);
        if (volume is null || volume.IsMarked || (content["status"]["phase"].Text != "Bound" && Destroys(content)))
        {
            item.Notes.Add($"its volume {name} is deleted or being deleted, {DataIsGone}");
        }

        if (!claim.Exists)
        {
            return;
        }

        if (claim["namespace"].Text != item.Place.Namespace || claim["name"].Text != item.Place.Name)
        {
            step.Skip(
                RestoreOutcome.Refused,
                VisibleText.Of($"its volume {name} now belongs to {claim["namespace"].Text}/{claim["name"].Text}"));
        }
        else if (claim["uid"].Text.Length == 0)
        {
            // The volume is reserved by name. The controller completes that only for a claim that is not bound yet.
            new ObjectPart(item.Edit())["metadata"]["annotations"].Remove(ResourceWords.BindCompleted);
        }
        else if (claim["uid"].Text != item.Uid)
        {
            new ObjectPart(item.Edit())["metadata"].Set("uid", claim["uid"].Text);
            item.Notes.Add($"with the ID of the later claim that its volume {name} remembers");
        }
    }

    public static async Task CheckVolumeAsync(LiveCluster live, RestoreStep step)
    {
        var item = step.Item;
        var content = item.Read();
        var reference = content["spec"]["claimRef"];
        if (reference["uid"].Text.Length == 0)
        {
            return;
        }

        var path = ClaimOf(content);
        var planned = live.Planned(item, path);
        var claim = planned?.Item ?? await live.FindAsync(item, path);
        step.Depth = Math.Max(step.Depth, planned?.Depth ?? 0);
        var isBound = claim is { Problem: not null } || claim?.Read()["spec"]["volumeName"].Text == item.Place.Name;
        if (isBound && claim is { Uid.Length: > 0 } && claim.Uid != reference["uid"].Text)
        {
            new ObjectPart(item.Edit())["spec"]["claimRef"].Set("uid", claim.Uid);
        }

        if (Destroys(content) && !isBound)
        {
            step.Skip(RestoreOutcome.Needless, "its claim is gone, so Kubernetes would delete it and its data");
        }
        else if (Destroys(content))
        {
            item.Notes.Add($"it was deleted, and its reclaim policy is not Retain, {DataIsGone}");
        }
    }

    /// <summary>The path of the claim that a volume remembers.</summary>
    public static string ClaimOf(ObjectPart volume) => string.Join(
        '/', ResourceWords.Claims, volume["spec"]["claimRef"]["namespace"].Text,
        volume["spec"]["claimRef"]["name"].Text);

    private static bool Destroys(ObjectPart volume) =>
        volume["spec"]["persistentVolumeReclaimPolicy"].Text is "Delete" or "Recycle";
}
