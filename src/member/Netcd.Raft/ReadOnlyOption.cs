namespace Netcd.Raft;

/// <summary>How a leader verifies that it still leads before it answers a read index request.</summary>
public enum ReadOnlyOption
{
    /// <summary>With a round of heartbeats to a quorum. Does not depend on clocks.</summary>
    Safe = 0,

    /// <summary>
    /// With its lease. This is wrong if clocks drift by more than the election timeout allows. Needs check quorum.
    /// </summary>
    LeaseBased = 1,
}
