namespace Netcd.Raft.Messages;

/// <summary>The etcd release whose layout a message is written in. All releases read both.</summary>
public enum MessageForm
{
    /// <summary>All scalars, and a snapshot field even if there is no snapshot.</summary>
    V35 = 0,

    /// <summary>All scalars, including the vote; a snapshot field only if there is a snapshot.</summary>
    V36 = 1,
}
