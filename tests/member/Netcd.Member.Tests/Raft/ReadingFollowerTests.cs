using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests;

/// <summary>A leader and a follower that are a quorum need no heartbeats for that follower's read.</summary>
public sealed class ReadingFollowerTests
{
    private const ulong Learner = 9;

    [Theory]
    [InlineData(2, 2, true)]
    [InlineData(3, 2, true)]
    [InlineData(4, 2, false)]
    [InlineData(5, 2, false)]
    [InlineData(3, 1, false)] // The leader's own read, forwarded back to it.
    [InlineData(3, Learner, false)]
    [InlineData(3, 7, false)] // Not a member.
    public void The_leader_answers_at_once_only_if_it_and_the_reader_are_a_quorum(int voters, ulong reader, bool isAtOnce)
    {
        var ready = AnswerOfLeader(voters, reader);

        Assert.Empty(ready.ReadStates);
        Assert.Equal([isAtOnce ? MessageType.ReadIndexResp : MessageType.Heartbeat], ready.Messages.Select(message => message.Type).Distinct());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_follower_that_has_voted_for_a_successor_ignores_the_answer(bool hasVoted)
    {
        var (answer, follower) = (Assert.Single(AnswerOfLeader(3, 2).Messages), NewNode(2, 3));
        if (hasVoted)
        {
            follower.Step(new Message
            {
                Type = MessageType.Vote, From = new MemberId(3), Term = answer.Term.Next, Index = new LogIndex(5), LogTerm = new Term(1),
            });
        }

        follower.Step(answer);
        Assert.Equal(hasVoted ? 0 : 1, follower.TakeReady().ReadStates.Count);
    }

    private static Ready AnswerOfLeader(int voters, ulong reader)
    {
        var leader = NewNode(1, voters);
        leader.Campaign();
        foreach (var type in new[] { MessageType.VoteResp, MessageType.AppResp })
        {
            leader.TakeReady();
            for (var id = 2UL; id <= (ulong)voters; id++)
            {
                leader.Step(new Message { Type = type, From = new MemberId(id), Term = leader.Term, Index = leader.LastIndex });
            }

            // With two voters, its own answer is needed too.
            leader.Core.Step(new Message { Type = type, From = leader.Id, Term = leader.Term, Index = leader.LastIndex });
        }

        Assert.Equal((RaftRole.Leader, leader.LastIndex), (leader.Role, leader.CommitIndex));
        leader.TakeReady();
        Entry[] context = [new(Term.Zero, LogIndex.Zero, EntryType.Normal, new byte[8])];
        leader.Step(new Message { Type = MessageType.ReadIndex, From = new MemberId(reader), Entries = context });
        return leader.TakeReady();
    }

    private static RaftNode NewNode(ulong id, int voters)
    {
        var configuration = new ConfState
        {
            Voters = [.. Enumerable.Range(1, voters).Select(one => new MemberId((ulong)one))], Learners = [new MemberId(Learner)],
        };
        var storage = new MemoryLogStorage();
        storage.ApplySnapshot(new Snapshot(new SnapshotMetadata(new LogIndex(5), new Term(1), configuration), default));
        storage.SetHardState(new HardState(new Term(1), MemberId.None, new LogIndex(5)));
        var options = new RaftOptions { Id = new MemberId(id), Applied = new LogIndex(5), PreVote = false };
        return new RaftNode(options, storage, new Prng(1));
    }
}
