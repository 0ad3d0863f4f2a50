using Netcd.Raft.Messages;
using Netcd.Server.Loops.Shared;

namespace Netcd.Server.Tests.Loops;

public sealed class RaftInputTests
{
    /// <summary>Each put, read, batch and message between members brings one.</summary>
    [Fact]
    public void Inputs_of_the_hot_paths_allocate_nothing()
    {
        var data = new byte[1];
        var reader = new ReplyWaiter();
        var message = new Message { Type = MessageType.App };
        Make();
        var before = GC.GetAllocatedBytesForCurrentThread();
        Make();
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());

        void Make()
        {
            var made = RaftInput.Proposal(1, data).RequestId == 1
                && RaftInput.Read(reader).Reader == reader
                && RaftInput.Applied(2, source: null).AppliedBatch == 2
                && RaftInput.OfPeer(message, 3).Message == message;
            Assert.True(made);
        }
    }

    [Fact]
    public void A_forwarded_proposal_is_told_from_other_messages()
    {
        Assert.Equal(RaftInputKind.PeerProposal, RaftInput.OfPeer(new Message { Type = MessageType.Prop }, 0).Kind);
        Assert.Equal(RaftInputKind.Message, RaftInput.OfPeer(new Message { Type = MessageType.Vote }, 0).Kind);
    }
}
