using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.Messages;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Leading;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Machine.Requests;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Leading;

/// <summary>Raft goes on while disks are slow, and a leader hands over if its own is the slow one.</summary>
public sealed class SlowLogTests
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    [Fact]
    public void Two_followers_commit_and_read_without_the_disk_of_the_leader()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, follower) = (cluster.Leader, cluster.Follower);
        cluster.ProcessOf(leader).DiskHangsUntil = Long;

        var (own, forwarded) = (cluster[leader].Put("a", "1"), cluster[follower].Put("b", "1"));
        cluster.Pass(Milliseconds(5));
        var read = cluster[follower].ReadIndex();
        cluster.Settle();

        Assert.True(forwarded.Result.IsCompleted && read.Result.IsCompleted);
        Assert.Equal((Refusal.None, Refusal.None), (cluster.Until(forwarded).Refusal, cluster.Until(read).Refusal));
        Assert.Equal(("1", null), (cluster[follower].Get("a"), cluster[leader].Get("a")));
        Assert.False(own.Result.IsCompleted);
        cluster.ProcessOf(leader).DiskHangsUntil = TimeSpan.Zero;
        Assert.Equal(Refusal.None, cluster.Until(own).Refusal);
        Assert.Equal(leader, cluster.Leader);
    }

    [Fact]
    public void Reads_go_on_for_three_election_timeouts_while_all_disks_hang_and_the_leader_stays()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, term) = (cluster.Leader, TermOf(cluster));
        Hang(cluster, Long, 0, 1, 2);
        var put = cluster[leader].Put("a", "1");
        cluster.Pass(TimeSpan.FromSeconds(2.9));

        Assert.All(Enumerable.Range(0, 3), member => Assert.Equal(Refusal.None, cluster.ReadIndex(member).Refusal));
        Assert.False(put.Result.IsCompleted);
        cluster.Pass(TimeSpan.FromSeconds(0.3));
        Assert.All(Enumerable.Range(0, 3), member => Assert.Equal(Refusal.Timeout, cluster.ReadIndex(member).Refusal));

        Hang(cluster, TimeSpan.Zero, 0, 1, 2);
        Assert.Equal(Refusal.None, cluster.Put(leader, "b", "1").Refusal);
        Assert.Equal(term, TermOf(cluster));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void A_leader_whose_disk_hangs_hands_over_within_an_election_timeout_and_loses_no_forwarded_put(int size)
    {
        using var cluster = TestCluster.Found(size);
        var (old, follower) = (cluster.Leader, cluster.Follower);
        cluster.ProcessOf(old).DiskHangsUntil = Long;
        var began = cluster.Time.GetTimestamp();

        var puts = PutFor(cluster, follower, TimeSpan.FromSeconds(1), every: Milliseconds(0.7));
        Assert.NotEqual(old, cluster.Leader);
        Assert.NotEqual(-1, cluster.Leader);
        Assert.All(puts, put => Assert.Equal(Refusal.None, cluster.Until(put).Refusal));
        Assert.InRange(cluster.Time.GetElapsedTime(began).TotalSeconds, 1, 1.2);
    }

    [Fact]
    public void A_leader_whose_disk_hangs_tries_another_follower_if_the_first_does_not_take_over()
    {
        using var cluster = TestCluster.Found(5);
        var old = cluster.Leader;
        cluster.ProcessOf(old).DiskHangsUntil = Long;
        _ = cluster[old].Put("a", "1");
        cluster.StepUntil(() => !cluster[old].Member.RaftLoop.Node.Core.Transferee.IsNone);
        var first = cluster[old].Member.RaftLoop.Node.Core.Transferee;
        var lost = Enumerable.Range(0, 5).Single(member => cluster[member].Member.Id == first);
        cluster.ProcessOf(lost).Pause(TimeSpan.FromSeconds(10), stopsClock: false);

        cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.DoesNotContain(cluster.Leader, new[] { old, lost, -1 });
        Assert.Equal(2, cluster[old].Member.HandOver.Counts[(int)HandOverReason.HungDisk]);
    }

    [Fact]
    public void A_leader_stays_if_its_followers_only_finished_a_write_just_before_their_disks_stalled_too()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, term) = (cluster.Leader, TermOf(cluster));
        cluster.ProcessOf(leader).DiskHangsUntil = Long;
        Assert.Equal(Refusal.None, cluster.Put(cluster.Follower, "a", "1").Refusal);
        Hang(cluster, Long, 0, 1, 2);
        cluster.Pass(TimeSpan.FromSeconds(3));
        Hang(cluster, TimeSpan.Zero, 0, 1, 2);

        cluster.UntilEqual();
        var committed = cluster[leader].Member.CommittedIndex;
        cluster.Pass(TimeSpan.FromSeconds(10));
        Assert.Equal((term, committed), (TermOf(cluster), cluster[leader].Member.CommittedIndex));
    }

    [Fact]
    public void A_hung_leader_hands_over_in_time_although_nothing_commits_without_its_disk()
    {
        using var cluster = TestCluster.Found(3);
        var (old, current) = (cluster.Leader, cluster.Follower);
        cluster.ProcessOf(3 - old - current).Pause(Milliseconds(850), stopsClock: true);
        cluster.ProcessOf(old).DiskHangsUntil = Long;
        var put = cluster[current].Put("a", "1");

        cluster.Pass(Milliseconds(950));
        Assert.Equal(current, cluster.Leader);
        Assert.Equal(Refusal.None, cluster.Until(put).Refusal);
    }

    [Fact]
    public void Short_stalls_of_each_leader_stop_moving_the_lead_and_are_forgotten_after_hours()
    {
        using var cluster = TestCluster.Found(3);
        var term = TermOf(cluster);
        for (var stall = 0; stall < 10; stall++)
        {
            StallLeader(cluster);
        }

        Assert.InRange(TermOf(cluster).Value - term.Value, 2UL, 3UL);
        term = TermOf(cluster);
        Enumerable.Range(0, 3).ToList().ForEach(member => cluster.ProcessOf(member).Pause(2 * Long, stopsClock: false));
        cluster.Pass((2 * Long) + TimeSpan.FromSeconds(1));
        StallLeader(cluster);
        Assert.Equal(term.Next, TermOf(cluster));

        static void StallLeader(TestCluster cluster)
        {
            var leader = cluster.Leader;
            Hang(cluster, 10 * Long, leader);
            PutFor(cluster, cluster.Follower, Milliseconds(1000), every: Milliseconds(100));
            Hang(cluster, TimeSpan.Zero, leader);
            cluster.Pass(TimeSpan.FromSeconds(2));
        }
    }

    [Fact]
    public void One_slow_burst_after_a_quiet_time_moves_nothing()
    {
        using var cluster = TestCluster.Found(3);
        var term = TermOf(cluster);
        cluster.Pass(TimeSpan.FromSeconds(30));
        cluster.ProcessOf(cluster.Leader).Pace = new SimPace { Disk = Milliseconds(30) };
        PutFor(cluster, cluster.Follower, TimeSpan.FromSeconds(4), every: Milliseconds(5));
        cluster.Pass(TimeSpan.FromSeconds(30));
        Assert.Equal(term, TermOf(cluster));
    }

    [Fact]
    public void A_leader_whose_disk_is_behind_does_not_expire_a_lease_that_its_followers_have_granted_again()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, follower) = (cluster.Leader, cluster.Follower);
        cluster.Until(cluster[follower].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 5)));
        cluster.Pass(TimeSpan.FromSeconds(4.7));
        Hang(cluster, Long, leader);
        Assert.Equal(Refusal.None, cluster.Until(cluster[follower].Ask(InternalRequestKind.LeaseRevoke, [8, 1])).Refusal);
        Assert.Equal(Refusal.None, cluster.Until(cluster[follower].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 60))).Refusal);
        cluster.Pass(Milliseconds(500));
        Hang(cluster, TimeSpan.Zero, leader);

        cluster.Pass(TimeSpan.FromSeconds(10));
        Assert.All(cluster.Running, member => Assert.Equal(1, member.Member.Lessor.Count));
    }

    [Fact]
    public void A_leader_whose_disk_is_behind_writes_no_checkpoint_for_a_lease_that_its_followers_have_granted_again()
    {
        using var cluster = TestCluster.Found(3, static options => options with { LeaseCheckpoints = true });
        var (leader, follower) = (cluster.Leader, cluster.Follower);
        cluster.Until(cluster[follower].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 310)));
        cluster.Until(cluster[follower].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(2, 310)));

        // Checkpoints are due after five minutes.
        cluster.Pass(TimeSpan.FromSeconds(299.9));
        Hang(cluster, Long, leader);
        Assert.Equal(Refusal.None, cluster.Until(cluster[follower].Ask(InternalRequestKind.LeaseRevoke, [8, 1])).Refusal);
        Assert.Equal(Refusal.None, cluster.Until(cluster[follower].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 600))).Refusal);
        cluster.Pass(Milliseconds(700));
        Hang(cluster, TimeSpan.Zero, leader);
        cluster.Pass(TimeSpan.FromSeconds(2));

        // The next leader counts down from the checkpoints, and the other lease has got its own.
        cluster.Stop(leader);
        cluster.Pass(TimeSpan.FromSeconds(30));
        Assert.All(cluster.Running, member => Assert.Equal([new LeaseId(1)], member.Member.Lessor.Leases()));
    }

    [Fact]
    public void A_revocation_that_was_cut_from_the_log_does_not_keep_its_lease_alive()
    {
        using var cluster = TestCluster.Found(3);
        var old = cluster.Leader;
        cluster.Until(cluster[old].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 20)));
        var id = cluster[old].Member.Id;
        cluster.Network.Isolate(id, cluster.Running.Select(member => member.Member.Id));
        PutFor(cluster, old, Milliseconds(50), every: Milliseconds(1));
        cluster.Until(cluster[old].Ask(InternalRequestKind.LeaseRevoke, [8, 1]));
        cluster.Network.Heal();
        cluster.UntilEqual();
        Assert.Equal(Refusal.None, cluster.Wait(cluster[cluster.Leader].Member.MoveLeaderAsync(id, CancellationToken.None)));
        Assert.Equal(1, cluster[old].Member.Lessor.Count);

        cluster.Pass(TimeSpan.FromSeconds(23));
        Assert.Equal(0, cluster[old].Member.Lessor.Count);
    }

    [Fact]
    public void Many_leases_expire_in_time_while_their_revocations_wait_for_slow_disks()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, random) = (cluster.Leader, new Prng(1));
        var grants = Enumerable.Range(0, 4000).Select(_ => cluster[leader].Ask(
            InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1 + random.Next(int.MaxValue - 1), 5))).ToList();
        cluster.Until(grants[^1]);
        cluster.Pass(TimeSpan.FromSeconds(4.5));
        cluster.Running.Select((_, member) => cluster.ProcessOf(member)).ToList().ForEach(one => one.Pace = new SimPace { Disk = Milliseconds(100) });

        cluster.Pass(TimeSpan.FromSeconds(4));
        Assert.Equal(0, cluster[leader].Member.Lessor.Count);
    }

    [Fact]
    public void A_leader_takes_forwarded_proposals_in_rounds_too()
    {
        const int Megabyte = 1 << 20;
        using var cluster = TestCluster.Found(5);
        var (leader, value) = (cluster.Leader, new string('v', Megabyte));
        Hang(cluster, Long, 0, 1, 2, 3, 4);
        var puts = Enumerable.Range(0, 80).Where(put => put % 5 != leader).Select(put => cluster[put % 5].Put("k", value)).ToList();
        var most = 0L;
        cluster.Pass(TimeSpan.FromSeconds(1));
        Hang(cluster, TimeSpan.Zero, 0, 1, 2, 3, 4);

        cluster.StepUntil(() =>
        {
            most = Math.Max(most, cluster[leader].Member.RaftLoop.Writes.Bytes);
            return puts.TrueForAll(put => put.Result.IsCompleted);
        });
        Assert.InRange(most, Megabyte, MemberLimits.UnwrittenProposalBytesMax + MemberLimits.RoundBytesMax + Megabyte);
        Assert.All(puts, put => Assert.Equal(Refusal.None, cluster.Until(put).Refusal));
    }

    [Fact]
    public void The_entry_that_tries_the_followers_does_not_extend_leases()
    {
        using var cluster = TestCluster.Found(3);
        var leader = cluster.Leader;
        cluster.Until(cluster[leader].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 5)));
        var committed = cluster[leader].Member.CommittedIndex;
        cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.ProcessOf(leader).DiskHangsUntil = Long;
        _ = cluster[leader].Put("a", "1");
        cluster.Pass(Milliseconds(600));
        cluster.ProcessOf(leader).DiskHangsUntil = TimeSpan.Zero;
        Assert.Equal(committed + 2, cluster[leader].Member.CommittedIndex);

        cluster.Pass(TimeSpan.FromSeconds(1.7));
        Assert.Equal(0, cluster[leader].Member.Lessor.Count);
    }

    [Theory]
    [InlineData(50, 1, true)]
    [InlineData(200, 10, true)]
    [InlineData(1, 0.1, false)] // Too little to gain.
    [InlineData(20, 10, false)]
    [InlineData(10, 10, false)]
    [InlineData(300, 300, false)]
    public void A_leader_hands_over_only_if_its_disk_stays_far_slower(double own, double others, bool handsOver)
    {
        using var cluster = TestCluster.Found(3);
        var (leader, term) = (cluster.Leader, TermOf(cluster));
        for (var member = 0; member < 3; member++)
        {
            cluster.ProcessOf(member).Pace = new SimPace { Disk = Milliseconds(member == leader ? own : others) };
        }

        var puts = PutFor(cluster, cluster.Follower, TimeSpan.FromSeconds(25), every: Milliseconds(20));

        Assert.Equal(handsOver ? term.Next : term, TermOf(cluster));
        Assert.All(puts, put => Assert.Equal(Refusal.None, cluster.Until(put).Refusal));
    }

    [Fact]
    public void A_follower_whose_disk_hangs_does_not_campaign()
    {
        using var cluster = TestCluster.Found(3, static options => options with { PreVote = false });
        var (leader, hung, term) = (cluster.Leader, cluster.Follower, TermOf(cluster));
        cluster.ProcessOf(hung).DiskHangsUntil = Long;
        cluster.Put(leader, "a", "1");
        cluster.ProcessOf(leader).Pause(TimeSpan.FromSeconds(10), stopsClock: true);
        cluster.ProcessOf(3 - leader - hung).Pause(TimeSpan.FromSeconds(10), stopsClock: true);

        cluster.Pass(TimeSpan.FromSeconds(9));
        Assert.Equal(term, cluster[hung].Member.Term);
    }

    [Fact]
    public void Unwritten_entries_stop_at_their_limits_and_are_written_when_the_disks_are_back()
    {
        const int Megabyte = 1 << 20;
        using var cluster = TestCluster.Found(3);
        var (leader, follower, value) = (cluster.Leader, cluster.Follower, new string('v', Megabyte));
        Hang(cluster, Long, 0, 1, 2);
        var puts = Enumerable.Range(0, 40).Select(_ => cluster[leader].Put("k", value)).ToList();
        cluster.Pass(TimeSpan.FromSeconds(2));

        // The leader takes no more proposals, but still confirms reads.
        var limit = MemberLimits.UnwrittenProposalBytesMax;
        Assert.InRange(cluster[leader].Member.RaftLoop.Writes.Bytes, limit, limit + MemberLimits.RoundBytesMax + Megabyte);
        Assert.Equal(Refusal.None, cluster.ReadIndex(follower).Refusal);
        Hang(cluster, TimeSpan.Zero, 0, 1, 2);
        Assert.All(puts, put => Assert.Equal(Refusal.None, cluster.Until(put).Refusal));
        cluster.UntilEqual();
    }

    // A leader of Go etcd sends up to 512 messages without an acknowledgement, whatever their size.
    [Fact]
    public void A_follower_whose_disk_hangs_stops_taking_entries_at_its_limit()
    {
        const int Megabyte = 1 << 20;
        using var cluster = TestCluster.Found(3);
        cluster.UntilEqual();
        var (hung, follower, term) = (cluster.Follower, cluster[cluster.Follower].Member, TermOf(cluster));
        var (first, data) = (follower.RaftLoop.Node.LastIndex, new byte[Megabyte]);
        var append = new Message { Type = MessageType.App, From = follower.Leader, To = follower.Id, Term = term, LogTerm = term };
        cluster.Network.Filter = static _ => false;
        Hang(cluster, Long, hung);
        for (var last = first; last < first + 80; last = last.Next)
        {
            cluster.HostOf(cluster[hung]).Receive(
                append with { Index = last, Entries = new Entry[] { new(term, last.Next, EntryType.Normal, data) } });
            cluster.Settle();
        }

        Assert.InRange(follower.RaftLoop.Writes.Bytes, MemberLimits.UnwrittenBytesMax, MemberLimits.UnwrittenBytesMax + Megabyte);
        Hang(cluster, TimeSpan.Zero, hung);
        cluster.Settle();
        Assert.Equal((0, first + 80), (follower.RaftLoop.Writes.Bytes, follower.RaftLoop.Node.DurableIndex));
    }

    private static TimeSpan Milliseconds(double count) => TimeSpan.FromMilliseconds(count);

    private static Term TermOf(TestCluster cluster) => cluster.Running.Max(member => member.Member.Term);

    private static void Hang(TestCluster cluster, TimeSpan until, params int[] members) =>
        Array.ForEach(members, member => cluster.ProcessOf(member).DiskHangsUntil = until);

    private static List<ReplyWaiter> PutFor(TestCluster cluster, int member, TimeSpan time, TimeSpan every)
    {
        List<ReplyWaiter> puts = [];
        while (puts.Count < time / every)
        {
            puts.Add(cluster[member].Put("k", "v"));
            cluster.Pass(every);
        }

        return puts;
    }
}
