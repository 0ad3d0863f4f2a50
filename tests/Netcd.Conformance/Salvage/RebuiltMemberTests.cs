using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Salvage;

/// <summary>Members of three whose database has not come from their own log alone.</summary>
public sealed class RebuiltMemberTests
{
    private readonly ObjectWrites _writes = new(1);

    [Theory]
    [InlineData(ServerKind.Netcd, "recover", "unverified", "partial")]
    [InlineData(ServerKind.Netcd, "force", "exact", "exact")]
    [InlineData(ServerKind.Go, "force", "exact", "exact")]
    public async Task A_survivor_that_went_on_alone_gives_its_last_state(ServerKind kind, string way, string withoutRoot, string withoutDatabase)
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 3));
        await cluster.WaitHealthyAsync();
        var member = cluster.Members[0];
        await _writes.RunAsync(member.Client, 100);
        cluster.ExpectFailures();
        await Task.WhenAll(cluster.Members.Select(static one => one.KillAsync()));
        if (way == "recover")
        {
            var gone = $"--gone={cluster.Members[1].Name},{cluster.Members[2].Name}";
            _ = (await ProcessRunner.RunAsync(Programs.NetcdUtl, ["recover", $"--data-dir={member.DataDirectory}", "--yes", gone])).Success;
        }

        member.OwnFlags = way == "force" ? ["--force-new-cluster"] : [];
        await member.StartAsync();
        member.OwnFlags = [];
        await CheckAsync(cluster, member, withoutRoot, withoutDatabase);
    }

    [Theory]
    [InlineData(ServerKind.Netcd, "exact")]
    [InlineData(ServerKind.Go, "unverified")]
    public async Task A_follower_that_has_received_a_snapshot_needs_its_database(ServerKind kind, string withoutRoot)
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Go, ServerKind.Go, kind)
        {
            Flags = ["--snapshot-count=20", "--experimental-snapshot-catchup-entries=5"],
        });
        await cluster.WaitHealthyAsync();
        var member = cluster.Members[2];
        await _writes.RunAsync(member.Client, 30);
        cluster.ExpectFailures();
        await member.StopAsync();
        await cluster.WaitHealthyAsync();
        await _writes.RunAsync(cluster.Members[0].Client, 100);
        await member.StartAsync();
        await cluster.WaitHealthyAsync();

        // A start has the received data confirmed before it serves.
        await member.ReplaceAsync(kind);
        await CheckAsync(cluster, member, withoutRoot, "partial");
    }

    private async Task CheckAsync(EtcdCluster cluster, ManagedMember member, string withoutRoot, string withoutDatabase)
    {
        await _writes.RunAsync(member.Client, 100);

        // Otherwise the previous commit may be the leader's.
        await member.Client.DefragmentAsync();
        await member.Client.PutAsync("last", "write");
        var (before, data, sound) = (await Victim.ReadKeysAsync(member.Client), member.DataDirectory, cluster.PathOf("sound"));
        await member.StopAsync();
        await Task.WhenAll(cluster.Running.ToList().Select(static one => one.KillAsync()));
        LogFile.AvoidEndOfBlock(data + "/member");
        Directory.Move(data, sound);
        await SalvageAsync(FileDamage.ZeroRoot, withoutRoot);
        await SalvageAsync(File.Delete, withoutDatabase);

        async Task SalvageAsync(Action<string> damage, string result)
        {
            damage(sound + "/member/snap/db");
            var salvaged = await Salvaged.RunAsync(sound);
            Assert.True(salvaged.Result == result, $"{salvaged}");
            await salvaged.RestoreAsync();
            Directory.Move(sound + ".restored", data);
            await member.StartAsync();
            var (after, listed) = (await Victim.ReadKeysAsync(member.Client), salvaged.Uncertain);
            Assert.All(after.Except(before), one => Assert.Contains(one.Key, listed));
            Assert.All(before.Except(after), one => Assert.True(result == "partial" && one.Key != "last", one.Key));
            await member.StopAsync();
            Directory.Delete(data, recursive: true);
            File.Delete(salvaged.Snapshot);
            File.Delete(salvaged.Snapshot + ".uncertain");
        }
    }
}
