using System.Buffers.Binary;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Waiting;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Loops;

public sealed class LinearizableReadsTests
{
    private static readonly (int, int) AnyRead = (1, Timeout.Infinite);
    private static readonly (int, int) NoRead = (int.MaxValue, Timeout.Infinite);
    private static readonly (int, int) AtOnce = (0, 0);

    private readonly RequestIds _ids = NewIds();
    private readonly RequestIds _expectedIds = NewIds();
    private readonly RaftNode _node =
        new(new RaftOptions { Id = new MemberId(1) }, new MemoryLogStorage(), new Prng(1), logger: null);
    private readonly LinearizableReads _queue;

    public LinearizableReadsTests() => _queue = new LinearizableReads(_ids, new AppliedWaiters(), 5, 70, new MemberMetrics(), new ManualTime());

    [Fact]
    public void A_few_reads_never_wait_for_more()
    {
        Assert.Equal(AnyRead, _queue.NextTurn());
        var first = Add(MemberLimits.ReadersGatheredMin / 2);
        AskAndExpectNone();
        var second = Add((MemberLimits.ReadersGatheredMin / 2) - 1);
        Answer();
        Assert.All(first, read => Assert.True(read.Result.IsCompleted));
        Assert.All(second, read => Assert.False(read.Result.IsCompleted));
        Assert.Equal(AtOnce, _queue.NextTurn());
        AskAndExpectNone();
        Answer();
        Assert.Equal(AnyRead, _queue.NextTurn());
    }

    [Fact]
    public void With_many_readers_a_round_waits_for_three_quarters_of_them()
    {
        Add(60);
        AskAndExpectNone();
        var early = Add(20);
        Answer();
        Assert.Equal((40, MemberLimits.ReadGatheringMilliseconds), _queue.NextTurn());
        Add(39);
        _queue.Ask(_node);
        Assert.Equal((1, MemberLimits.ReadGatheringMilliseconds), _queue.NextTurn());
        Add(1);
        AskAndExpectNone();
        Answer();
        Assert.All(early, read => Assert.True(read.Result.IsCompleted));
    }

    [Fact]
    public void A_round_waits_no_longer_than_the_loop_would_sleep()
    {
        Add(60);
        AskAndExpectNone();
        var next = Add(1);
        Answer();
        Assert.Equal((44, MemberLimits.ReadGatheringMilliseconds), _queue.NextTurn());
        _queue.EndGathering();
        AskAndExpectNone();
        Answer();
        Assert.True(next[0].Result.IsCompleted);
        Assert.Equal(AnyRead, _queue.NextTurn());
    }

    [Fact]
    public void A_round_waits_through_only_a_few_wake_ups_for_other_work()
    {
        Add(60);
        AskAndExpectNone();
        Add(1);
        Answer();
        for (var i = 0; i < MemberLimits.ReadGatheringRests; i++)
        {
            _queue.Ask(_node);
            Assert.Equal((44, MemberLimits.ReadGatheringMilliseconds), _queue.NextTurn());
        }

        AskAndExpectNone();
    }

    [Fact]
    public void A_read_that_arrives_during_a_round_is_not_answered_by_it()
    {
        Add(1);
        AskAndExpectNone();
        var late = Add(100);
        Answer();
        Assert.All(late, read => Assert.False(read.Result.IsCompleted));
    }

    [Fact]
    public void A_round_without_an_answer_is_logged_with_the_texts_of_etcd()
    {
        var log = new LogLines();
        var queue = new LinearizableReads(
            _ids, new AppliedWaiters(), 5, 70, new MemberMetrics(), new ManualTime(), TimeSpan.FromMilliseconds(100), log);
        queue.Add(new ReplyWaiter());
        queue.Ask(_node);
        for (var tick = 1; tick <= 70; tick++)
        {
            Assert.Equal(tick > 5, log.Has("waiting for ReadIndex response took too long, retrying"));
            queue.Tick();
            queue.Ask(_node);
        }

        Assert.EndsWith(
            " retry-timeout=00:00:00.5000000",
            log.Of("waiting for ReadIndex response took too long, retrying"),
            StringComparison.Ordinal);
        Assert.Equal(
            "timeout=00:00:07",
            log.Of("timed out waiting for read index response (local node might have slow network)"));
    }

