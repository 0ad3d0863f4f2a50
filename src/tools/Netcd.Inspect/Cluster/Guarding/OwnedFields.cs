using Netcd.Inspect.Cluster.Objects;
using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Inspect.Cluster.Guarding;

/// <summary>What the API server and the controllers own in an object, and what the cluster depends on.</summary>
internal static class OwnedFields
{
    private const string Nodes = "nodes";
    private const string ByHand = "node.kubernetes.io/out-of-service:";

    private static readonly string[] Annotations =
    [
        "deployment.kubernetes.io/", "pv.kubernetes.io/", "volume.kubernetes.io/", "volumes.kubernetes.io/",
        "volume.beta.kubernetes.io/storage-provisioner", "csi.volume.kubernetes.io/", ResourceWords.AccountUid,
    ];

    // No record tells who has set a taint, because they are one field.
    private static readonly string[] Taints =
    [
        "node.kubernetes.io/", "node.cloudprovider.kubernetes.io/", "node.cluster.x-k8s.io/", "node.cilium.io/",
        "karpenter.sh/", "ToBeDeletedByClusterAutoscaler:", "DeletionCandidateOfClusterAutoscaler:",
    ];

    private static readonly string[] Controllers =
        ["kube-controller-manager", "cloud-controller-manager", "kube-scheduler", "kubelet"];

    private static readonly (string? Resource, OwnedField Field)[] Table =
    [
        (null, new("status")),
        (null, new("metadata.finalizers") { Item = "finalizer", NameOf = static one => one.Text, MayReturn = true }),
        (null, new("metadata.ownerReferences")
        {
            Item = "owner", NameOf = static one => $"{one["kind"].Text}/{one["name"].Text}", MayReturn = true,
        }),
        (ResourceWords.Namespaces, new("spec.finalizers")
        {
            Item = "finalizer", NameOf = static one => one.Text, MayReturn = true,
        }),
        (ResourceWords.Pods, new("spec.nodeName")),
        (ResourceWords.Pods, new("spec.schedulingGates")),
        (ResourceWords.Pods, new("spec.ephemeralContainers")),
        (ResourceWords.Claims, new("spec.volumeName")),
        (ResourceWords.Claims, new("spec.storageClassName")),
        (ResourceWords.Volumes, new("spec.claimRef") { MayReturn = true }),
        (Nodes, new("spec.providerID")),
        (Nodes, new("spec.podCIDR")),
        (Nodes, new("spec.podCIDRs")),
        (Nodes, new("spec.taints")
        {
            Item = "taint",
            NameOf = static one => $"{one["key"].Text}:{one["effect"].Text}",
            Owns = static name => (StartsWithAny(name, Taints) && !name.StartsWith(ByHand, StringComparison.Ordinal))
                || name.Contains("/agent-not-ready:", StringComparison.Ordinal),
        }),
    ];

    // Users set these, but other objects, the machines or the data on volumes depend on them. "*" is each item.
    private static readonly (string Resource, string Path)[] DependedOn =
    [
        (ResourceWords.Claims, "spec.resources"),
        (ResourceWords.Volumes, "spec.capacity"),
        (ResourceWords.Volumes, "spec.persistentVolumeReclaimPolicy"),
        (ResourceWords.StatefulSets, "spec.persistentVolumeClaimRetentionPolicy"),
        (ResourceWords.Services, "spec.clusterIP"),
        (ResourceWords.Services, "spec.clusterIPs"),
        (ResourceWords.Services, "spec.ports.*.nodePort"),
        (ResourceWords.Services, "spec.healthCheckNodePort"),
        (ResourceWords.Definitions, "spec.versions.*.name"),
        .. new[]
        {
            ResourceWords.Deployments, ResourceWords.StatefulSets, ResourceWords.DaemonSets, ResourceWords.ReplicaSets,
            ResourceWords.Jobs,
        }.Select(static resource => (resource, "spec.selector")),
    ];

    public static IReadOnlyList<OwnedField> Identity { get; } =
        [new("metadata.uid"), new("metadata.creationTimestamp")];

