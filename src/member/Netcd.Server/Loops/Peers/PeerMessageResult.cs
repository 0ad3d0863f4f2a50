namespace Netcd.Server.Loops.Peers;

/// <summary>The result of a raft message. On the peer routes, each refusal has its own HTTP status.</summary>
public enum PeerMessageResult : byte
{
    Accepted = 0,

    /// <summary>500: cannot process message from removed member.</summary>
    RemovedMember,

    /// <summary>500: cannot process message to mismatch member.</summary>
    MismatchMember,

    /// <summary>500: the message is invalid, or the member is stopping.</summary>
    Refused,
}
