namespace Netcd.State.Directory.Damage;

/// <summary>Why a member in quarantine does not fetch a database.</summary>
public enum RepairObstacle
{
    None,

    /// <summary>--auto-repair is off.</summary>
    Off,

    /// <summary>The damage has returned within a day after a repair.</summary>
    Returned,

    /// <summary>The log does not keep up with a leader: there is none, or the log has lost entries.</summary>
    Log,

    /// <summary>No peer can send a database that is confirmed, or that another agrees with.</summary>
    Peers,

    /// <summary>The disk has no room for another database, or fails.</summary>
    Disk,
}
