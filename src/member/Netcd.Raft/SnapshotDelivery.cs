namespace Netcd.Raft;

/// <summary>The result of delivering a snapshot to a follower.</summary>
public enum SnapshotDelivery
{
    Finished = 0,
    Failed = 1,
}
