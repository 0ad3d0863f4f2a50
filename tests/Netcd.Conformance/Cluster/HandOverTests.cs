using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Cluster;

/// <summary>A member of netcd moves the lead by itself, also if the other members run Go etcd.</summary>
public sealed class HandOverTests
{
    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Followers_write_without_a_leader_whose_disk_hangs_and_then_one_of_them_leads(ServerKind others)
    {
        using var directory = new TemporaryDirectory();
        using var gate = new DiskGate(directory.File("gate"));
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(ServerKind.Netcd, others, others) { Runner = gate.Runner, Flags = [ClusterOptions.SteadyLeader] });
        var (hung, follower) = (cluster.Members[0], cluster.Members[1]);
        cluster.ExpectFailures();
        await cluster.MoveLeaderAsync(hung);
        await hung.Client.PutAsync("k", "before");
        var before = await hung.Client.StatusAsync();

        gate.Stall(hung);
        await follower.Client.PutAsync("k", "during");
        await Eventually.UntilAsync("the member with the hung disk still leads", async () =>
            await cluster.LeaderAmongAsync(cluster.Members.Skip(1)) != hung);
        await follower.Client.PutAsync("k", "after");
        await hung.Server.WaitForLogAsync("the disk of the leader hangs; transferring leadership", TimeSpan.FromMinutes(1));
        Assert.Equal(before.Header.Revision, (await hung.Client.StatusAsync()).Header.Revision);

        gate.ResumeAll();
        await cluster.WaitHealthyAsync();
        await cluster.AssertSameHashesAsync();
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task The_lead_leaves_a_member_with_a_low_priority(ServerKind others)
    {
        await using var cluster = await StartAsync(others, "--leader-priority=-1");
        var distant = cluster.Members[0];
        await MoveLeadUntilPriorityActsAsync(cluster, distant);
        await Eventually.UntilAsync("the distant member still leads", async () => await cluster.LeaderAsync() != distant);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_member_with_a_high_priority_takes_the_lead(ServerKind others)
    {
        await using var cluster = await StartAsync(others, "--leader-priority=1");
        var preferred = cluster.Members[0];
        await MoveLeadUntilPriorityActsAsync(cluster, cluster.Members[1]);
        await Eventually.UntilAsync("the preferred member does not lead", async () => await cluster.LeaderAsync() == preferred);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_member_of_etcd_fails_its_health_check_while_the_disks_of_the_other_two_hang(int leader)
    {
        using var directory = new TemporaryDirectory();
        using var gate = new DiskGate(directory.File("gate"));
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(ServerKind.Go, ServerKind.Netcd, ServerKind.Netcd) { Runner = gate.Runner });
        var sound = cluster.Members[0];
        cluster.ExpectFailures();
        await cluster.MoveLeaderAsync(cluster.Members[leader]);

        gate.Stall(cluster.Members[1]);
        gate.Stall(cluster.Members[2]);
        await cluster.Ctl(sound).RunAsync("--command-timeout=4s", "put", "k", "v");
        await Eventually.UntilAsync("the member still looks healthy", async () =>
            (await cluster.Ctl(sound).RunAsync("--command-timeout=3s", "get", "health")).ExitCode != 0);

        gate.ResumeAll();
        await cluster.WaitHealthyAsync();
        await cluster.AssertSameHashesAsync();
    }

    private static Task<EtcdCluster> StartAsync(ServerKind others, string flag) => EtcdCluster.StartAsync(
        new ClusterOptions(ServerKind.Netcd, others, others) { FlagsOf = number => number == 1 ? [flag] : [] });

    // The lead moves on after an election timeout. On a busy machine, nobody may see the target lead.
    private static async Task MoveLeadUntilPriorityActsAsync(EtcdCluster cluster, ManagedMember target)
    {
        cluster.ExpectFailures();
        var (before, id) = (Actions(), (await target.Client.StatusAsync()).Header.MemberId);
        await Eventually.UntilAsync("the member with a priority has not acted", async () =>
        {
            if (await cluster.LeaderAsync() is var leader && leader != target && Actions() == before)
            {
                await cluster.Ctl(leader).RunAsync("--command-timeout=3s", "move-leader", $"{id:x}");
            }

            return Actions() > before;
        });

        int Actions() => cluster.Members[0].Server.Log.AsSpan().Count("a member with a higher --leader-priority");
    }
}
