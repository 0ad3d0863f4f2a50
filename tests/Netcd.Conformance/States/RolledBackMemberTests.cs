using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.States;

/// <summary>
/// A member that goes back to older data on purpose, and hears from its old leader before that is stopped. It exits like one that has lost
/// its data, but the new cluster must form all the same.
/// </summary>
public sealed class RolledBackMemberTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task Restored_members_form_a_cluster_although_one_has_met_the_old_leader(ServerKind kind)
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 3) with { Flags = [ClusterOptions.SteadyLeader] });
        var (leader, first, second) = await WriteAsync(cluster);
        await cluster.Ctl(leader).OkAsync("snapshot", "save", cluster.PathOf("backup.db"));
        await first.Client.PutAsync("key", "later");

        await RestoreAsync(first);
        first.Launch();
        Assert.Equal(2, await first.Server.WaitForExitAsync());
        await leader.KillAsync();
        await RestoreAsync(second);
        await Task.WhenAll(first.StartAsync(), second.StartAsync()).WaitAsync(Limit);

        Assert.Equal("saved\n", await cluster.Ctl(first).OkAsync("get", "key", "--print-value-only"));

        async Task RestoreAsync(ManagedMember member)
        {
            await member.KillAsync();
            member.LoseDisk();
            _ = (await ProcessRunner.RunAsync(kind == ServerKind.Go ? Programs.GoEtcdutl : Programs.NetcdUtl, [
                "snapshot", "restore", cluster.PathOf("backup.db"), $"--data-dir={member.DataDirectory}", $"--name={member.Name}",
                $"--initial-cluster={member.InitialCluster}", $"--initial-advertise-peer-urls={member.PeerUrl}",
                .. member.Arguments.Where(static flag => flag.StartsWith("--initial-cluster-token=", StringComparison.Ordinal))])).Success;
        }
    }

    [Fact]
    public async Task Old_copies_of_directories_elect_no_leader_until_the_operator_deletes_the_mark()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = [ClusterOptions.SteadyLeader] });
        var (leader, first, second) = await WriteAsync(cluster);
        foreach (var member in new[] { first, second })
        {
            await member.StopAsync();
            _ = (await ProcessRunner.RunAsync("cp", ["-a", "--sparse=always", member.DataDirectory, cluster.PathOf($"old-{member.Name}")])).Success;
            await member.StartAsync();
        }

        await first.Client.PutAsync("key", "later");
        await RollBackAsync(first);
        first.Launch();
        Assert.Equal(2, await first.Server.WaitForExitAsync());
        await leader.KillAsync();
        await RollBackAsync(second);
        first.Launch();
        await first.Server.WaitForLogAsync("stop them all, and delete member/lost-entries", Limit);

        await first.StopAsync();
        File.Delete($"{first.DataDirectory}/member/lost-entries");
        await Task.WhenAll(first.StartAsync(), second.StartAsync()).WaitAsync(Limit);

        Assert.Equal("saved\n", await cluster.Ctl(first).OkAsync("get", "key", "--print-value-only"));

        async Task RollBackAsync(ManagedMember member)
        {
            await member.KillAsync();
            member.LoseDisk();
            Directory.Move(cluster.PathOf($"old-{member.Name}"), member.DataDirectory);
        }
    }

    private static async Task<(ManagedMember Leader, ManagedMember First, ManagedMember Second)> WriteAsync(EtcdCluster cluster)
    {
        await cluster.MoveLeaderAsync(cluster.Members[0]);
        await cluster.Members[1].Client.PutAsync("key", "saved");
        return (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
    }
}
