using Netcd.Conformance.Cluster;
using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.Grpc.Client;
using Netcd.TestKit;

namespace Netcd.Conformance.Limits;

/// <summary><c>--key-limits</c> on three members.</summary>
public sealed class KeyLimitClusterTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Members_agree_beside_Go_etcd_and_after_a_replay_under_a_lower_limit()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.File("limits");
        await File.WriteAllTextAsync(file, "/*/ 50\n");
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Netcd, ServerKind.Netcd, ServerKind.Go)
        {
            Flags = [ClusterOptions.SteadyLeader],
            FlagsOf = number => number < 3 ? [$"--key-limits={file}"] : [],
        });
        var (first, second, go) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        await cluster.MoveLeaderAsync(go);

        var written = await Task.WhenAll(Enumerable.Range(0, 200).Select(number => TryPutAsync(first, $"/a/{number}")));
        Assert.Equal(50, written.Count(static isWritten => isWritten));
        await go.Client.PutAsync("/a/through-go", "v");
        Assert.True(await TryPutAsync(second, "/a/through-go"));
        await first.Server.WaitForLogAsync("a prefix has reached its key limit; new keys are refused", Patience);

        await File.WriteAllTextAsync(file, "/*/ 60\n/b/ few\n");
        await first.Server.WaitForLogAsync("line 2: the number of keys must be in plain digits", Patience);
        Assert.False(await TryPutAsync(first, "/a/more"));
        await File.WriteAllTextAsync(file, "/*/ 60\n");
        await Eventually.UntilAsync("the new limit is not in force", () => TryPutAsync(first, "/a/more"));

        cluster.ExpectFailures();
        await first.KillAsync();
        await File.WriteAllTextAsync(file, "/*/ 1\n");
        await first.StartAsync();
        await cluster.WaitHealthyAsync();
        await cluster.AssertSameHashesAsync();
        Assert.Equal(52, (await first.Client.EverythingAsync()).Count);
        Assert.Equal("", await cluster.Ctl(first).OkAsync("alarm", "list"));
    }

    [Fact]
    public async Task A_follower_whose_disk_hangs_forwards_no_more_new_keys_than_the_limit()
    {
        using var directory = new TemporaryDirectory();
        using var gate = new DiskGate(directory.File("gate"));
        await File.WriteAllTextAsync(directory.File("limits"), "/a/ 10\n");
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with
        {
            Runner = gate.Runner,
            Flags = [$"--key-limits={directory.File("limits")}"],
        });
        var (leader, hung) = (cluster.Members[0], cluster.Members[1]);
        cluster.ExpectFailures();
        await cluster.MoveLeaderAsync(leader);

        gate.Stall(hung);
        using var client = hung.NewClient(Patience);
        for (var round = 0; round < 2; round++)
        {
            await Task.WhenAll(Enumerable.Range(0, 20).Select(number =>
                Assert.ThrowsAsync<GrpcException>(() => client.PutAsync($"/a/{round}-{number}", "v"))));
        }

        gate.ResumeAll();
        await cluster.WaitHealthyAsync();
        Assert.InRange((await leader.Client.EverythingAsync()).Count, 1, 10);
        await leader.Client.DeleteAsync(new Proto.EtcdServer.DeleteRangeRequest { Key = V3Client.Bytes("/a/"), RangeEnd = V3Client.PrefixEnd("/a/") });
        Assert.True(await TryPutAsync(hung, "/a/again"));
    }

    private static async Task<bool> TryPutAsync(ManagedMember member, string key)
    {
        try
        {
            await member.Client.PutAsync(key, "v");
            return true;
        }
        catch (GrpcException refusal) when (refusal.Status.Code == StatusCode.ResourceExhausted)
        {
            Assert.StartsWith("netcd: too many keys under \"/a/\"", refusal.Status.Message, StringComparison.Ordinal);
            return false;
        }
    }
}