    /// <summary>What the API server records beside the identity and the generation.</summary>
    public static IReadOnlyList<OwnedField> Records { get; } =
        [new("metadata.deletionTimestamp"), new("metadata.deletionGracePeriodSeconds"), new("metadata.managedFields")];

    /// <summary>Returns the fields beside the identity and the records.</summary>
    public static IEnumerable<OwnedField> Of(string resource, ObjectPart present, ObjectPart wanted)
    {
        var (labels, annotations) = (SetByControllers(present, "labels"), SetByControllers(present, "annotations"));
        var known = Table.Where(one => one.Resource is null || one.Resource == resource);

        // Such as the replicas that an autoscaler has chosen. If nobody has ever set them, that leaves no record.
        var chosen = present["metadata"]["managedFields"].Items
            .Where(static one => Controllers.Contains(one["manager"].Text))
            .SelectMany(static one => one["fieldsV1"]["f:spec"].Members)
            .Where(static one => one.Value.Count == 0 && one.Key.StartsWith("f:", StringComparison.Ordinal))
            .Select(static one => one.Key[2..])
            .Concat(HasUnsetReplicas(present) && HasUnsetReplicas(wanted) ? ["replicas"] : [])
            .Select(static name => new OwnedField($"spec.{name}") { IsGuess = true });
        return
        [
            .. known.Select(static one => one.Field).Concat(chosen).DistinctBy(static field => field.Path),
            new("metadata.labels") { Item = "label", Owns = labels.Contains },
            new("metadata.annotations")
            {
                Item = "annotation", Owns = name => annotations.Contains(name) || StartsWithAny(name, Annotations),
            },
        ];
    }

    /// <summary>Says how a change of the fields that users set would harm the cluster.</summary>
    public static IEnumerable<string> Harms(string resource, ObjectPart present, ObjectPart wanted) =>
    [
        .. LosesClaims(present["spec"], wanted["spec"])
            ? ["it would shrink, and Kubernetes would delete volumes"]
            : Array.Empty<string>(),
        .. DependedOn.Where(one => one.Resource == resource
                && !TextsAt(present, one.Path).SequenceEqual(TextsAt(wanted, one.Path)))
            .Select(static one => $"its {one.Path} would change, on which other parts of the cluster depend"),
    ];

    private static bool StartsWithAny(string name, string[] starts) =>
        Array.Exists(starts, start => name.StartsWith(start, StringComparison.Ordinal));

    private static bool HasUnsetReplicas(ObjectPart content) =>
        content["metadata"]["managedFields"].Items.Select(static one => one["fieldsV1"]["f:spec"]).ToList() is var specs
        && specs.Exists(static spec => spec.Exists) && !specs.Exists(static spec => spec["f:replicas"].Exists);

    // A user who changes a label becomes its manager. Network plugins write theirs through the status.
    private static HashSet<string> SetByControllers(ObjectPart content, string map) =>
    [
        .. content["metadata"]["managedFields"].Items
            .Where(static one => one["subresource"].Text == "status" || Controllers.Contains(one["manager"].Text))
            .SelectMany(one => one["fieldsV1"]["f:metadata"][$"f:{map}"].Members)
            .Where(static one => one.Key.StartsWith("f:", StringComparison.Ordinal))
            .Select(static one => one.Key[2..]),
    ];

    // The specifications of a StatefulSet.
    private static bool LosesClaims(ObjectPart present, ObjectPart wanted) =>
        wanted["persistentVolumeClaimRetentionPolicy"]["whenScaled"].Text == "Delete"
        && (wanted["replicas"].Number < present["replicas"].Number
            || wanted["ordinals"]["start"].Number != present["ordinals"]["start"].Number);

    private static IEnumerable<string> TextsAt(ObjectPart content, string path) => path.Split('.')
        .Aggregate(
            (IEnumerable<ObjectPart>)[content],
            static (parts, name) => parts.SelectMany(part => name == "*" ? part.Items : [part[name]]))
        .Select(static part => part.Node?.ToJsonString()).OfType<string>().Order(StringComparer.Ordinal);
}
