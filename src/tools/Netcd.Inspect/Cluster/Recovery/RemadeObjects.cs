namespace Netcd.Inspect.Cluster.Recovery;

/// <summary>Decides which objects of a namespace need not come back, because the cluster makes them again.</summary>
public sealed class RemadeObjects(List<SavedObject> objects)
{
    /// <summary>The flag that brings back such objects too.</summary>
    public const string AllFlag = "all";

    private readonly HashSet<string> _uids = [.. objects.Select(item => item.Uid).Where(uid => uid.Length > 0)];

    private readonly HashSet<string> _selectingServices =
    [
        .. objects.Where(item => item.Resource == ResourceWords.Services && item.Read()["spec"]["selector"].Count > 0)
            .Select(item => item.Place.Name),
    ];

    public Rollouts Rollouts { get; } = new(objects);

    /// <summary>Tells the user about objects that were left out.</summary>
    public static string Describe(List<SavedObject> remade) =>
        $"The cluster makes these again: {ResourceWords.Count(remade)}. --{AllFlag} includes them.";

    /// <summary>Whether objects of a resource are deleted all the time in a healthy cluster.</summary>
    public static bool ComesAndGoes(string resource) => resource is "events" or ResourceWords.Pods or "endpoints"
        or "endpointslices" or "replicasets" or "controllerrevisions" or ResourceWords.Jobs or "leases";

    /// <summary>
    /// Whether the object's controller is of a kind that makes such objects. Any program can name any owner: Flink
    /// gives its services to a deployment, which never makes one.
    /// </summary>
    public static bool HasMaker(SavedObject item) => item.Controller is { } owner && (item.Resource, owner.Kind) switch
    {
        ("replicasets", "Deployment") or (ResourceWords.Jobs, "CronJob") => true,
        (ResourceWords.Pods, "ReplicaSet" or "ReplicationController" or "StatefulSet" or "DaemonSet" or "Job") => true,
        ("controllerrevisions", "StatefulSet" or "DaemonSet") => true,
        ("endpointslices", "Service" or "Endpoints") =>
            item.Read()["metadata"]["labels"]["endpointslice.kubernetes.io/managed-by"].Text
                is "endpointslice-controller.k8s.io" or "endpointslicemirroring-controller.k8s.io",
        (ResourceWords.Claims or "resourceclaims", "Pod") => true,

        // An operator that owns pods runs them in place of a deployment. Copies would run beside its new ones.
        (ResourceWords.Pods or "replicasets" or "replicationcontrollers" or "controllerrevisions", _) =>
            HasOperator(item),
        _ => false,
    };

    /// <summary>Whether the object's controller is a custom resource.</summary>
    public static bool HasOperator(SavedObject item) =>
        item.Controller?.ApiVersion.Split('/') is [var group, _] && group.Contains('.', StringComparison.Ordinal);

    /// <summary>
    /// Whether an object only describes what was running: events, the pods of controllers, and their addresses.
    /// </summary>
    public bool IsRuntimeState(SavedObject item) => item.Stored.Lease != 0 || item.Resource switch
    {
        "events" => true,
        "endpoints" => _selectingServices.Contains(item.Place.Name),
        "endpointslices" => IsMadeByController(item),
        ResourceWords.Pods => (IsMadeByController(item) && !Rollouts.IsIrreplaceable(item))
            || item.Controller is { Kind: "Node" },

        // A pod refuses an ephemeral volume that belongs to another pod.
        ResourceWords.Claims or "resourceclaims" => IsMadeByController(item),
        _ => false,
    };

    /// <summary>Whether the object's controller is among the objects, and makes objects of its kind.</summary>
    public bool IsMadeByController(SavedObject item) =>
        HasMaker(item) && item.Controller is { } owner && _uids.Contains(owner.Uid);
}
