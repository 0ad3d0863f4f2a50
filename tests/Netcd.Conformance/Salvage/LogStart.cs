namespace Netcd.Conformance.Salvage;

/// <summary>How far back a member's log reaches.</summary>
public enum LogStart
{
    /// <summary>To the empty store.</summary>
    Whole,

    /// <summary>Its first segment is purged, so that half of the keys are only in the database.</summary>
    Purged,

    /// <summary>To a restore. It has entry 1, and half of the keys are only in the database.</summary>
    Restored,
}
