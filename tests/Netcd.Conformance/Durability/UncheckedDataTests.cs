using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Durability;

/// <summary>netcd starts on files of etcd, which have no checksums (docs/guides/damaged-disks.md, "Confirmed data").</summary>
public sealed class UncheckedDataTests
{
    private const string Right = "balance=1000";
    private const string Wrong = "balance=9000";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task The_first_start_beside_etcd_has_only_a_follower_compute_a_hash()
    {
        await using var cluster = await StartAsync(ServerKind.Go, ServerKind.Go, ServerKind.Go);
        var (leader, follower, swapped) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        await cluster.MoveLeaderAsync(leader);

        await swapped.ReplaceAsync(ServerKind.Netcd);
        await swapped.ReplaceAsync(ServerKind.Netcd);

        Assert.Equal(("0", "1"), (await HashesOfAsync(leader), await HashesOfAsync(follower)));
    }

    [Fact]
    public async Task Two_members_with_the_same_unchecked_damage_do_not_outvote_the_checked_copy()
    {
        await using var cluster = await StartAsync(ServerKind.Netcd, ServerKind.Go, ServerKind.Go);
        var sound = cluster.Members[0];
        cluster.ExpectFailures();
        foreach (var member in cluster.Members.Skip(1))
        {
            await member.StopAsync();
            await new DamagedFile(member.DataDirectory).ReplaceAsync(Right, Wrong);
            await member.StartAsync();
        }

        foreach (var member in cluster.Members.Skip(1))
        {
            await member.ReplaceAsync(ServerKind.Netcd);
            await member.Server.WaitForLogAsync("a member with confirmed data has another hash", Limit);
        }

        // Every member looks at a compaction within two rounds of five election timeouts.
        await sound.Client.CompactAsync((await sound.Client.PutAsync("later", "v")).Header.Revision, physical: true);
        await Task.Delay(TimeSpan.FromSeconds(11));

        Assert.DoesNotContain("quarantine", sound.Server.Log, StringComparison.Ordinal);
        Assert.Equal($"{Right}\n", await cluster.Ctl(sound).OkAsync("get", "alice", "--print-value-only"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_salvage_does_not_trust_the_checksums_that_a_lone_member_has_computed(bool hasWholeLog)
    {
        await using var cluster = await StartAsync(ServerKind.Go);
        var (member, saved) = (cluster.Members[0], cluster.PathOf("saved.db"));
        await member.StopAsync();
        await new DamagedFile(member.DataDirectory).ReplaceAsync(Right, Wrong);
        if (!hasWholeLog)
        {
            File.Move(new DamagedFile(member.DataDirectory).Path, saved);
            Directory.Delete(member.DataDirectory, recursive: true);
            _ = (await ProcessRunner.RunAsync(
                Programs.NetcdUtl,
                [
                    "snapshot", "restore", saved, "--skip-hash-check", $"--data-dir={member.DataDirectory}", $"--name={member.Name}",
                    $"--initial-cluster={member.Name}={member.PeerUrl}", $"--initial-advertise-peer-urls={member.PeerUrl}",
                ])).Success;
            File.Delete(saved);
        }

        member.Kind = ServerKind.Netcd;
        member.OwnFlags = ["--heartbeat-interval=10", "--election-timeout=100"];
        await member.StartAsync();

        // Time for its first looks at the hashes.
        await Task.Delay(TimeSpan.FromSeconds(1.5));
        await member.Client.PutAsync("later", "v");
        await member.StopAsync();

        var salvage = await ProcessRunner.RunAsync(Programs.NetcdUtl, ["salvage", $"--data-dir={member.DataDirectory}", $"--out={saved}"]);

        Assert.True(salvage.ExitCode == (hasWholeLog ? 0 : 2), $"{salvage}");
        Assert.Contains(hasWholeLog ? Right : Wrong, await File.ReadAllTextAsync(saved), StringComparison.Ordinal);
    }

    private static async Task<EtcdCluster> StartAsync(params ServerKind[] kinds)
    {
        var cluster = await EtcdCluster.StartAsync(new ClusterOptions(kinds));
        try
        {
            await cluster.Members[0].Client.PutAsync("alice", Right);
            await cluster.WaitHealthyAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    private static async Task<string> HashesOfAsync(ManagedMember member)
    {
        const string Name = "etcd_mvcc_hash_rev_duration_seconds_count ";
        using var http = new HttpClient();
        var page = await http.GetStringAsync(new Uri($"{member.ClientUrl}/metrics"));
        return page.Split('\n').Single(static line => line.StartsWith(Name, StringComparison.Ordinal))[Name.Length..];
    }
}
