namespace Netcd.Server.Loops.Peers;

/// <summary>What a member tells the others before they defragment.</summary>
public enum DefragmentState
{
    Idle,

    /// <summary>It wants a turn, or may want one when its compaction ends. The leader lets it go first.</summary>
    Waiting,

    /// <summary>It is defragmenting, or asking the others whether it may.</summary>
    Busy,
}
