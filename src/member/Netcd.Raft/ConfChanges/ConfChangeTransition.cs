namespace Netcd.Raft.ConfChanges;

/// <summary>How a change of several members is carried out (raftpb.ConfChangeTransition).</summary>
public enum ConfChangeTransition
{
    /// <summary>
    /// In one step if there is one change, otherwise through a joint configuration that ends by itself.
    /// </summary>
    Auto = 0,

    /// <summary>Through a joint configuration that ends by itself.</summary>
    JointImplicit = 1,

    /// <summary>Through a joint configuration that another, empty change ends.</summary>
    JointExplicit = 2,
}
