namespace Netcd.Raft.ConfChanges;

/// <summary>A change of any number of members (raftpb.ConfChangeV2). An empty one ends a joint configuration.</summary>
public sealed record ConfChangeV2
{
    public ConfChangeTransition Transition { get; init; }

    public IReadOnlyList<ConfChangeSingle> Changes { get; init; } = [];

    public ReadOnlyMemory<byte> Context { get; init; }

    /// <summary>Whether this ends a joint configuration.</summary>
    public bool LeavesJoint => Transition == ConfChangeTransition.Auto && Changes.Count == 0;

    /// <summary>Whether this needs a joint configuration, because it has several changes or asks for one.</summary>
    public bool EntersJoint => Transition != ConfChangeTransition.Auto || Changes.Count > 1;

    /// <summary>Whether the joint configuration that this begins ends by itself.</summary>
    public bool AutoLeave => EntersJoint && Transition != ConfChangeTransition.JointExplicit;
}
