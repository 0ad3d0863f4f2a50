using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>What members make of the directories that <c>etcdutl restore</c> writes.</summary>
public sealed class RestoredClusterTests(SmallBackup backup) : IClassFixture<SmallBackup>
{
    [Fact]
    public async Task Members_of_both_programs_form_a_cluster_at_a_raised_revision()
    {
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Go, ServerKind.Netcd, ServerKind.Go3516));
        await Task.WhenAll(cluster.Members.Select(static member => member.KillAsync()));
        string[] moment = ["--to-revision=5"];
        foreach (var member in cluster.Members)
        {
            member.LoseDisk();
            var output = (await place.UtlAsync(
            [
                "restore", $"--identity={backup.Key}", $"--data-dir={member.DataDirectory}", $"--name={member.Name}",
                $"--initial-cluster={member.InitialCluster}", $"--initial-advertise-peer-urls={member.PeerUrl}", .. moment,
            ])).Success;
            moment = output.Split("Restore the other members with ")[1].Trim().Split(' ');
        }

        await Task.WhenAll(cluster.Members.Select(static member => member.StartAsync()));
        Assert.Equal(1_000_000_001, (await cluster.Members[0].Client.PutAsync("new", "v")).Header.Revision);
        foreach (var member in cluster.Members)
        {
            var key = (await member.Client.EverythingAsync()).Kvs[0];
            Assert.Equal(("secret-5", 2, 5, 4), (key.Value.ToStringUtf8(), key.CreateRevision, key.ModRevision, key.Version));
            var refusal = await Assert.ThrowsAsync<GrpcException>(() => member.Client.EverythingAsync(5));
            Assert.Contains("compacted", refusal.Message, StringComparison.Ordinal);
        }

        await cluster.AssertSameHashesAsync();
    }

    [Fact]
    public async Task Different_moments_give_different_clusters_and_nothing_is_overwritten()
    {
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        HashSet<ulong> clusters = [];
        foreach (var revision in new[] { 5, 6 })
        {
            var data = directory.File($"data-{revision}");
            Assert.NotEmpty(
                (await place.UtlAsync("restore", $"--identity={backup.Key}", $"--data-dir={data}", $"--to-revision={revision}")).Success);
            var again = await place.UtlAsync("restore", $"--identity={backup.Key}", $"--data-dir={data}");
            Assert.Contains("not empty", again.Error, StringComparison.Ordinal);
            await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, data);
            using var client = new V3Client(server.ClientUrl);
            var all = await client.EverythingAsync();
            Assert.Equal($"secret-{revision}", all.Kvs[0].Value.ToStringUtf8());
            Assert.True(clusters.Add(all.Header.ClusterId));
        }
    }

    [Fact]
    public async Task A_killed_restore_leaves_nothing_that_starts()
    {
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        var data = directory.File("data");
        var run = await ProcessRunner.RunAsync(
            "strace",
            [
                "-f", "-o", "/dev/null", "-e", "inject=rename,renameat,renameat2:signal=KILL", Programs.NetcdUtl, "restore",
                $"--from={place.Location}", $"--identity={backup.Key}", $"--data-dir={data}",
            ]);
        Assert.NotEqual(0, run.ExitCode);
        Assert.True(File.Exists($"{data}/member.restoring/snap/db"), run.Error);
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => EtcdServer.StartAsync(ServerKind.Netcd, data));
        Assert.Contains("member.restoring", refusal.Message, StringComparison.Ordinal);
        refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => EtcdServer.StartAsync(ServerKind.Go, data));
        Assert.Contains("member", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_restore_can_be_repeated_on_a_new_file_system()
    {
        using var directory = new TemporaryDirectory();
        var place = await backup.CopyAsync(directory);
        var data = Directory.CreateDirectory(directory.File("data/lost+found")).Parent!.FullName;
        Assert.Equal(1, (await place.UtlAsync("restore", $"--identity={backup.OtherKey}", $"--data-dir={data}")).ExitCode);
        await Assert.ThrowsAsync<InvalidOperationException>(() => EtcdServer.StartAsync(ServerKind.Go, data));
        Assert.NotEmpty((await place.UtlAsync("restore", $"--identity={backup.Key}", $"--data-dir={data}")).Success);
        Assert.Equal(8, RestoredState.Read(data).Keys[0].ModRevision);
    }

    [Fact]
    public async Task Each_member_gets_the_users_and_leases_of_a_time()
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        await client.GrantAsync(1000, id: 7);
        Assert.NotEmpty((await place.OnceAsync(server.ClientUrl)).Success);
        string[] moment = [$"--to-time={(await place.SpansAsync())[0].Until:O}"];
        await client.RevokeAsync(7);
        await new Etcdctl(server.ClientUrl).OkAsync("role", "add", "leads-to-a-snapshot");
        Assert.NotEmpty((await place.OnceAsync(server.ClientUrl)).Success);
        foreach (var (name, url) in new[] { ("a", "http://127.0.0.1:1"), ("b", "http://127.0.0.1:2") })
        {
            var output = (await place.UtlAsync(
            [
                "restore", $"--data-dir={directory.File(name)}", $"--name={name}", $"--initial-advertise-peer-urls={url}",
                "--initial-cluster=a=http://127.0.0.1:1,b=http://127.0.0.1:2", .. moment,
            ])).Success;
            moment = output.Split("Restore the other members with ")[1].Trim().Split(' ');
            Assert.Equal([7], RestoredState.Read(directory.File(name)).Leases.Keys);
        }
    }

    [Fact]
    public async Task An_encrypted_backup_gets_no_plain_files()
    {
        using var directory = new TemporaryDirectory();
        var run = await (await backup.CopyAsync(directory)).OnceAsync($"127.0.0.1:{FreePorts.Take()}");
        Assert.Contains("is encrypted: give --recipient", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task A_result_above_the_quota_is_compacted(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        const string Quota = "--quota-backend-bytes=4000000";
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"), Quota);
        using var client = new V3Client(server.ClientUrl);
        await using var running = place.Start(server.ClientUrl);
        await running.CatchUpAsync();
        for (var round = 0; round < 5; round++)
        {
            await client.PutAsync($"kept-{round}", "v");
            await client.PutAsync("large", new string((char)('a' + round), 1_000_000));
            var revision = (await client.DeleteAsync($"kept-{round - 2}")).Header.Revision;
            await running.CatchUpAsync();
            await client.CompactAsync(revision, physical: true);
            await client.DefragmentAsync();
        }

        await running.StopAsync();
        var run = await place.UtlAsync("restore", "--bump-revision=0", $"--data-dir={directory.File("restored")}");
        Assert.Contains("old revisions were compacted", run.Error, StringComparison.Ordinal);
        await using var restored = await EtcdServer.StartAsync(ServerKind.Go, directory.File("restored"), Quota);
        using var other = new V3Client(restored.ClientUrl);
        var (expected, found) = (await client.EverythingAsync(), await other.EverythingAsync());
        Assert.Equal(expected.Kvs, found.Kvs);
        Assert.Equal(expected.Header.Revision + 1, (await other.PutAsync("k", "v")).Header.Revision);
    }
}
