using Netcd.Base;
using Netcd.Server.Tests.Cluster;
using Netcd.State.Machine.Requests;

namespace Netcd.Server.Tests.Leading;

/// <summary>A stalled disk fails reads, and with them the health checks. It costs no lease.</summary>
public sealed class StalledLeaseTests
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly LeaseId Renewed = new(1);

    [Theory]
    [InlineData(3, true, 3)]
    [InlineData(5, true, 5)]
    [InlineData(3, true, 2)]
    [InlineData(5, true, 3)]
    [InlineData(3, false, 2)]
    [InlineData(5, false, 3)]
    public void Without_a_quorum_of_working_disks_renewals_go_on_and_all_reads_fail(int size, bool withLeader, int stalled)
    {
        using var cluster = WithLeases(size, out var leader);
        var term = cluster[leader].Member.Term;
        var victims = Enumerable.Range(withLeader ? 0 : 1, stalled).Select(offset => (leader + offset) % size).ToList();
        victims.ForEach(member => cluster.ProcessOf(member).DiskHangsUntil = Long);
        _ = cluster[leader].Put("a", "1");

        RenewFor(cluster, seconds: 4);
        var reads = cluster.Running.Select(member => member.ReadIndex()).ToList();
        RenewFor(cluster, seconds: 9);
        Assert.All(reads, read => Assert.Equal(Refusal.Timeout, cluster.Until(read).Refusal));

        reads = [.. cluster.Running.Select(member => member.ReadIndex())];
        victims.ForEach(member => cluster.ProcessOf(member).DiskHangsUntil = TimeSpan.Zero);
        cluster.Pass(Second);
        Assert.All(reads, read => Assert.Equal(Refusal.None, cluster.Until(read).Refusal));
        Assert.Equal(term, cluster[leader].Member.Term);
        Assert.All(cluster.Running, member => Assert.Equal([Renewed], member.Member.Lessor.Leases()));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void The_time_in_which_the_leader_stood_still_does_not_count_against_a_lease(int size)
    {
        using var cluster = WithLeases(size, out var leader);
        Enumerable.Range(0, size).ToList().ForEach(member => cluster.ProcessOf(member).Pause(10 * Second, stopsClock: false));
        cluster.Pass(10.5 * Second);
        Assert.Equal(2, cluster[leader].Member.Lessor.Count);

        RenewFor(cluster, seconds: 3);
        Assert.Equal([Renewed], cluster[leader].Member.Lessor.Leases());
    }

    [Fact]
    public void The_only_voter_hears_renewals_while_its_disk_hangs_so_that_time_counts()
    {
        using var cluster = WithLeases(1, out var leader);
        cluster.ProcessOf(leader).DiskHangsUntil = Long;
        _ = cluster[leader].Put("a", "1");
        RenewFor(cluster, seconds: 10);
        cluster.ProcessOf(leader).DiskHangsUntil = TimeSpan.Zero;

        cluster.Pass(Second / 2);
        Assert.Equal([Renewed], cluster[leader].Member.Lessor.Leases());
    }

    [Fact]
    public void The_time_to_live_waits_for_the_disk_of_the_leader_only_with_the_keys()
    {
        using var cluster = WithLeases(3, out var leader);
        var follower = cluster[cluster.Follower].Member;
        cluster.ProcessOf(leader).DiskHangsUntil = Long;
        cluster.Put(cluster.Follower, "a", "1");

        var (plain, withKeys) = (follower.LeaseTimesAsync(Renewed, false, default).AsTask(), follower.LeaseTimesAsync(Renewed, true, default).AsTask());
        cluster.Pass(Second / 10);

        Assert.Equal((true, false), (plain.IsCompleted, withKeys.IsCompleted));
        Assert.Equal((Refusal.None, Refusal.None), (cluster.Wait(plain).Refusal, cluster.Wait(withKeys).Refusal));
    }

    [Fact]
    public void The_revocations_of_other_leases_hold_up_no_renewal_at_a_leader_that_is_behind()
    {
        using var cluster = WithLeases(3, out var leader);
        cluster.ProcessOf(leader).DiskHangsUntil = Long;
        cluster.Put(cluster.Follower, "a", "1");
        Enumerable.Range(0, 3).ToList().ForEach(member => cluster.ProcessOf(member).DiskHangsUntil = Long);
        for (var lease = 2; lease < 10_000; lease++)
        {
            _ = cluster[leader].Ask(InternalRequestKind.LeaseRevoke, Messages.Of((1, (long)lease)));
        }

        RenewFor(cluster, seconds: 6);
    }

    [Fact]
    public void A_new_leader_does_not_take_the_time_without_a_leader_for_a_stall()
    {
        using var cluster = TestCluster.Found(3);
        var (old, next) = (cluster.Leader, cluster.Follower);
        var (reader, nextId) = (3 - old - next, cluster[next].Member.Id);
        cluster.Network.Filter = message => message.To == nextId && message.Type == Raft.Messages.MessageType.App;
        _ = cluster[old].Put("a", "1");
        cluster.Settle();
        cluster.Stop(old);
        cluster.Pass(4 * Second);
        var read = cluster[reader].ReadIndex();
        cluster.Network.Filter = static _ => true;

        cluster.StepUntil(() => cluster.Leader == next);
        cluster.Pass(Second / 20);

        Assert.True(read.Result.IsCompleted);
        Assert.Equal(Refusal.None, cluster.Until(read).Refusal);
    }

    // Two leases of three seconds.
    private static TestCluster WithLeases(int size, out int leader)
    {
        var cluster = TestCluster.Found(size);
        leader = cluster.Leader;
        cluster.Until(cluster[leader].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(1, 3)));
        cluster.Until(cluster[leader].Ask(InternalRequestKind.LeaseGrant, Messages.LeaseGrant(2, 3)));
        cluster.UntilEqual();
        return cluster;
    }

    private static void RenewFor(TestCluster cluster, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            var renewals = cluster.Running.Select(member => member.Member.RenewLeaseAsync(Renewed, default).AsTask()).ToList();
            cluster.Pass(Second);
            Assert.All(renewals, renewal => Assert.True(renewal.IsCompleted, $"a renewal waits in second {second}"));
            Assert.All(renewals, renewal => Assert.Equal(Refusal.None, cluster.Wait(renewal).Refusal));
        }
    }
}