    [Fact]
    public void A_round_begins_a_millisecond_after_an_unanswered_one_and_its_answer_serves_both()
    {
        var (queue, time) = WithLeader();
        var (first, second, third) = (new ReplyWaiter(), new ReplyWaiter(), new ReplyWaiter());
        queue.Add(first);
        var firstId = Assert.Single(RoundsOf(queue));
        Assert.Equal(AnyRead, queue.NextTurn());
        queue.Add(second);
        Assert.Empty(RoundsOf(queue));
        Assert.Equal((int.MaxValue, 1), queue.NextTurn());
        time.Advance(MemberLimits.ReadRoundSpacing);
        var secondId = Assert.Single(RoundsOf(queue));
        queue.Add(third);
        time.Advance(MemberLimits.ReadRoundSpacing);
        var thirdId = Assert.Single(RoundsOf(queue));

        queue.Answer(secondId, LogIndex.Zero);
        queue.Answer(firstId, LogIndex.Zero);
        Assert.Equal([true, true, false], new[] { first, second, third }.Select(read => read.Result.IsCompleted));
        queue.Answer(thirdId, LogIndex.Zero);
        Assert.True(third.Result.IsCompleted);
    }

    [Fact]
    public void Rounds_that_get_no_answer_become_rarer()
    {
        var (queue, time) = WithLeader();
        var rounds = 0;
        for (var millisecond = 1; millisecond <= 20_000; millisecond++)
        {
            queue.Add(new ReplyWaiter());
            rounds += RoundsOf(queue).Count;
            time.Advance(TimeSpan.FromMilliseconds(1));
            if (millisecond % 100 == 0)
            {
                queue.Tick();
            }
        }

        Assert.InRange(rounds, 60, 130);
    }

    [Fact]
    public async Task A_new_leader_refuses_the_reads_of_the_oldest_round_and_gets_the_others()
    {
        var (queue, time) = WithLeader();
        var (first, second) = (new ReplyWaiter(), new ReplyWaiter());
        queue.Add(first);
        RoundsOf(queue);
        queue.Add(second);
        time.Advance(MemberLimits.ReadRoundSpacing);
        var old = Assert.Single(RoundsOf(queue));

        queue.LeaderChanged(before: new MemberId(3));
        queue.Answer(old, LogIndex.Zero);
        Assert.Equal(Refusal.LeaderChanged, (await first.Result).Refusal);
        Assert.False(second.Result.IsCompleted);
        queue.Answer(Assert.Single(RoundsOf(queue)), LogIndex.Zero);
        Assert.Equal(Refusal.None, (await second.Result).Refusal);
    }

    private static RequestIds NewIds() => new(new MemberId(1), DateTimeOffset.UnixEpoch);

    private (LinearizableReads Queue, ManualTime Time) WithLeader()
    {
        _node.Step(new Message { Type = MessageType.Heartbeat, From = new MemberId(2), Term = new Term(1) });
        var time = new ManualTime();
        return (new LinearizableReads(_ids, new AppliedWaiters(), 5, 70, new MemberMetrics(), time), time);
    }

    // Returns the ids of the rounds that begin now.
    private List<ulong> RoundsOf(LinearizableReads queue)
    {
        queue.Ask(_node);
        return
        [
            .. _node.TakeReady().Messages.Where(message => message.Type == MessageType.ReadIndex)
                .Select(message => BinaryPrimitives.ReadUInt64BigEndian(message.Entries.Span[0].Data.Span)),
        ];
    }

    private List<ReplyWaiter> Add(int count)
    {
        var waiters = Enumerable.Range(0, count).Select(_ => new ReplyWaiter()).ToList();
        waiters.ForEach(waiter => _queue.Add(waiter));
        return waiters;
    }

    private void AskAndExpectNone()
    {
        _queue.Ask(_node);
        Assert.Equal(NoRead, _queue.NextTurn());
    }

    private void Answer() => _queue.Answer(_expectedIds.Next(), LogIndex.Zero);
}
