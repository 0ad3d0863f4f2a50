using Netcd.Raft.Messages;
using Netcd.Server.Loops;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Machine.Requests;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Loops;

/// <summary>The raft loop applies light entries itself, and leaves to the applier whatever could hold it up.</summary>
public sealed class ApplyingThreadTests
{
    [Theory]
    [InlineData(false, "raft")]
    [InlineData(true,  "apply")]
    public async Task An_idle_member_applies_only_a_light_entry_on_the_raft_loop(bool isRange, string thread)
    {
        using var member = await TestMember.StartAsync();
        await Eventually.TrueAsync(() => IsIdle(member.Member));

        var request = isRange ? Messages.Of((1, "a"), (2, "z")) : Messages.Of((1, "a"));

        Assert.Equal(thread, await Propose(member, InternalRequestKind.DeleteRange, request));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_raft_loop_does_not_wait_for_a_busy_backend_or_lessor(bool isBackend)
    {
        using var member = await TestMember.StartAsync();
        await Eventually.TrueAsync(() => IsIdle(member.Member));
        var committed = member.Member.CommittedIndex;
        Task<string?> first, second;
        var section = isBackend ? member.Member.Store.Backend.EnterWrite() : default;
        Assert.True(isBackend || member.Member.Lessor.TryHold());
        try
        {
            first = Propose(member, InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 60));
            Assert.True(SpinWait.SpinUntil(() => member.Member.CommittedIndex == committed.Next, TimeSpan.FromMinutes(1)));
            second = Propose(member, InternalRequestKind.Put, Messages.Put("a", "2"));
            Assert.True(SpinWait.SpinUntil(() => member.Member.CommittedIndex > committed.Next, TimeSpan.FromMinutes(1)));
            Assert.False(first.IsCompleted);
        }
        finally
        {
            (isBackend ? section.Dispose : (Action)member.Member.Lessor.EndHold)();
        }

        Assert.Equal("apply", await first);
        await second;
        Assert.Equal("2", member.Get("a"));
    }

    [Fact]
    public async Task The_raft_loop_ticks_while_the_lessor_is_busy()
    {
        using var member = await TestMember.StartAsync();
        await Eventually.TrueAsync(() => IsIdle(member.Member));
        var status = member.Member.Core.Status;
        Assert.True(SpinWait.SpinUntil(member.Member.Lessor.TryHold, TimeSpan.FromMinutes(1)));
        try
        {
            for (var tick = 0; tick < 3; tick++)
            {
                member.Time.Advance(TimeSpan.FromMilliseconds(100));
                Assert.True(SpinWait.SpinUntil(() => status.LastTick == member.Time.GetTimestamp(), TimeSpan.FromMinutes(1)));
            }
        }
        finally
        {
            member.Member.Lessor.EndHold();
        }
    }

    // A snapshot waits while the database is ahead of the log, and only the applier's thread sends it.
    [Fact]
    public void A_waiting_snapshot_is_sent_when_a_light_entry_ends_its_wait()
    {
        using var cluster = TestCluster.Found(2);
        cluster.Until(() => cluster.Running.All(one => one.Member.ClusterVersion == "3.5.0"));
        cluster.UntilEqual();
        var (leader, transport) = (cluster[cluster.Leader], cluster.TransportOf(cluster.Leader));
        var next = leader.Member.AppliedIndex.Next;
        using (leader.Member.Store.Backend.EnterWrite())
        {
            leader.Member.Store.Backend.SetConsistent(next, leader.Member.Term);
        }

        transport.IsSlow = true;
        leader.Member.Applier.RequestSnapshot(
            new Message { Type = MessageType.Snap, To = cluster[cluster.Follower].Member.Id });
        cluster.Settle();
        Assert.Empty(transport.Slow);

        leader.Put("a", "1");
        cluster.Settle();

        using var sent = Assert.Single(transport.Slow);
        Assert.Equal(next, sent.Database.ConsistentIndex);
        transport.Slow.Clear();
    }

    [Fact]
    public async Task Entries_are_applied_in_order_while_the_threads_take_turns()
    {
        using var member = await TestMember.StartAsync();
        var revision = (await member.PutAsync("a", "0")).Revision;
        var heavy = new string('v', 70_000);
        for (var round = 0; round < 200; round++)
        {
            var waiters = Enumerable.Range(0, 1 + (round % 4)).Select(i => member.Put("a", (round + i) % 3 == 0 ? heavy : "v"));
            foreach (var waiter in waiters.ToList())
            {
                Assert.Equal(++revision, (await waiter.Result).Revision);
            }
        }
    }

    private static bool IsIdle(Member member) =>
        member.ProposalsPending == 0 && member.AppliedIndex == member.CommittedIndex && member.Applier.IsDrained;

    private static Task<string?> Propose(TestMember member, InternalRequestKind kind, byte[] request)
    {
        var waiter = new ThreadWaiter();
        var id = member.Member.NextRequestId();
        member.Member.Propose(id, InternalRequestEncoder.Encode(kind, request, id, [], 0), waiter);
        return waiter.Name.Task.WaitAsync(TestTimeout.Token());
    }

    private sealed class ThreadWaiter : IProposalWaiter
    {
        public TaskCompletionSource<string?> Name { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Applied(in ApplyAnswer answer) => Name.SetResult(Thread.CurrentThread.Name);

        public void Refused(Refusal refusal) => Name.SetResult($"refused: {refusal}");
    }
}
