namespace Netcd.Live.Reverting;

public enum RevertAction
{
    /// <summary>The key gets its earlier value.</summary>
    Revert,

    /// <summary>The key was deleted, and comes back.</summary>
    Restore,

    /// <summary>The key is new, and is deleted.</summary>
    Delete,

    /// <summary>The key differs, but should stay as it is.</summary>
    Keep,

    /// <summary>Writing the key would harm the cluster.</summary>
    Refuse,
}
