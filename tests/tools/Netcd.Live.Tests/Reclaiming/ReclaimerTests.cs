using Netcd.Client;
using Netcd.Live.Reclaiming;
using Netcd.Proto.EtcdServer;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Live.Tests.Reclaiming;

/// <summary>With members in process, whose alarms are raised by hand.</summary>
public sealed class ReclaimerTests
{
    private const long Revision = 11;

    private static readonly ReclaimOptions Patient = new()
    {
        Timeout = TimeSpan.FromMinutes(1),
        ScanTimeout = TimeSpan.FromMinutes(2),
    };

    [Fact]
    public async Task The_compaction_is_at_the_planned_revision_and_alarms_of_removed_members_end()
    {
        await using var cluster = await StartAsync(1);
        await using var reclaimer = Open(cluster.Endpoints);
        var plan = await reclaimer.PlanAsync(CheckSentence, default);
        Assert.Equal((1, 9), (plan.Contents!.Keys, plan.Contents.OldRevisions));
        Assert.Equal(10, Assert.Single(plan.Contents.Rewritten).Writes);
        await cluster.Client.Kv.DeleteAsync("a/key");

        var result = await reclaimer.RunAsync(plan, CheckSentence, default);
        Assert.Equal((null, Revision, true), (result.Obstacle, result.CompactedAt, result.HasDisarmed));
        Assert.Single((await cluster.Client.Kv.GetAsync("a/key", new GetOptions { Revision = Revision })).Kvs);
        Assert.Empty((await cluster.Client.Maintenance.AlarmListAsync()).Alarms);
    }

    [Fact]
    public async Task A_later_compaction_by_another_client_is_no_failure()
    {
        await using var cluster = await StartAsync(1);
        await using var reclaimer = Open(cluster.Endpoints);
        var plan = await reclaimer.PlanAsync(CheckSentence, default);
        await cluster.Client.Kv.CompactAsync((await cluster.Client.Kv.DeleteAsync("a/key")).Header.Revision);
        var result = await reclaimer.RunAsync(plan, CheckSentence, default);
        Assert.Equal((null, true), (result.Obstacle, result.HasDisarmed));
    }

    [Fact]
    public async Task A_corrupt_alarm_is_refused_even_if_it_is_raised_after_the_plan()
    {
        await using var cluster = await StartAsync(1);
        await using var reclaimer = Open(cluster.Endpoints);
        var plan = await reclaimer.PlanAsync(CheckSentence, default);
        await RaiseAsync(cluster, 7, AlarmType.Corrupt);

        var result = await reclaimer.RunAsync(plan, CheckSentence, default);
        Assert.Equal((ReclaimObstacleKind.Corrupt, 0), (result.Obstacle?.Kind, result.CompactedAt));
        await AssertRefusedAsync(reclaimer, ReclaimObstacleKind.Corrupt);
        Assert.Equal(3, (await cluster.Client.Maintenance.AlarmListAsync()).Alarms.Count);
    }

    [Fact]
    public async Task Endpoints_of_different_clusters_are_refused()
    {
        await using var first = await StartAsync(1);
        await using var second = await StartAsync(1);
        await using var reclaimer = Open([.. first.Endpoints, .. second.Endpoints]);
        await AssertRefusedAsync(reclaimer, ReclaimObstacleKind.DifferentClusters);
    }

    [Fact]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task A_cluster_without_a_quorum_is_refused()
    {
        await using var cluster = await StartAsync(2);
        await cluster.Members[1].StopAsync();
        await using var reclaimer = Open(cluster.Endpoints, Patient with { Timeout = TimeSpan.FromSeconds(10) });
        await AssertRefusedAsync(reclaimer, ReclaimObstacleKind.NoQuorum);
    }

    [Fact]
    public async Task A_stop_lets_the_step_finish_and_another_run_completes_the_work()
    {
        await using var cluster = await StartAsync(3);
        await using var reclaimer = Open([cluster.Endpoints[0]]);
        using var stop = new CancellationTokenSource();
        var result = await reclaimer.RunAsync(
            await reclaimer.PlanAsync(CheckSentence, default),
            text =>
            {
                if (text.StartsWith("Defragmenting", StringComparison.Ordinal))
                {
                    stop.Cancel();
                }
            },
            stop.Token);
        Assert.Equal((ReclaimObstacleKind.Interrupted, false), (result.Obstacle?.Kind, result.HasDisarmed));
        Assert.False(Assert.Single(result.Defragmented).IsLeader);

        result = await reclaimer.RunAsync(await reclaimer.PlanAsync(CheckSentence, default), CheckSentence, default);
        Assert.Equal((null, 0, true), (result.Obstacle, result.CompactedAt, result.HasDisarmed));
    }

    [Fact]
    public async Task A_member_that_fails_after_the_plan_stops_the_run()
    {
        await using var cluster = await StartAsync(3);
        await using var reclaimer = Open(cluster.Endpoints, Patient with { RecoveryTimeout = TimeSpan.Zero });
        var plan = await reclaimer.PlanAsync(CheckSentence, default);
        var failed = plan.Defragments[1].Name;
        await cluster.Members.Single(member => member.Name == failed).StopAsync();

        var result = await reclaimer.RunAsync(plan, CheckSentence, default);
        Assert.Equal((ReclaimObstacleKind.MemberDown, 0), (result.Obstacle?.Kind, result.CompactedAt));
        Assert.Equal(failed, Assert.Single(result.Obstacle!.Members).Name);
        Assert.Empty(result.Defragmented);
    }

    private static void CheckSentence(string progress) => Assert.EndsWith(".", progress, StringComparison.Ordinal);

    private static Reclaimer Open(IReadOnlyList<string> endpoints, ReclaimOptions? options = null) =>
        new(new EtcdClientOptions { Endpoints = endpoints }, options ?? Patient);

    private static async Task AssertRefusedAsync(Reclaimer reclaimer, ReclaimObstacleKind kind)
    {
        var plan = await reclaimer.PlanAsync(CheckSentence, default);
        Assert.Equal((kind, false), (plan.Obstacle?.Kind, plan.HasSteps));
    }

    private static async Task<EtcdTestCluster> StartAsync(int members)
    {
        var cluster = await EtcdTestCluster.StartAsync(new EtcdTestClusterOptions { Members = members });
        for (var revision = 2; revision <= Revision; revision++)
        {
            await cluster.Client.Kv.PutAsync("a/key", new string('x', 50_000));
        }

        await RaiseAsync(cluster, 7, AlarmType.Nospace);
        await RaiseAsync(cluster, 8, AlarmType.Nospace);
        return cluster;
    }

    private static Task<AlarmResponse> RaiseAsync(EtcdTestCluster cluster, ulong member, AlarmType alarm) =>
        cluster.Client.Maintenance.AlarmAsync(
            new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = member, Alarm = alarm });
}
