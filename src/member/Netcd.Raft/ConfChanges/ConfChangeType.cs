namespace Netcd.Raft.ConfChanges;

/// <summary>The kind of change to one member (raftpb.ConfChangeType).</summary>
public enum ConfChangeType
{
    /// <summary>Adds a voter, or promotes a learner.</summary>
    AddNode = 0,
    RemoveNode = 1,

    /// <summary>Changes nothing for Raft. etcd uses it to change a member's URLs.</summary>
    UpdateNode = 2,

    /// <summary>Adds a learner, or demotes a voter.</summary>
    AddLearnerNode = 3,
}
