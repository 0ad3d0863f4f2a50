using Netcd.Server.Tests.Cluster;
using Netcd.TestKit;

namespace Netcd.Server.Tests.Leading;

public sealed class LeaderPriorityTests
{
    [Theory]
    [InlineData(0, 0, 1, 2)]
    [InlineData(2, 1, 0, 0)]
    [InlineData(-1, 0, -1, 1)]
    [InlineData(-3, -2, -1, 2)]
    [InlineData(-1, 5, 0, 1)]
    public void The_lead_moves_to_the_highest_priority_and_stays(int first, int second, int third, int best)
    {
        using var cluster = Found(first, second, third);
        foreach (var other in Enumerable.Range(0, 3).Where(member => member != best))
        {
            MoveTo(cluster, other);
            cluster.Pass(TimeSpan.FromSeconds(20));
            Assert.Equal(best, cluster.Leader);
        }

        var term = cluster[best].Member.Term;
        cluster.Pass(TimeSpan.FromSeconds(200));
        Assert.Equal(term, cluster[best].Member.Term);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void Equal_priorities_move_nothing(int priority)
    {
        using var cluster = Found(priority, priority, priority);
        var term = cluster[0].Member.Term;
        cluster.Pass(TimeSpan.FromSeconds(30));
        Assert.Equal(term, cluster[0].Member.Term);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_member_with_a_negative_priority_lets_the_other_win_after_the_leader_is_lost(int distant)
    {
        using var cluster = Found([.. Enumerable.Range(0, 3).Select(member => member == distant ? -1 : 0)]);
        for (var round = 0; round < 6; round++)
        {
            var (lost, term) = (cluster.Leader, cluster[distant].Member.Term);
            cluster.Stop(lost);
            if (round % 2 == 0)
            {
                cluster.Running.ToList().ForEach(member => cluster.HostOf(member).ReportDisconnected(member.Member.Leader));
            }

            cluster.Until(() => cluster.Leader >= 0);
            Assert.Equal((3 - lost - distant, term.Next), (cluster.Leader, cluster[distant].Member.Term));
            cluster.Start(lost);
            cluster.Pass(TimeSpan.FromSeconds(5));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_with_a_negative_priority_leads_if_only_its_log_is_complete(bool preVote)
    {
        using var cluster = TestCluster.Found(
            3, options => options with { LeaderPriority = options.Name == "m0" ? -1 : 0, PreVote = preVote });
        var (leader, behind) = (cluster.Leader, 3 - cluster.Leader);
        cluster.Stop(behind);
        Assert.Equal(Refusal.None, cluster.Put(leader, "a", "1").Refusal);
        cluster.Stop(leader);
        cluster.Start(behind);

        cluster.Until(() => cluster.Leader == 0);
        var term = cluster[0].Member.Term;

        // Nobody wants the lead while a voter is out of reach.
        cluster.Pass(TimeSpan.FromSeconds(20));
        Assert.Equal((term, "1"), (cluster[0].Member.Term, cluster[behind].Get("a")));
        cluster.Start(leader);
        cluster.Until(() => cluster.Leader > 0);
    }

    [Fact]
    public void Members_with_a_negative_priority_replace_a_killed_leader_within_an_election_timeout()
    {
        using var cluster = Found(0, -1, -1);
        cluster.Until(() => cluster.Leader == 0);
        cluster.Stop(0);
        cluster.Running.ToList().ForEach(member => cluster.HostOf(member).ReportDisconnected(member.Member.Leader));
        cluster.Pass(TimeSpan.FromSeconds(0.5));
        Assert.InRange(cluster.Leader, 1, 2);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, -1)]
    public void A_preferred_member_whose_disk_is_slow_while_it_leads_takes_the_lead_less_and_less_often(int own, int others)
    {
        using var cluster = Found(own, others, others);
        cluster.Until(() => cluster.Leader == 0);
        var term = cluster[0].Member.Term;

        // It rests for one minute, for two, and then for four.
        for (var put = 0; put < 2000; put++)
        {
            cluster.ProcessOf(0).Pace = new SimPace { Disk = TimeSpan.FromMilliseconds(cluster.Leader == 0 ? 50 : 0) };
            _ = cluster[1].Put("k", "v");
            cluster.Pass(TimeSpan.FromMilliseconds(200));
        }

        Assert.Equal(5UL, cluster[0].Member.Term.Value - term.Value);
        cluster.ProcessOf(0).Pace = new SimPace();
        cluster.Until(() => cluster.Leader == 0);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, -1)]
    public void A_preferred_member_whose_disk_hangs_does_not_hold_up_writes(int own, int others)
    {
        using var cluster = Found(own, others, others);
        cluster.Until(() => cluster.Leader == 0);
        var term = cluster[0].Member.Term;
        cluster.ProcessOf(0).DiskHangsUntil = TimeSpan.FromHours(1);

        // It hands over, and its minute of rest passes.
        for (var round = 0; round < 900; round++)
        {
            var put = cluster[1].Put("k", "v");
            cluster.Pass(TimeSpan.FromMilliseconds(100));
            Assert.True(put.Result.IsCompleted, $"put {round} waits");
        }

        Assert.Equal(term.Next, cluster[1].Member.Term);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(0, -1)]
    public void The_lead_does_not_return_to_a_member_that_is_stopping(int own, int others)
    {
        using var cluster = Found(own, others, others);
        cluster.Until(() => cluster.Leader == 0);
        cluster.Wait(cluster[0].Member.HandOverAsync(CancellationToken.None));
        var term = cluster[0].Member.Term;
        cluster.Pass(TimeSpan.FromSeconds(30));
        Assert.Equal(term, cluster[0].Member.Term);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_stop_goes_on_as_soon_as_any_other_member_leads(int offset)
    {
        // In one of the cases, the hand-over has chosen the paused member.
        using var cluster = Found(0, 0, 0);
        var (old, paused, next) = (cluster.Leader, (cluster.Leader + offset) % 3, (cluster.Leader + 3 - offset) % 3);
        cluster.ProcessOf(paused).Pause(TimeSpan.FromSeconds(10), stopsClock: false);
        var handOver = cluster[old].Member.HandOverAsync(CancellationToken.None);
        cluster.Pass(TimeSpan.FromSeconds(1.2));
        MoveTo(cluster, next);
        cluster.Pass(TimeSpan.FromSeconds(0.1));
        Assert.True(handOver.IsCompletedSuccessfully);
        cluster.Pass(TimeSpan.FromSeconds(10));
    }

    private static TestCluster Found(params int[] priorities) =>
        TestCluster.Found(3, options => options with { LeaderPriority = priorities[options.Name[1] - '0'] });

    private static void MoveTo(TestCluster cluster, int member) => Assert.Equal(
        Refusal.None,
        cluster.Wait(cluster[cluster.Leader].Member.MoveLeaderAsync(cluster[member].Member.Id, CancellationToken.None)));
}
