namespace Netcd.Inspect.Cluster.Restoring;

/// <summary>Whether a restore writes an object.</summary>
public enum RestoreOutcome
{
    Written,

    /// <summary>The store has the key, which stays as it is.</summary>
    Exists,

    /// <summary>The cluster does not need the object, or would delete it again.</summary>
    Needless,

    /// <summary>Writing the object would harm the cluster. The command fails after it has written the others.</summary>
    Refused,
}
