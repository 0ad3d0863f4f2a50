using Netcd.Live.Reclaiming;

namespace Netcd.Live.Tests.Reclaiming;

/// <summary>Each case changes a cluster whose first member leads, and whose files are full of old revisions.</summary>
public sealed class ReclaimPlannerTests
{
    private const long Megabyte = 1_000_000;

    private static readonly StoreContents History = new()
    {
        HasAllKeys = true,
        Keys = 10,
        LiveBytes = Megabyte,
        OldRevisions = 900,
        OldBytes = 95 * Megabyte,
    };

    [Fact]
    public void A_full_cluster_is_compacted_and_defragmented_with_the_leader_last()
    {
        var plan = Plan(Cluster(3));
        Assert.Equal("compact 1000, defragment m2 m3 m1, disarm", Steps(plan));
        Assert.Equal(SpaceCause.OldRevisions, plan.Cause);
    }

    [Theory]
    [InlineData(100, 0, "compact 900, defragment m1, disarm")]
    [InlineData(100, 900, "defragment m1, disarm")]
    [InlineData(long.MaxValue, 0, "defragment m1, disarm")]
    public void Recent_revisions_can_be_kept(long kept, long compacted, string steps)
    {
        var plan = Plan(Cluster(1), History with { CompactRevision = compacted }, new() { KeptRevisions = kept });
        Assert.Equal((steps, true), (Steps(plan), plan.KeepsHistory));
    }

    [Fact]
    public void Without_a_compaction_only_members_with_free_pages_are_defragmented()
    {
        var cluster = Change(Cluster(3, quota: 1000), "m3", one => one with { InUseBytes = 50 * Megabyte });
        var plan = Plan(cluster with { NoSpaceAlarms = [] }, History, new() { OnlyDefragments = true });
        Assert.Equal("defragment m3", Steps(plan));
    }

    [Theory]
    [InlineData(true, "disarm")]
    [InlineData(false, "")]
    public void Steps_that_gain_nothing_are_skipped(bool hasAlarm, string steps)
    {
        var contents = History with { LiveBytes = 95 * Megabyte, OldBytes = 1000, OldRevisions = 2 };
        var cluster = Cluster(3, quota: 1000) with { NoSpaceAlarms = hasAlarm ? [1] : [] };
        Assert.Equal(steps, Steps(Plan(cluster, contents)));
    }

    [Fact]
    public void Pages_that_an_earlier_compaction_has_emptied_count_as_a_gain()
    {
        var contents = History with { CompactRevision = 1000, OldBytes = 0, OldRevisions = 0 };
        Assert.Equal("defragment m1", Steps(Plan(Cluster(1, quota: 1000) with { NoSpaceAlarms = [] }, contents)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_history_stays_if_live_keys_fill_the_store(bool hasAllKeys)
    {
        var plan = Plan(Cluster(3), new StoreContents { HasAllKeys = hasAllKeys, LiveBytes = 91 * Megabyte });
        Assert.Equal(("LiveKeys", SpaceCause.LiveKeys), (Steps(plan), plan.Cause));
    }

    [Fact]
    public void Keys_that_are_not_in_the_file_yet_count_against_the_quota()
    {
        var cluster =
            Change(Cluster(1), "m1", one => one with { FileBytes = 80 * Megabyte, InUseBytes = 80 * Megabyte });
        var contents = History with { LiveBytes = 99 * Megabyte, OldBytes = 0, OldRevisions = 0 };
        Assert.Equal("LiveKeys", Steps(Plan(cluster, contents)));
    }

    [Fact]
    public void A_partial_scan_names_no_cause_and_skips_no_step()
    {
        var plan = Plan(Cluster(1), new StoreContents { LiveBytes = Megabyte });
        Assert.Equal(("compact 1000, defragment m1, disarm", SpaceCause.Unknown), (Steps(plan), plan.Cause));
    }

    [Theory]
    [InlineData(3, "MemberDown")]
    [InlineData(4, "MemberDown")]
    [InlineData(5, "compact 1000, defragment m3 m4 m5 m1, MemberDown")]
    public void A_failed_voter_keeps_the_alarm_and_no_pause_may_cost_the_quorum(int size, string steps) =>
        Assert.Equal(steps, Steps(Plan(Change(Cluster(size), "m2", one => one with { Failure = "refused" }))));

    [Theory]
    [InlineData(100, "compact 1000, defragment m2 m1, FullLearner")]
    [InlineData(10, "compact 1000, defragment m2 m1, disarm")]
    public void A_learner_is_not_defragmented_and_keeps_the_alarm_if_it_is_full(long file, string steps) =>
        Assert.Equal(
            steps,
            Steps(Plan(Change(Cluster(3), "m3", one => one with { IsLearner = true, FileBytes = file * Megabyte }))));

    [Theory]
    [InlineData(0, "compact 1000, defragment m1, UnknownQuota")]
    [InlineData(-1, "compact 1000, defragment m1, disarm")]
    public void The_alarm_stays_if_the_quota_is_unknown(long quota, string steps) =>
        Assert.Equal(steps, Steps(Plan(Cluster(1, quota))));

    [Fact]
    public void A_refused_cluster_gets_no_steps() =>
        Assert.Equal("Denied", Steps(Plan(Cluster(3) with { Refusal = new(ReclaimObstacleKind.Denied, "") })));

    private static ReclaimPlan Plan(
        ClusterSpace cluster, StoreContents? contents = null, ReclaimOptions? options = null) =>
        ReclaimPlanner.Plan(cluster, contents ?? History, options ?? new());

    private static ClusterSpace Cluster(int size, long quota = 100) => new(
        1,
        [
            .. Enumerable.Range(1, size).Select(number => new MemberSpace((ulong)number, $"m{number}")
            {
                IsLeader = number == 1,
                FileBytes = 100 * Megabyte,
                InUseBytes = 99 * Megabyte,
                QuotaBytes = quota * Megabyte,
                Revision = 1000,
            }),
        ])
    {
        NoSpaceAlarms = [1],
    };

    private static ClusterSpace Change(ClusterSpace cluster, string name, Func<MemberSpace, MemberSpace> change) =>
        cluster with { Members = [.. cluster.Members.Select(one => one.Name == name ? change(one) : one)] };

    private static string Steps(ReclaimPlan plan) => string.Join(", ", new[]
    {
        plan.CompactAt > 0 ? $"compact {plan.CompactAt}" : null,
        plan.Defragments.Count > 0 ? $"defragment {string.Join(' ', plan.Defragments)}" : null,
        plan.Disarms ? "disarm" : null,
        plan.Obstacle?.Kind.ToString(),
    }.OfType<string>());
}
