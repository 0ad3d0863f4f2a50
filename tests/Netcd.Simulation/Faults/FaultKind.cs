namespace Netcd.Simulation.Faults;

/// <summary>The kinds of faults. Each seed draws some of them.</summary>
internal enum FaultKind
{
    /// <summary>A member stops in order.</summary>
    Stop,

    /// <summary>A process is killed, between steps or inside one.</summary>
    Kill,

    /// <summary>A machine loses its power, between steps or inside one.</summary>
    PowerCut,

    /// <summary>All machines lose their power at once.</summary>
    Blackout,

    /// <summary>A member crashes again while it recovers.</summary>
    CrashAtStart,

    /// <summary>A process stands still, with its clock or without.</summary>
    Pause,

    ClockDrift,

    /// <summary>The time of day jumps.</summary>
    ClockJump,

    /// <summary>Some loops get the processor late.</summary>
    SlowThreads,

    /// <summary>One loop gets almost no processor for a while.</summary>
    LoopStall,

    /// <summary>An entry throws between two of its changes, as if memory had run out.</summary>
    EntryFails,

    SlowDisk,

    DiskHang,

    /// <summary>One call of the disk fails.</summary>
    DiskError,

    DiskFull,

    /// <summary>The page cache drops clean blocks, so that reads show what the medium has.</summary>
    Eviction,

    /// <summary>No packets pass between two groups of machines, or one link.</summary>
    Partition,

    /// <summary>Raft's messages get through in one direction only.</summary>
    OneWay,

    /// <summary>Connections are reset, with what is on its way. New ones may be reset for a while too.</summary>
    Reset,

    /// <summary>A link has a long delay and little bandwidth.</summary>
    SlowLink,

    /// <summary>Queues that refuse requests or drop messages when they are full are small.</summary>
    TightQueues,

    /// <summary>Single messages are lost, repeated, or overtaken by later ones.</summary>
    Messages,
}
