using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Takeover;

/// <summary>
/// Data of etcd 3.4. It records the last entry in the database only with the next write of a key, and after a restore,
/// its database still has the members of the old cluster.
/// </summary>
public sealed class MembersOf34Tests
{
    private const ServerKind Old = ServerKind.Go3423;
    private const string Version = "3.4.23";

    [Fact]
    public async Task Netcd_starts_on_data_without_keys()
    {
        await using var cluster = await MemberSteps.StartAsync(Old);
        await cluster.Members[0].ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();
        await MemberSteps.AssertListedAsync(cluster);
    }

    [Fact]
    public async Task A_member_that_was_added_last_is_still_listed()
    {
        await using var cluster = await MemberSteps.StartAsync(Old);
        var first = cluster.Members[0];
        await first.Client.PutAsync("k", "v");
        var learner = await MemberSteps.AddAsync(cluster, first, Old, isLearner: true);
        await first.ReplaceAsync(ServerKind.Netcd);
        await learner.StartAsync();
        await MemberSteps.AssertListedAsync(cluster, learner);
    }

    [Fact]
    public async Task A_member_that_was_removed_last_is_not_listed()
    {
        await using var cluster = await MemberSteps.StartAsync(Old, Old);
        await cluster.Members[0].Client.PutAsync("k", "v");
        await MemberSteps.RemoveAsync(cluster, cluster.Members[0], cluster.Members[1]);
        await cluster.DropAsync(cluster.Members[1]);
        await cluster.Members[0].ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();
        await MemberSteps.AssertListedAsync(cluster);
    }

    [Fact]
    public async Task A_member_that_was_removed_before_a_restore_is_listed_again()
    {
        await using var cluster = await MemberSteps.StartAsync(Old, Old);
        var (first, second) = (cluster.Members[0], cluster.Members[1]);
        await MemberSteps.RemoveAsync(cluster, first, second);
        await RestoreAsync(cluster, first, token: "netcd-test");
        first.Kind = ServerKind.Go;
        second.Kind = ServerKind.Go;
        first.Launch();
        second.Launch();
        await cluster.WaitHealthyAsync();
        await first.Client.PutAsync("k", "v");

        await first.ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();
        await first.Client.PutAsync("k", "w");
        Assert.True(second.IsRunning);
        await MemberSteps.AssertListedAsync(cluster);
    }

    // The restored members have other IDs than those in the backup. A member that has not started since is missing in
    // all databases.
    [Fact]
    public async Task Netcd_joins_before_the_last_member_of_a_restored_cluster_has_started()
    {
        await using var cluster = await MemberSteps.StartAsync(Old, Old, Old);
        await RestoreAsync(cluster, cluster.Members[0], token: "restored");
        foreach (var member in cluster.Members)
        {
            member.Kind = ServerKind.Go;
        }

        var last = cluster.Members[2];
        cluster.Members[0].Launch();
        cluster.Members[1].Launch();
        await cluster.WaitHealthyAsync();
        var netcd = await MemberSteps.JoinAsync(cluster, cluster.Members[0], ServerKind.Netcd);
        Assert.Contains("applied snapshot", netcd.Server.Log, StringComparison.Ordinal);

        await last.StartAsync();
        await cluster.WaitHealthyAsync();
        await MemberSteps.AssertListedAsync(cluster);
    }

    // Restores all members with the same names and URLs. With the same token they also get the same IDs.
    private static async Task RestoreAsync(EtcdCluster cluster, ManagedMember source, string token)
    {
        var backup = cluster.PathOf("backup.db");
        await RunAsync($"--endpoints={source.ClientUrl}", "snapshot", "save", backup);
        var members = string.Join(',', cluster.Members.Select(member => $"{member.Name}={member.PeerUrl}"));
        foreach (var member in cluster.Members)
        {
            if (member.IsRunning)
            {
                await member.StopAsync();
            }

            member.LoseDisk();
            await RunAsync(
                "snapshot", "restore", backup, $"--name={member.Name}", $"--data-dir={member.DataDirectory}",
                $"--initial-cluster={members}", $"--initial-advertise-peer-urls={member.PeerUrl}",
                $"--initial-cluster-token={token}");
        }
    }

    private static async Task RunAsync(params string[] arguments) => Assert.NotNull((await ProcessRunner.RunAsync(
        Programs.OfRelease(Version, "etcdctl"), arguments,
        environment: new Dictionary<string, string>(StringComparer.Ordinal) { ["ETCDCTL_API"] = "3" })).Success);
}
