namespace Netcd.Simulation.Running;

/// <summary>
/// What a seed concentrates on. A theme makes operations, faults and limits likely that are rarely drawn together
/// otherwise. Each is drawn by itself, so a seed may have several or none.
/// </summary>
internal enum Theme
{
    /// <summary>Leaders keep little of their log, so followers that were away need snapshots.</summary>
    CatchUp,

    /// <summary>Small clusters whose members change.</summary>
    Members,

    Leases,

    /// <summary>Many watchers, which read slowly.</summary>
    Watches,

    /// <summary>Keys are deleted and created again, and compacted in small steps.</summary>
    History,

    Users,

    /// <summary>Bursts of writes through narrow queues, mostly without faults, so that none may be lost.</summary>
    Load,

    /// <summary>Defragmentation in small steps.</summary>
    Upkeep,

    /// <summary>Slow backups and lists keep pages while the database is close to its quota.</summary>
    Space,

    /// <summary>The cluster version is lowered, and members crash while they save the snapshot for that.</summary>
    Downgrade,

    /// <summary>Slow and hanging disks, so that Raft goes on during long writes, and leaders hand over.</summary>
    Disks,
}
