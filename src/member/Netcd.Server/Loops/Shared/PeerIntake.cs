using Netcd.Raft.Messages;
using Netcd.Server.Loops.Waiting;

namespace Netcd.Server.Loops.Shared;

/// <summary>
/// Limits the messages from other members that wait for the raft loop. Proposals are counted separately: however many
/// are forwarded, there is still room for the messages that keep the cluster running.
/// </summary>
internal sealed class PeerIntake
{
    private readonly Budget _messages = new(MemberLimits.PeerMessagesMax, MemberLimits.PeerMessageBytesMax);
    private readonly Budget _proposals = new(MemberLimits.PeerProposalsMax, MemberLimits.PeerProposalBytesMax);

    /// <summary>Turns a message into an input; false if there is no room for it.</summary>
    internal bool TryTake(Message message, out RaftInput input)
    {
        var isProposal = message.Type == MessageType.Prop;
        var bytes = BytesOf(message);
        input = RaftInput.OfPeer(message, bytes);
        return (isProposal ? _proposals : _messages).TryTake(bytes);
    }

    /// <summary>Notes that the raft loop has handled an input.</summary>
    internal void Return(in RaftInput input) =>
        (input.Kind == RaftInputKind.PeerProposal ? _proposals : _messages).Return(input.MessageBytes);

    private static long BytesOf(Message message)
    {
        var bytes = 0L;
        foreach (ref readonly var entry in message.Entries.Span)
        {
            bytes += entry.Data.Length;
        }

        return bytes + (message.Snapshot?.Data.Length ?? 0);
    }
}
