namespace Netcd.Simulation.Cluster;

/// <summary>How the process of a member ends.</summary>
internal enum Ending
{
    /// <summary>It closes everything in order.</summary>
    Stopped,

    /// <summary>It ends at once. The system closes its connections and keeps what it wrote.</summary>
    Killed,

    /// <summary>The machine goes silent, and loses or tears what was not synced.</summary>
    PowerCut,
}
