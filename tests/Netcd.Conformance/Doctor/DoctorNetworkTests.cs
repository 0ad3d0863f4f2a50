using Netcd.Conformance.Cluster;
using Netcd.Conformance.Cluster.Load;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Takeover;

namespace Netcd.Conformance.Doctor;

/// <summary>Healthy clusters, and those whose links are slow.</summary>
public sealed class DoctorNetworkTests
{
    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_healthy_cluster_has_no_finding_idle_or_under_load(string kind)
    {
        await using var cluster = await EtcdCluster.StartAsync(
            ClusterOptions.Of(Enum.Parse<ServerKind>(kind), 3) with { Tls = true, Flags = [DoctorRun.NoSyncs] });
        var idle = await DoctorRun.OfAsync(cluster);
        var load = new WriteLoad(cluster, writersPerMember: 4);
        load.Start();
        var busy = await DoctorRun.OfAsync(cluster);
        await load.StopAsync();

        idle.IsHealthy();
        busy.IsHealthy();
        Assert.NotEmpty(load.Acknowledged);
        Assert.Equal(["open-peer-port"], idle.Each("notes", "rule"));
        Assert.Equal(
            ["the certificates of other clients", "backups"],
            idle.Each("notChecked", "subject").Where(one => !one.Contains("disk", StringComparison.Ordinal)));
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_delayed_member_has_slow_round_trips_and_is_cut_off_if_nothing_arrives(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 3, ClusterOptions.SteadyLeader);
        await using var proxy = await DelayingProxy.BeforeAsync(cluster, cluster.Members[2]);
        await cluster.MoveLeaderAsync(cluster.Members[0]);

        proxy.Delay = TimeSpan.FromMilliseconds(200);
        (await DoctorRun.OfAsync(cluster)).Names(1, "slow-network", "between m3 and the leader");

        proxy.Delay = TimeSpan.FromHours(1);
        (await DoctorRun.OfAsync(cluster)).Names(1, "cut-off", "m3 is cut off");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_member_that_gets_its_entries_late_is_behind(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 1, MemberSteps.AtOnce);
        var leader = cluster.Members[0];
        await using var proxy = await DelayingProxy.BeforeAsync(cluster, leader);
        await MemberSteps.JoinAsync(cluster, leader, Enum.Parse<ServerKind>(kind), isLearner: true);

        proxy.Delay = TimeSpan.FromHours(1);
        await leader.Client.PutAsync("k", "v");

        (await DoctorRun.OfAsync(cluster)).Names(1, "behind", "m2 is behind");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_leader_that_keeps_changing_is_a_warning(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 3);
        for (var move = 0; move < 5; move++)
        {
            await cluster.MoveLeaderAsync(cluster.Members[move % 3]);
        }

        (await DoctorRun.OfAsync(cluster)).Names(1, "leader-changes", "new leaders");
    }
}
