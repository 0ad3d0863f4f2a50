using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests;

/// <summary>Member 3 falls silent, and member 2 answers heartbeats but acknowledges nothing.</summary>
public sealed class StalledVoterTests
{
    [Theory]
    [InlineData(false, RaftRole.Follower)]
    [InlineData(true, RaftRole.Leader)]
    public void Only_the_time_in_which_a_voter_answers_counts_as_a_stall(bool wasDown, RaftRole expected)
    {
        var lone = LoneNode.Leader();
        for (var tick = 0; tick < 70; tick++)
        {
            if (tick < 60)
            {
                lone.Step(3, MessageType.AppResp, new Message { Type = MessageType.AppResp, Index = lone.Node.LastIndex });
            }

            if (tick >= 60 || !wasDown)
            {
                lone.Step(2, MessageType.HeartbeatResp);
            }

            Assert.Equal(RaftRole.Leader, lone.Node.Role);
            lone.Tick(1);
            lone.Drain();
        }

        Assert.Equal(expected, lone.Node.Role);
    }
}
