using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Durability;

/// <summary>A follower whose log was damaged on a real disk gets its entries back, also from etcd.</summary>
public sealed class LostSectorTests
{
    private const int Keys = 60;

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task A_member_that_has_lost_a_sector_catches_up_by_itself_and_etcd_opens_its_files(ServerKind others)
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(others, others, ServerKind.Netcd));
        var (leader, damaged) = (cluster.Members[0], cluster.Members[2]);
        await cluster.MoveLeaderAsync(leader);
        for (var i = 0; i < Keys; i++)
        {
            await damaged.Client.PutAsync($"k{i}", new string('v', 700));
        }

        await damaged.StopAsync();
        var segment = Assert.Single(Directory.GetFiles($"{damaged.DataDirectory}/member/wal", "*.wal"));
        using (var file = File.OpenHandle(segment, FileMode.Open, FileAccess.Write))
        {
            await RandomAccess.WriteAsync(file, new byte[4096], 16384);
        }

        await damaged.StartAsync();
        Assert.Contains("the log has lost entries", damaged.Server.Log, StringComparison.Ordinal);
        Assert.True(File.Exists(segment + ".broken"));
        Assert.False(File.Exists($"{damaged.DataDirectory}/member/lost-entries"));

        await damaged.ReplaceAsync(ServerKind.Go);
        await cluster.WaitHealthyAsync();
        Assert.Equal(Keys, (await damaged.Client.EverythingAsync()).Count);
        await cluster.AssertSameHashesAsync();
    }
}
