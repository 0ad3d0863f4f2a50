using Netcd.Server.Loops.Leading;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Leading;

/// <summary>Whatever the reason, the lead goes only to a member that can be elected and can use it.</summary>
public sealed class SuccessorTests
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    [Theory]
    [InlineData(1, 0, 150)]
    [InlineData(1, 0, 2500)]
    [InlineData(0, -1, 150)]
    [InlineData(0, -1, 2500)]
    public void A_preferred_member_with_a_slow_disk_takes_the_lead_only_when_that_has_recovered(int own, int others, int milliseconds)
    {
        using var cluster = Found(3, own, others);
        cluster.Stop(0);
        cluster.Until(() => cluster.Leader > 0);
        cluster.Start(0);
        Slow(cluster, 0, milliseconds);
        var term = cluster[1].Member.Term;

        Write(cluster, 1, seconds: 1);
        cluster.Pass(Seconds(120));
        Assert.Equal(term, cluster[1].Member.Term);

        // No client writes, so the members must find that out by themselves.
        Slow(cluster, 0, 0);
        cluster.Pass(Seconds(15));
        Assert.Equal(0, cluster.Leader);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, -1)]
    public void A_priority_moves_nothing_while_no_quorum_can_write(int own, int others)
    {
        // Found by the simulator with seed 110000034.
        using var cluster = Found(3, own, others);
        cluster.Until(() => cluster.Leader == 0);
        cluster.Wait(cluster[0].Member.MoveLeaderAsync(cluster[1].Member.Id, default));
        cluster.Pass(Seconds(0.5));
        cluster.ProcessOf(1).DiskHangsUntil = cluster.ProcessOf(2).DiskHangsUntil = Long;
        var term = cluster[1].Member.Term;

        Write(cluster, 0, seconds: 20);
        Assert.Equal((1, term), (cluster.Leader, cluster[0].Member.Term));
        cluster.ProcessOf(1).DiskHangsUntil = cluster.ProcessOf(2).DiskHangsUntil = TimeSpan.Zero;
        cluster.Until(() => cluster.Leader == 0);
    }

    [Fact]
    public void A_slow_leader_hands_over_as_quickly_the_second_time()
    {
        using var cluster = TestCluster.Found(3);
        var (slow, client) = (cluster.Leader, cluster.Follower);
        for (var round = 0; round < 4; round++)
        {
            cluster.ProcessOf(slow).DiskHangsUntil = Long;
            Write(cluster, client, seconds: 1.1);
            Assert.DoesNotContain(cluster.Leader, new[] { slow, -1 });

            cluster.ProcessOf(slow).DiskHangsUntil = TimeSpan.Zero;
            cluster.UntilEqual();
            Assert.Equal(Refusal.None, cluster.Wait(cluster[cluster.Leader].Member.MoveLeaderAsync(cluster[slow].Member.Id, default)));
            cluster.Pass(Seconds(1));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_stop_passes_over_a_follower_whose_disk_hangs(int offset)
    {
        using var cluster = TestCluster.Found(5);
        var (old, hung) = (cluster.Leader, new[] { (cluster.Leader + offset) % 5, (cluster.Leader + offset + 2) % 5 });
        Array.ForEach(hung, member => cluster.ProcessOf(member).DiskHangsUntil = Long);
        Write(cluster, old, seconds: 1);

        var handOver = cluster[old].Member.HandOverAsync(default);
        cluster.Pass(Seconds(0.1));

        Assert.True(handOver.IsCompletedSuccessfully);
        Assert.DoesNotContain(cluster.Leader, hung.Append(old).Append(-1));
    }

    [Fact]
    public void A_stop_does_not_wait_if_the_other_voters_stop_too()
    {
        using var cluster = TestCluster.Found(3);
        var (leader, term) = (cluster.Leader, cluster[0].Member.Term);
        var handOvers = new[] { 1, 2, 0 }.Select(offset => cluster[(leader + offset) % 3].Member.HandOverAsync(default)).ToList();

        cluster.Pass(Seconds(0.1));

        Assert.All(handOvers, handOver => Assert.True(handOver.IsCompletedSuccessfully));
        Assert.Equal(term, cluster[leader].Member.Term);
    }

    [Fact]
    public void A_hung_leader_hands_over_once_the_disks_of_the_others_are_back()
    {
        using var cluster = TestCluster.Found(3);
        var (old, others) = (cluster.Leader, new[] { (cluster.Leader + 1) % 3, (cluster.Leader + 2) % 3 });
        Array.ForEach([old, .. others], member => cluster.ProcessOf(member).DiskHangsUntil = Long);
        _ = cluster[old].Put("a", "1");
        cluster.Pass(Seconds(20));
        Assert.Equal(0, cluster[old].Member.HandOver.Counts[(int)HandOverReason.HungDisk]);

        Array.ForEach(others, member => cluster.ProcessOf(member).DiskHangsUntil = TimeSpan.Zero);
        cluster.Pass(Seconds(1));
        Assert.Contains(cluster.Leader, others);
    }

    [Theory]
    [InlineData(700)]
    [InlineData(900)]
    [InlineData(1100)]
    [InlineData(1500)]
    public void A_hung_leader_hands_over_although_the_election_needs_a_slow_follower(int milliseconds)
    {
        using var cluster = TestCluster.Found(3);
        var (old, quick) = (cluster.Leader, cluster.Follower);
        Slow(cluster, 3 - old - quick, milliseconds);
        cluster.ProcessOf(old).DiskHangsUntil = Long;

        // The timed entry and the vote may each wait for a sync that has just begun.
        Write(cluster, quick, seconds: 2 + (4 * milliseconds / 1000.0));

        Assert.Equal(quick, cluster.Leader);
    }

    [Fact]
    public void A_hung_leader_stays_beside_a_hung_follower_that_answers_although_a_request_to_it_has_failed()
    {
        using var cluster = TestCluster.Found(3);
        var (old, quick) = (cluster.Leader, cluster.Follower);
        cluster.TransportOf(old).HasFailedRequests = true;
        cluster.ProcessOf(old).DiskHangsUntil = cluster.ProcessOf(3 - old - quick).DiskHangsUntil = Long;

        Write(cluster, quick, seconds: 10);

        Assert.Equal(old, cluster.Leader);
    }

    [Fact]
    public void An_idle_leader_hands_over_if_its_disk_hangs_in_the_write_of_its_own_trial()
    {
        using var cluster = TestCluster.Found(3);
        var old = cluster.Leader;
        cluster.Pass(Seconds(2));
        cluster.ProcessOf(old).DiskHangsUntil = cluster.ProcessOf(old).Scheduler.Now + Seconds(0.7);
        _ = cluster[old].Put("k", "v");
        var durable = cluster[old].Member.RaftLoop.Node.DurableIndex;
        cluster.StepUntil(() => cluster[old].Member.RaftLoop.Node.DurableIndex > durable);
        cluster.ProcessOf(old).DiskHangsUntil = Long;
        Assert.Equal(old, cluster.Leader);

        cluster.Pass(Seconds(2));

        Assert.NotEqual(old, cluster.Leader);
        Assert.NotEqual(-1, cluster.Leader);
    }

    [Fact]
    public void A_hung_follower_does_not_keep_a_leader_that_cannot_reach_a_quorum_of_working_disks()
    {
        using var cluster = TestCluster.Found(5);
        var order = Enumerable.Range(cluster.Leader, 5).Select(member => member % 5).ToList();
        var ids = order.ConvertAll(member => cluster[member].Member.Id);
        cluster.ProcessOf(order[1]).DiskHangsUntil = Long;
        Write(cluster, order[0], seconds: 5);
        foreach (var far in ids[3..])
        {
            cluster.Network.Cut(ids[0], far);
            cluster.Network.Cut(far, ids[0]);
        }

        Write(cluster, order[2], seconds: 6);
        var put = cluster[order[2]].Put("a", "1");
        cluster.Pass(Seconds(0.1));

        Assert.True(put.Result.IsCompleted);
        Assert.Equal(Refusal.None, cluster.Until(put).Refusal);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, -1)]
    public void An_idle_cluster_with_priorities_writes_nothing_while_a_voter_is_down(int own, int others)
    {
        using var cluster = Found(3, own, others);
        cluster.Until(() => cluster.Leader == 0);
        cluster.Stop(2);
        cluster.Wait(cluster[0].Member.MoveLeaderAsync(cluster[1].Member.Id, default));
        cluster.Pass(Seconds(10));
        var committed = cluster[1].Member.CommittedIndex;

        cluster.Pass(Seconds(60));

        Assert.Equal(committed, cluster[1].Member.CommittedIndex);
    }

    private static TimeSpan Seconds(double count) => TimeSpan.FromSeconds(count);

    private static TestCluster Found(int size, int first, int others) =>
        TestCluster.Found(size, options => options with { LeaderPriority = options.Name == "m0" ? first : others });

    private static void Slow(TestCluster cluster, int member, double milliseconds) =>
        cluster.ProcessOf(member).Pace = new SimPace { Disk = TimeSpan.FromMilliseconds(milliseconds) };

    private static void Write(TestCluster cluster, int member, double seconds)
    {
        for (var put = 0; put < seconds * 20; put++)
        {
            _ = cluster[member].Put("k", "v");
            cluster.Pass(Seconds(0.05));
        }
    }
}
