using Netcd.Base;
using Netcd.Raft.Messages;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Changes of leadership, and what happens to requests in the meantime.</summary>
public sealed class LeadershipTests
{
    [Fact]
    public void A_leader_that_stops_hands_over_and_no_request_fails()
    {
        using var cluster = TestCluster.Found(3);
        var leader = cluster.Leader;
        var term = cluster[leader].Member.Term;
        var handOver = cluster[leader].Member.HandOverAsync(CancellationToken.None);
        var puts = Enumerable.Range(0, 9).Select(i => cluster[i % 3].Put($"k{i}", "v")).ToArray();
        cluster.Until(() => handOver.IsCompleted);
        cluster.Wait(handOver);
        Assert.NotEqual(cluster[leader].Member.Id, cluster[leader].Member.Leader);
        Assert.Equal(term.Next, cluster[leader].Member.Term);
        foreach (var put in puts)
        {
            Assert.Equal(Refusal.None, cluster.Until(put).Refusal);
        }

        cluster.Stop(leader);
        Assert.Equal(Refusal.None, cluster.Put(cluster.Follower, "more", "v").Refusal);
    }

    [Fact]
    public void When_the_leaders_process_ends_the_others_elect_within_a_few_ticks()
    {
        using var cluster = TestCluster.Found(3);
        var leader = cluster.Leader;
        var gone = cluster[leader].Member.Id;
        cluster.Stop(leader);
        foreach (var member in cluster.Running)
        {
            cluster.HostOf(member).ReportDisconnected(gone);
        }

        var began = cluster.Time.GetUtcNow();
        cluster.Until(() => cluster.Leader >= 0);
        Assert.InRange(cluster.Time.GetUtcNow() - began, TimeSpan.Zero, TimeSpan.FromMilliseconds(500));
        Assert.Equal(Refusal.None, cluster.Put(cluster.Leader, "k", "v").Refusal);
    }

    [Fact]
    public void A_leader_that_is_cut_off_steps_down_and_answers_no_linearizable_read()
    {
        using var cluster = TestCluster.Found(3);
        var old = cluster.Leader;
        cluster.Put(old, "k", "before");
        cluster.Network.Isolate(cluster[old].Member.Id, cluster.Running.Select(member => member.Member.Id));
        var read = cluster[old].ReadIndex();
        var put = cluster[old].Put("k", "lost");
        cluster.Until(() => cluster[old].Member.Leader.IsNone);
        cluster.Until(() => cluster.Leader >= 0);
        Assert.Equal(Refusal.None, cluster.Put(cluster.Leader, "k", "after").Refusal);
        Assert.False(read.Result.IsCompleted && cluster.Wait(read.Result).Refusal == Refusal.None);
        Assert.NotEqual(Refusal.None, cluster.Until(put).Refusal);
        Assert.NotEqual(Refusal.None, cluster.Until(read).Refusal);

        cluster.Network.Heal();
        cluster.UntilEqual();
        Assert.Equal("after", cluster[old].Get("k"));
    }

    [Fact]
    public void A_forwarded_proposal_that_is_lost_times_out_with_etcds_reason()
    {
        using var cluster = TestCluster.Found(3);
        cluster.Network.Filter = message => message.Type != MessageType.Prop;
        var put = cluster.Put(cluster.Follower, "k", "v");
        Assert.Equal(Refusal.Timeout, put.Refusal);
        cluster.Network.Filter = null;
        Assert.Equal(Refusal.None, cluster.Put(cluster.Follower, "k", "v").Refusal);
    }

    [Fact]
    public void A_proposal_that_is_lost_with_the_leaders_process_is_refused_once_another_leads()
    {
        using var cluster = TestCluster.Found(3);
        var leader = cluster.Leader;
        var gone = cluster[leader].Member.Id;
        cluster.Network.Filter = message => message.Type != MessageType.Prop || message.To != gone;
        var put = cluster[cluster.Follower].Put("k", "lost");
        cluster.Settle();
        var began = cluster.Time.GetUtcNow();
        cluster.Stop(leader);
        foreach (var member in cluster.Running)
        {
            cluster.HostOf(member).ReportDisconnected(gone);
        }

        Assert.Equal(Refusal.TimeoutLeaderFailed, cluster.Until(put).Refusal);
        Assert.True(cluster.Time.GetUtcNow() - began < TimeSpan.FromSeconds(1));
        Assert.Equal(Refusal.None, cluster.Put(cluster.Follower, "k", "kept").Refusal);
        cluster.UntilEqual();
    }

