using Netcd.Inspect.Cluster.Recovery;

namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>The differences between the commands that restore objects.</summary>
/// <param name="IsLeftToOwner">Whether an object is not needed if its controller is running.</param>
/// <param name="RevisionOf">Returns the revision at which <c>k8s export</c> finds an object.</param>
public sealed record RestoreRules(Func<SavedObject, bool> IsLeftToOwner, Func<SavedObject, long> RevisionOf)
{
    /// <summary>Whether objects are written that the cluster does not need.</summary>
    public bool WritesNeedless { get; init; }

    /// <summary>Whether objects are written that may harm the cluster.</summary>
    public bool WritesRefused { get; init; }

    /// <summary>Whether nothing is written if the API server probably cannot decrypt one value.</summary>
    public bool StopsAtEncryption { get; init; }

    /// <summary>The rules for objects that exist.</summary>
    internal static RestoreRules OfUpdate(bool isAll) =>
        new(static _ => false, static _ => 0) { WritesNeedless = isAll, WritesRefused = isAll };
}
