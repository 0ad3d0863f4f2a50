using System.Text.Json.Nodes;
using Netcd.Inspect.Cluster.Encryption;
using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>
/// Decides how objects of Kubernetes that exist get an earlier content back. As in an update through the API server,
/// they keep their status and get a new generation. What the control plane has bound or allocated is never taken back.
/// </summary>
/// <param name="isSingle">Whether the user named one key.</param>
/// <param name="isAll">Whether to write also objects that are needless or may do harm.</param>
public sealed class EditedObjects(bool isSingle, bool isAll)
{
    private const string Recreated = "it was deleted and created again, so this is another object";

    // Other objects, the machines or the data on volumes depend on these fields. "*" is each item of a list.
    private static readonly (string Resource, string Path)[] Fixed =
    [
        (ResourceWords.Pods, "spec.nodeName"),
        (ResourceWords.Claims, "spec.volumeName"),
        (ResourceWords.Claims, "spec.resources"),
        (ResourceWords.Volumes, "spec.claimRef.uid"),
        (ResourceWords.Volumes, "spec.capacity"),
        (ResourceWords.Volumes, "spec.persistentVolumeReclaimPolicy"),
        (ResourceWords.StatefulSets, "spec.persistentVolumeClaimRetentionPolicy"),
        (ResourceWords.Services, "spec.clusterIP"),
        (ResourceWords.Services, "spec.clusterIPs"),
        (ResourceWords.Services, "spec.ports.*.nodePort"),
        (ResourceWords.Services, "spec.healthCheckNodePort"),
        (ResourceWords.Definitions, "spec.versions.*.name"),
        ("nodes", "spec.podCIDRs"),
    ];

    private readonly RestoreRules _rules =
        new(static _ => false, static _ => 0) { WritesNeedless = isAll, WritesRefused = isAll };

    private readonly List<RestoreStep> _steps = [];

    /// <summary>Returns the step for an object. It is final after <see cref="PrepareAsync"/>.</summary>
    public RestoreStep Add(SavedObject old, SavedObject present)
    {
        var step = new RestoreStep(old, _rules);
        _steps.Add(step);
        if (FindHarm(old, present) is { } harm)
        {
            step.Skip(RestoreOutcome.Refused, harm);
        }

        if (!isSingle && (present.Stored.Lease != 0 || RemadeObjects.HasMaker(present)
            || old.Resource is "leases" or "events" or "endpoints"))
        {
            step.Skip(RestoreOutcome.Needless, "Kubernetes keeps it up to date");
        }

        if (old is { Problem: null, IsKnownKind: true } && present.Problem is null)
        {
            KeepState(step, present.Read());
        }
        else if (old.Problem is { } problem && !old.IsDamaged)
        {
            old.Notes.Add($"its bytes are copied without a check: {problem}");
        }

        return step;
    }

    /// <summary>Makes the bytes to write, and checks that the API server can decrypt them. Returns warnings.</summary>
    public async Task<List<string>> PrepareAsync(
        IStoreReader source, IStoreReader target, KindTable kinds, EncryptionConfig? config,
        CancellationToken cancellation)
    {
        var live = new LiveCluster(new DecryptingReader(target, config), kinds, [], cancellation);
        var forms = new StoredForms(live, config, static (step, reason) => step.Skip(RestoreOutcome.Refused, reason));
        var warnings = await forms.PrepareAsync(
            new DecryptingReader(source, config), _steps.Where(static step => step.IsWritten));
        return live.WasDenied
            ? [.. warnings, "Warning: the user lacks the permission for other keys, so encryption is not checked."]
            : warnings;
    }

    private static string? FindHarm(SavedObject old, SavedObject present)
    {
        if (old.IsDamaged || old.Resource == "ranges")
        {
            return old.Problem ?? "it records which addresses and ports are in use";
        }

        if (old.IsMarked || old.Problem is not null || present.Problem is not null)
        {
            return old.IsMarked ? "it was being deleted at that revision, so Kubernetes would delete it again"
                : old.Stored.CreateRevision != present.Stored.CreateRevision ? Recreated
                : null;
        }

        var (before, after) = (old.Read(), present.Read());
        return present.IsMarked ? "it is being deleted"
            : old.Uid != present.Uid ? Recreated
            : LosesClaims(before["spec"], after["spec"]) ? "it would shrink, and Kubernetes would delete volumes"
            : old.Owners.Any(one => !present.Owners.Any(kept => kept.Uid == one.Uid))
                ? "it has lost an owner since. If that is gone, Kubernetes would delete the object"
            : Array.Find(Fixed, one => one.Resource == old.Resource
                && !TextsAt(before, one.Path).SequenceEqual(TextsAt(after, one.Path))).Path is { } path
                ? $"its {path} would change, on which other parts of the cluster depend. Use kubectl"
            : null;
    }

    // The specifications of a StatefulSet.
    private static bool LosesClaims(ObjectPart old, ObjectPart present) =>
        old["persistentVolumeClaimRetentionPolicy"]["whenScaled"].Text == "Delete"
        && (old["replicas"].Number < present["replicas"].Number
            || old["ordinals"]["start"].Number != present["ordinals"]["start"].Number);

    private static IEnumerable<string> TextsAt(ObjectPart content, string path) => path.Split('.')
        .Aggregate(
            (IEnumerable<ObjectPart>)[content],
            static (parts, name) => parts.SelectMany(part => name == "*" ? part.Items : [part[name]]))
        .Select(static part => part.Node?.ToJsonString()).OfType<string>().Order(StringComparer.Ordinal);

    private static void KeepState(RestoreStep step, ObjectPart present)
    {
        var old = step.Item.Read();
        if (JsonNode.DeepEquals(WithoutState(old), WithoutState(present)))
        {
            step.IsTaken = true;
            step.Skip(RestoreOutcome.Exists, "only its status or its bookkeeping differs");
            return;
        }

        if (present["status"].Node is { } status && !JsonNode.DeepEquals(old["status"].Node, status))
        {
            step.Item.Edit()["status"] = status.DeepClone();
            step.Item.Notes.Add("keeps its present status");
        }

        // Controllers skip an object whose generation they have seen.
        if (present["metadata"]["generation"].Number is > 0 and var generation)
        {
            new ObjectPart(step.Item.Edit())["metadata"].Set("generation", generation + 1);
        }
    }

    private static JsonNode? WithoutState(ObjectPart content)
    {
        var copy = new ObjectPart(content.Node?.DeepClone());
        copy.Remove("status");
        copy["metadata"].Remove("generation", "managedFields");
        return copy.Node;
    }
}