    [Fact]
    public void A_message_for_another_member_is_refused()
    {
        using var cluster = TestCluster.Found(3);
        var (one, other) = (cluster[0].Member, cluster[1].Member);
        var term = one.Term;
        var message = new Message
        {
            Type = MessageType.Heartbeat, From = other.Id, To = other.Id, Term = new Term(term.Value + 10),
        };
        Assert.Equal(PeerMessageResult.MismatchMember, cluster.HostOf(cluster[0]).Receive(message));
        Assert.Equal(Refusal.None, cluster.Put(0, "k", "v").Refusal);
        Assert.Equal(term, one.Term);
    }

    [Fact]
    public void A_read_whose_request_to_the_leader_is_lost_is_retried()
    {
        using var cluster = TestCluster.Found(3);
        var lost = 0;
        cluster.Network.Filter = message =>
            message.Type != MessageType.ReadIndex || Interlocked.Increment(ref lost) > 2;
        var began = cluster.Time.GetUtcNow();
        Assert.Equal(Refusal.None, cluster.ReadIndex(cluster.Follower).Refusal);
        Assert.Equal(3, lost);
        Assert.InRange((cluster.Time.GetUtcNow() - began).TotalSeconds, 0.5, 1.6);
    }

    [Fact]
    public void Concurrent_reads_share_rounds_and_see_earlier_writes()
    {
        using var cluster = TestCluster.Found(3);
        var rounds = 0;
        cluster.Network.Filter = message =>
            message.Type != MessageType.ReadIndex || Interlocked.Increment(ref rounds) > 0;
        for (var i = 1; i <= 5; i++)
        {
            var value = $"{i}";
            Assert.Equal(Refusal.None, cluster.Put(cluster.Leader, "k", value).Refusal);
            var reads = Enumerable.Range(0, 500).Select(_ => cluster[cluster.Follower].ReadIndex()).ToArray();
            foreach (var read in reads)
            {
                Assert.Equal(Refusal.None, cluster.Until(read).Refusal);
            }

            Assert.Equal(value, cluster[cluster.Follower].Get("k"));
        }

        Assert.InRange(rounds, 5, 250);
    }

    [Fact]
    public void Requests_that_find_no_leader_wait_for_one()
    {
        using var cluster = TestCluster.Found(3);
        cluster.Stop(cluster.Leader);
        var began = cluster.Time.GetUtcNow();
        var puts = cluster.Running.Select((member, i) => member.Put($"k{i}", "v")).ToArray();
        var reads = cluster.Running.Select(member => member.ReadIndex()).ToArray();
        cluster.Until(() => cluster.Leader >= 0);
        var took = cluster.Time.GetUtcNow() - began;
        foreach (var waiter in reads)
        {
            Assert.Equal(Refusal.None, cluster.Until(waiter).Refusal);
        }

        // Requests that were sent to the old leader are lost with it; the others were kept. Depending on which thread
        // runs first, votes may be split, so other errors are accepted if the election took two timeouts or more.
        foreach (var waiter in puts)
        {
            var refusal = cluster.Until(waiter).Refusal;
            Assert.True(
                refusal is Refusal.None or Refusal.TimeoutLeaderFailed
                    || (took > TimeSpan.FromSeconds(1.5) && refusal is Refusal.Timeout or Refusal.TimeoutConnectionLost),
                $"{refusal} after an election of {took}");
        }
    }

    [Fact]
    public void Leases_expire_through_the_new_leader_and_never_through_the_old_one()
    {
        using var cluster = TestCluster.Found(3);
        var old = cluster.Leader;
        var grant = cluster[old].Ask(InternalRequestKind.LeaseGrant, Messages.Of((1, 5), (2, 77)));
        Assert.Equal(Refusal.None, cluster.Until(grant).Refusal);
        Assert.Equal(Refusal.None, cluster.Until(cluster[old].Put("k", "v", 77)).Refusal);
        Assert.Equal([true, false, false], cluster.Running.Select(m => m.Member.Lessor.IsPrimary).OrderDescending());

        var handOver = cluster[old].Member.HandOverAsync(CancellationToken.None);
        cluster.Until(() => handOver.IsCompleted);
        cluster.Until(() => cluster.Leader >= 0 && cluster[cluster.Leader].Member.Lessor.IsPrimary);
        Assert.False(cluster[old].Member.Lessor.IsPrimary);
        var began = cluster.Time.GetUtcNow();
        cluster.Until(() => cluster.Running.All(member => member.Get("k") is null));
        Assert.True(cluster.Time.GetUtcNow() - began > TimeSpan.FromSeconds(4));
        cluster.UntilEqual();
    }
}
