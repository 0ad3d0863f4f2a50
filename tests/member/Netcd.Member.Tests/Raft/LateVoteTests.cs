using Netcd.Base;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests;

/// <summary>The syncs of the voters take longer than an election timeout, so the candidate already asks for pre-votes again.</summary>
public sealed class LateVoteTests
{
    private static readonly Term First = new(1);

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void Late_votes_count_together_with_those_that_came_in_time(int voters)
    {
        var lone = Candidate(voters);
        if (voters == 5)
        {
            lone.Step(4, MessageType.VoteResp);
        }

        TimeOut(lone);
        TimeOut(lone);
        lone.Step(2, MessageType.VoteResp);

        Assert.Equal((RaftRole.Leader, First), (lone.Node.Role, lone.Node.Term));
        Assert.Contains(lone.Drain(), message => message.Type == MessageType.App && message.Term == First);
    }

    [Fact]
    public void Votes_and_pre_votes_do_not_add_up()
    {
        var lone = Candidate(voters: 5);
        TimeOut(lone);
        lone.Step(2, MessageType.PreVoteResp, new Message { Type = MessageType.PreVoteResp, Term = First.Next });
        lone.Step(3, MessageType.VoteResp);
        lone.Step(3, MessageType.VoteResp);
        lone.Step(4, MessageType.VoteResp, new Message { Type = MessageType.VoteResp, Reject = true });

        Assert.Equal((RaftRole.PreCandidate, First), (lone.Node.Role, lone.Node.Term));
    }

    [Fact]
    public void Votes_of_an_earlier_term_do_not_count()
    {
        var lone = Candidate(voters: 5);
        lone.Step(2, MessageType.VoteResp);
        TimeOut(lone);
        lone.Step(5, MessageType.Vote, new Message { Type = MessageType.Vote, Term = First.Next });
        TimeOut(lone);
        lone.Step(3, MessageType.VoteResp, new Message { Type = MessageType.VoteResp, Term = First });
        lone.Step(4, MessageType.VoteResp);

        Assert.Equal((RaftRole.PreCandidate, First.Next), (lone.Node.Role, lone.Node.Term));
    }

    private static LoneNode Candidate(int voters)
    {
        var lone = new LoneNode(voters, options: new RaftOptions { Id = new MemberId(1), PreVote = true });
        TimeOut(lone);
        for (var id = 2; lone.Node.Role == RaftRole.PreCandidate; id++)
        {
            lone.Step(id, MessageType.PreVoteResp, new Message { Type = MessageType.PreVoteResp, Term = First });
        }

        lone.Drain();
        return lone;
    }

    private static void TimeOut(LoneNode lone)
    {
        lone.Tick(20);
        lone.Drain();
        Assert.Equal(RaftRole.PreCandidate, lone.Node.Role);
    }
}
