using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Messages;
using Netcd.Server.Loops;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Proposals that cannot be passed on at once, because there is no leader or the leader is busy.</summary>
public sealed class WaitingProposalTests
{
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "v")]
    public void A_put_that_waits_for_a_leader_is_proposed_only_if_its_client_still_waits(
        bool isAbandoned, string? value)
    {
        using var cluster = TestCluster.Found(3);
        var lone = CutOffFollower(cluster);
        var waiter = new Client();
        var id = lone.Member.NextRequestId();
        lone.Member.Propose(id, Put(id), waiter);
        cluster.Settle();

        waiter.IsAbandoned = isAbandoned;
        Heal(cluster, lone);

        Assert.Equal(value, lone.Get("k"));
        Assert.Equal(isAbandoned ? Refusal.Canceled : Refusal.None, waiter.Result);
        Assert.Equal(0, lone.Member.ProposalsPending);
    }

    [Theory]
    [InlineData(0, "v")]
    [InlineData(2, null)]
    public void A_put_of_another_member_waits_for_a_leader_only_for_a_moment(int seconds, string? value)
    {
        using var cluster = TestCluster.Found(3);
        var lone = CutOffFollower(cluster);
        cluster.HostOf(lone).Receive(new Message
        {
            Type = MessageType.Prop,
            From = cluster[cluster.Leader].Member.Id,
            To = lone.Member.Id,
            Entries = new[] { new Entry(Term.Zero, LogIndex.Zero, EntryType.Normal, Put(id: 1)) },
        });
        var end = cluster.Time.GetUtcNow() + TimeSpan.FromSeconds(seconds);
        cluster.Until(() => cluster.Time.GetUtcNow() >= end);

        Heal(cluster, lone);

        Assert.Equal(value, lone.Get("k"));
    }

    // Both loads exceed what a stream holds. The second one is forwarded in as many messages as it has requests.
    [Theory]
    [InlineData(70, 1_000_000)]
    [InlineData(4_500, 1)]
    public void A_follower_forwards_no_more_than_a_busy_leader_can_hold_and_loses_nothing(int count, int bytes)
    {
        using var cluster = TestCluster.Found(3);
        var (leader, follower) = (cluster[cluster.Leader], cluster[cluster.Follower]);
        var (messages, forwardedBytes) = (0, 0L);
        cluster.Network.Filter = message =>
        {
            if (message.Type == MessageType.Prop)
            {
                messages++;
                forwardedBytes += message.Entries.ToArray().Sum(entry => entry.Data.Length);
            }

            return true;
        };
        var request = Messages.Of((1, new byte[bytes]));
        var waiters = new List<ReplyWaiter>();
        var process = cluster.ProcessOf(cluster.Leader);
        process.DiskHangsUntil = TimeSpan.FromHours(1);
        leader.Put("k", "v");
        cluster.Settle();
        Assert.True(process.IsHanging);
        for (var i = 0; i < count; i++)
        {
            waiters.Add(follower.Ask(InternalRequestKind.DeleteRange, request));
            cluster.Settle();
        }

        Assert.InRange(messages, 1, 2048);
        Assert.InRange(forwardedBytes, 1, 32 * 1024 * 1024);

        // The clock stands still, so the rest is forwarded without a tick.
        process.DiskHangsUntil = TimeSpan.Zero;
        cluster.Settle();
        Assert.All(waiters, waiter => Assert.True(waiter.Result.IsCompleted));
        var replies = waiters.Select(cluster.Until);
        Assert.All(replies, reply => Assert.Equal(Refusal.None, reply.Refusal));
    }

    [Fact]
    public void Lost_proposals_do_not_hold_later_ones_back_until_they_time_out()
    {
        using var cluster = TestCluster.Found(3);
        var follower = cluster[cluster.Follower];
        cluster.Network.Filter = message => message.Type != MessageType.Prop;
        var request = Messages.Of((1, new byte[1_000_000]));
        var lost = Enumerable.Range(0, 17).Select(_ => follower.Ask(InternalRequestKind.DeleteRange, request)).ToList();
        cluster.Settle();
        cluster.Network.Filter = null;

        Assert.Equal(Refusal.None, cluster.Until(follower.Put("k", "v")).Refusal);
        Assert.False(lost[0].Result.IsCompleted);
    }

    private static byte[] Put(ulong id) =>
        InternalRequestEncoder.Encode(InternalRequestKind.Put, Messages.Put("k", "v"), id, [], 0);

    private static TestMember CutOffFollower(TestCluster cluster)
    {
        var lone = cluster[cluster.Follower];
        cluster.Network.Isolate(lone.Member.Id, cluster.Running.Select(member => member.Member.Id));
        cluster.Until(() => lone.Member.Leader.IsNone);
        return lone;
    }

    private static void Heal(TestCluster cluster, TestMember lone)
    {
        cluster.Network.Heal();
        cluster.Until(() => !lone.Member.Leader.IsNone);
        Assert.Equal(Refusal.None, cluster.Until(lone.Put("fence", "v")).Refusal);
    }

    private sealed class Client : IProposalWaiter
    {
        public bool IsAbandoned { get; set; }

        internal Refusal? Result { get; private set; }

        public void Applied(in ApplyAnswer answer) => Result = answer.Refusal;

        public void Refused(Refusal refusal) => Result = refusal;
    }
}
