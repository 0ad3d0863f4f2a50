namespace Netcd.Raft.Tracker;

/// <summary>How a leader sends to one follower.</summary>
public enum ProgressState
{
    /// <summary>It is unknown where the logs agree, so the leader sends one append at a time.</summary>
    Probe = 0,

    /// <summary>The logs agree, so the leader sends appends without waiting for answers.</summary>
    Replicate = 1,

    /// <summary>The follower needs compacted entries, so the leader sends a snapshot, and appends wait.</summary>
    Snapshot = 2,
}
