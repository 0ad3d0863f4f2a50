using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Elections;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Tests;

/// <summary>A member in term 3 whose log has the terms 1, 1, 2, and once ended with entry 6 of term 3.</summary>
public sealed class LostEntriesTests
{
    [Theory]
    [InlineData(true,  2, 9, false)]
    [InlineData(true,  3, 5, false)]
    [InlineData(true,  3, 6, true)]
    [InlineData(true,  4, 4, true)]
    [InlineData(false, 4, 9, false)]
    public void It_votes_only_for_a_log_that_reaches_the_lost_end(bool isEndKnown, ulong term, ulong index, bool isGranted)
    {
        foreach (var type in new[] { MessageType.PreVote, MessageType.Vote })
        {
            var lone = Damaged(isEndKnown);
            lone.Step(2, type, new Message { Type = type, Term = new Term(5), LogTerm = new Term(term), Index = new LogIndex(index) });
            Assert.Equal(isGranted, !Assert.Single(lone.Drain()).Reject);
        }
    }

    [Fact]
    public void It_forgets_a_silent_leader_but_never_campaigns()
    {
        var lone = Damaged();
        Heartbeat(lone, commit: 2);
        lone.Drain();
        lone.Tick(100);
        Assert.True(lone.Node.Leader.IsNone);
        lone.Step(2, MessageType.TimeoutNow);
        Assert.Empty(lone.Drain());
    }

    [Fact]
    public void A_heartbeat_commits_nothing_because_replaced_entries_may_be_back()
    {
        var lone = Damaged();
        Heartbeat(lone, commit: 3);
        Assert.Equal(MessageType.HeartbeatResp, Assert.Single(lone.Drain()).Type);
        Assert.Equal(new LogIndex(2), lone.Node.CommitIndex);
    }

    [Fact]
    public void After_an_election_timeout_it_stops_answering_a_leader_that_counts_on_the_lost_entries()
    {
        var lone = Damaged(voters: 4);
        var sent = new List<Message>();
        for (var tick = 0; tick < 100; tick++)
        {
            Assert.Equal(tick >= 10, lone.Node.NeedsNewLeader);
            Heartbeat(lone, commit: 6);
            lone.Tick(1);
            sent.AddRange(lone.Drain());
        }

        Assert.Equal(10, sent.Count(message => message.Type == MessageType.HeartbeatResp));
    }

    [Theory]
    [InlineData(2, 10)]
    [InlineData(3, 110)]
    public void If_no_other_voter_takes_over_it_makes_the_leader_begin_a_new_term(int voters, int ticks)
    {
        var lone = Damaged(voters: voters);
        for (var tick = 0; tick <= ticks; tick++)
        {
            Heartbeat(lone, commit: 6);
            lone.Tick(1);
            lone.Drain();
        }

        Assert.Equal((new Term(4), RaftRole.Follower), (lone.Node.Term, lone.Node.Role));
    }

    [Fact]
    public void It_rejects_the_same_append_once_in_a_tick()
    {
        var lone = Damaged();
        foreach (var (ticks, answers) in new[] { (0, 1), (0, 0), (1, 1) })
        {
            lone.Tick(ticks);
            lone.Step(2, MessageType.App, new Message { Type = MessageType.App, LogTerm = new Term(3), Index = new LogIndex(6) });
            Assert.Equal(answers, lone.Drain().Count(message => message.Reject));
        }
    }

    [Fact]
    public void Its_log_is_complete_once_it_reaches_the_term_of_the_leader()
    {
        var lone = Damaged(isEndKnown: false);
        Append(lone, (2, 3), 3, 3);
        Assert.True(lone.Node.LacksLostEntries);
        Append(lone, (3, 5), 3, 4);
        Assert.False(lone.Node.LacksLostEntries);
        lone.Node.Campaign();
        Assert.Equal(RaftRole.Candidate, lone.Node.Role);
    }

    // etcd 3.5 probes below what it has seen acknowledged, and then sends one message at a time.
    [Theory]
    [InlineData(true,  4)]
    [InlineData(false, 6)]
    public void A_part_of_the_lost_entries_from_the_same_leader_is_not_enough(bool isEndKnown, ulong commit)
    {
        var lone = Damaged(isEndKnown);
        foreach (var (index, isComplete) in new[] { (4UL, false), (5UL, false), (6UL, true) })
        {
            lone.Step(2, MessageType.App, new Message
            {
                Type = MessageType.App, LogTerm = new Term(index == 4 ? 2UL : 3), Index = new LogIndex(index - 1), Commit = new LogIndex(commit),
                Entries = new[] { new Entry(new Term(3), new LogIndex(index), EntryType.Normal, default) },
            });
            Assert.Equal(isComplete, !lone.Node.LacksLostEntries);
        }
    }

    private static LoneNode Damaged(bool isEndKnown = true, int voters = 3) => new(
        voters,
        [1, 1, 2],
        new HardState(new Term(3), new MemberId(1), new LogIndex(2)),
        new RaftOptions
        {
            Id = new MemberId(1),
            PreVote = false,
            Applied = new LogIndex(2),
            LostEntries = isEndKnown ? new LostEntries(new Term(3), new LogIndex(6)) : LostEntries.Unknown,
        });

    private static void Heartbeat(LoneNode lone, ulong commit) =>
        lone.Step(2, MessageType.Heartbeat, new Message { Type = MessageType.Heartbeat, Commit = new LogIndex(commit) });

    private static void Append(LoneNode lone, (ulong Term, ulong Index) previous, params ulong[] terms)
    {
        var entries = terms.Select((term, i) => new Entry(new Term(term), new LogIndex(previous.Index + (ulong)i + 1), EntryType.Normal, default));
        lone.Step(2, MessageType.App, new Message
        {
            Type = MessageType.App, Term = new Term(4), LogTerm = new Term(previous.Term), Index = new LogIndex(previous.Index), Entries = entries.ToArray(),
        });
        Assert.False(Assert.Single(lone.Drain()).Reject);
    }
}
