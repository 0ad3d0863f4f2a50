namespace Netcd.Inspect.Cluster.Recovery;

/// <summary>Decides which objects of a namespace need not come back, because the cluster makes them again.</summary>
internal sealed class RemadeObjects(List<SavedObject> objects)
{
    private readonly HashSet<string> _uids = [.. objects.Select(item => item.Uid).Where(uid => uid.Length > 0)];

    private readonly HashSet<string> _selectingServices =
    [
        .. objects.Where(item => item.Resource == ResourceWords.Services && item.Read()["spec"]["selector"].Count > 0)
            .Select(item => item.Place.Name),
    ];

    /// <summary>Whether objects of a resource are deleted all the time in a healthy cluster.</summary>
    public static bool ComesAndGoes(string resource) => resource is "events" or ResourceWords.Pods or "endpoints"
        or "endpointslices" or "replicasets" or "controllerrevisions" or ResourceWords.Jobs or "leases";

    /// <summary>
    /// Whether an object only describes what was running: events, the pods of controllers, and their addresses.
    /// </summary>
    public bool IsRuntimeState(SavedObject item) => item.Stored.Lease != 0 || item.Resource switch
    {
        "events" => true,
        "endpoints" => _selectingServices.Contains(item.Place.Name),
        "endpointslices" => HasController(item),
        ResourceWords.Pods => HasController(item) || item.Controller is { Kind: "Node" },

        // A pod refuses an ephemeral volume that belongs to another pod.
        ResourceWords.Claims or "resourceclaims" => HasController(item) && item.Controller is { Kind: "Pod" },
        _ => false,
    };

    /// <summary>
    /// Whether the object's controller makes an equal one. Claims, secrets and config maps would be made without their
    /// data, or with new passwords.
    /// </summary>
    public bool IsMadeByController(SavedObject item) => HasController(item)
        && item.Resource is not (ResourceWords.Claims or ResourceWords.Secrets or ResourceWords.ConfigMaps)
        && item.Place.Namespace.Length > 0;

    private bool HasController(SavedObject item) => item.Controller is { } owner && _uids.Contains(owner.Uid);
}
