using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Cluster;

/// <summary>
/// A voter that lost its disk and is started again with its old ID. The leader still counts on the entries that the
/// voter had, so it cannot get the log again before another member leads. Until then, it exits at each start,
/// as etcd does.
/// </summary>
public sealed class LostMemberTests
{
    private const int Keys = 20;

    [Theory]
    [InlineData(ServerKind.Go, ServerKind.Netcd)]
    [InlineData(ServerKind.Netcd, ServerKind.Go)]
    public async Task A_voter_that_lost_its_disk_recovers_once_another_member_leads(
        ServerKind first, ServerKind second)
    {
        // An election by chance would let the member catch up.
        await using var cluster = await EtcdCluster.StartAsync(
            new ClusterOptions(first, second, ServerKind.Netcd) { Flags = ["--election-timeout=5000"] });
        var (leader, next, lost) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        await cluster.MoveLeaderAsync(leader);
        for (var i = 0; i < Keys; i++)
        {
            await lost.Client.PutAsync($"k{i}", $"v{i}");
        }

        await lost.KillAsync();
        lost.LoseDisk();
        lost.JoinsExisting = true;
        for (var start = 0; start < 2; start++)
        {
            lost.Launch();
            Assert.Equal(2, await lost.Server.WaitForExitAsync());
            Assert.Contains("is out of range [lastIndex(0)]", lost.Server.Log, StringComparison.Ordinal);
            Assert.True(File.Exists($"{lost.DataDirectory}/member/lost-entries"));
        }

        var doctor = await ProcessRunner.RunAsync(Programs.NetcdUtl, ["doctor", $"--data-dir={lost.DataDirectory}"]);
        Assert.Matches("(?s)CRITICAL.*is outdated.*etcdctl member replace [0-9a-f]+.*cannot take this directory over", doctor.Output);
        await leader.Client.PutAsync("without", "it");
        await cluster.MoveLeaderAsync(next);
        await lost.StartAsync();
        await cluster.WaitHealthyAsync();
        var last = await lost.Client.RangeAsync(new() { Key = V3Client.Bytes($"k{Keys - 1}") });
        Assert.Equal($"v{Keys - 1}", Assert.Single(last.Kvs).Value.ToStringUtf8());
        await cluster.AssertSameHashesAsync();
        Assert.False(File.Exists($"{lost.DataDirectory}/member/lost-entries"));
    }
}
