namespace Netcd.Raft.Messages;

/// <summary>Properties of the message types.</summary>
public static class MessageTypes
{
    /// <summary>The receiver of work for the log writer; no member may have this id.</summary>
    public static readonly MemberId LocalAppendThread = new(ulong.MaxValue);

    /// <summary>The receiver of work for the applier; no member may have this id.</summary>
    public static readonly MemberId LocalApplyThread = new(ulong.MaxValue - 1);

    /// <summary>
    /// Whether a member sends this type only to itself. Such messages are rejected if they come from the network.
    /// </summary>
    public static bool IsLocal(MessageType type) => type switch
    {
        MessageType.Hup or MessageType.Beat or MessageType.Unreachable or MessageType.SnapStatus
            or MessageType.CheckQuorum or MessageType.StorageAppend or MessageType.StorageAppendResp
            or MessageType.StorageApply or MessageType.StorageApplyResp or MessageType.ForgetLeader => true,
        _ => false,
    };

    /// <summary>Whether this type is an answer. Answers from members outside the configuration are rejected.</summary>
    public static bool IsResponse(MessageType type) => type switch
    {
        MessageType.AppResp or MessageType.VoteResp or MessageType.HeartbeatResp or MessageType.ReadIndexResp
            or MessageType.PreVoteResp => true,
        _ => false,
    };

    internal static MessageType VoteResponse(MessageType type) =>
        type == MessageType.Vote ? MessageType.VoteResp : MessageType.PreVoteResp;
}
