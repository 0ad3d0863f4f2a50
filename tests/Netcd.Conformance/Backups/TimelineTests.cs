using Google.Protobuf;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Backups;

/// <summary>What makes a backup take a snapshot, begin a new timeline, or refuse.</summary>
[StartsEarly]
public sealed class TimelineTests
{
    /// <summary>The restored cluster has the same ID and ports, and writes past the end of the backup.</summary>
    [Theory]
    [InlineData(ServerKind.Go, 1)]
    [InlineData(ServerKind.Netcd, 2)]
    [InlineData(ServerKind.Netcd, 30)]
    public async Task A_cluster_that_was_restored_meanwhile_begins_a_new_timeline(ServerKind kind, int writes)
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        var (port, peer) = (FreePorts.Take(), FreePorts.Take());
        var url = $"http://127.0.0.1:{port}";
        await using (await EtcdServer.StartAsync(kind, directory.File("old"), port, peer))
        {
            await PutAsync(url, "first", 10);
            await new Etcdctl(url).OkAsync("snapshot", "save", directory.File("saved"));
            Assert.NotEmpty((await place.OnceAsync(url)).Success);
            await PutAsync(url, "lost", 2);
            Assert.NotEmpty((await place.OnceAsync(url)).Success);
        }

        var restore = await ProcessRunner.RunAsync(
            Programs.GoEtcdutl,
            [
                "snapshot", "restore", directory.File("saved"), $"--data-dir={directory.File("new")}", "--name=m1",
                $"--initial-cluster=m1=http://127.0.0.1:{peer}", $"--initial-advertise-peer-urls=http://127.0.0.1:{peer}",
            ]);
        Assert.Equal("", restore.Success);
        await using var server = await EtcdServer.StartAsync(kind, directory.File("new"), port, peer);
        await PutAsync(url, "second", writes);
        Assert.Contains("timeline 1 ends", (await place.OnceAsync(url)).Error, StringComparison.Ordinal);
        Assert.Equal([(1, 11, 13), (2, 11 + writes, 11 + writes)], (await place.SpansAsync())
            .Select(static one => (one.Timeline, (int)one.First, (int)one.Last)));
        Assert.Equal("k\nsecond\n", (await place.UtlAsync("get", "k")).Success);
        Assert.Equal("k\nlost\n", (await place.UtlAsync("get", "k", "--timeline=1")).Success);
        if (writes <= 2)
        {
            Assert.Contains(
                "--timeline", (await place.UtlAsync("get", "k", $"--to-revision={11 + writes}")).Error, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Go3423)]
    public async Task A_new_user_leads_to_a_snapshot_and_is_restored(ServerKind kind)
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        await using var server = await EtcdServer.StartAsync(kind, directory.File("data"));
        await using var backup = place.Start(server.ClientUrl);
        await backup.CatchUpAsync();
        await new Etcdctl(server.ClientUrl).OkAsync("user", "add", "ada:password");
        await Eventually.UntilAsync("no snapshot has the user", async () => (await place.SpansAsync())[0].Snapshots == 2);
        await backup.StopAsync();
        Assert.NotEmpty((await place.UtlAsync("restore", $"--data-dir={directory.File("restored")}")).Success);
        await using var restored = await EtcdServer.StartAsync(ServerKind.Go, directory.File("restored"));
        Assert.Equal("ada\n", await new Etcdctl(restored.ClientUrl).OkAsync("user", "list"));
    }

    /// <summary>They would panic at a request for the status of authentication.</summary>
    [Fact]
    public async Task Members_of_etcd_3_4_survive_a_backup_through_a_later_member()
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Go, ServerKind.Go3423));
        Assert.NotEmpty((await new BackupPlace(cluster.PathOf("backup")).OnceAsync(cluster.Members[0].ClientUrl)).Success);
        await cluster.Members[1].Client.PutAsync("k", "v");
    }

    [Fact]
    public async Task With_authentication_and_mutual_TLS_only_root_can_back_up()
    {
        await using var cluster = await EtcdCluster.StartAsync(new ClusterOptions(ServerKind.Go) { Tls = true });
        foreach (var command in new[] { "user add root:r", "user grant-role root root", "user add ada:a", "auth enable" })
        {
            await cluster.Ctl().OkAsync(command.Split(' '));
        }

        var (place, url) = (new BackupPlace(cluster.PathOf("backup")), cluster.Members[0].ClientUrl);
        var refused = await place.OnceAsync(url, [.. cluster.ClientFlags, .. Etcdctl.Patience, "--user=ada:a"]);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("needs a user with the role root", refused.Error, StringComparison.Ordinal);
        Assert.NotEmpty((await place.OnceAsync(url, [.. cluster.ClientFlags, .. Etcdctl.Patience, "--user=root:r"])).Success);
    }

    [Fact]
    public async Task A_revision_in_fragments_is_restored_with_the_same_hash()
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, directory.File("data"), "--max-request-bytes=100000");
        using var client = new V3Client(server.ClientUrl);
        Assert.NotEmpty((await place.OnceAsync(server.ClientUrl)).Success);
        for (var i = 0; i < 30; i++)
        {
            await client.PutAsync($"{i}{new string('k', 50_000)}", "v");
        }

        await client.DeleteAsync(new DeleteRangeRequest { Key = V3Client.Bytes("0"), RangeEnd = V3Client.Bytes("9") });

        // The backup asks for fragments only when a message is too long for it.
        Assert.NotEmpty((await place.OnceAsync(server.ClientUrl, "--max-recv-bytes=1000000")).Success);
        await using (var backup = place.Start(server.ClientUrl, "--max-recv-bytes=1000000"))
        {
            foreach (var value in new[] { "after the long revision", "after the fragments" })
            {
                await client.PutAsync("k", value);
                await backup.CatchUpAsync();
            }

            await backup.StopAsync();
        }

        Assert.Equal(1, Assert.Single(await place.SpansAsync()).Snapshots);
        Assert.NotEmpty((await place.UtlAsync("restore", "--bump-revision=0", $"--data-dir={directory.File("restored")}")).Success);
        await using var restored = await EtcdServer.StartAsync(ServerKind.Go, directory.File("restored"));
        using var other = new V3Client(restored.ClientUrl);
        Assert.Equal((await client.HashKvAsync()).Hash, (await other.HashKvAsync()).Hash);
    }

    /// <summary>The first timeline has no revision to compare, so the list of leases comes before the watch fails.</summary>
    [Fact]
    public async Task A_timeline_does_not_grow_over_changes_that_were_compacted()
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        await using var server = await EtcdServer.StartAsync(ServerKind.Go, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        Assert.NotEmpty((await place.OnceAsync(server.ClientUrl)).Success);
        await PutAsync(server.ClientUrl, "v", 3);
        var written = DateTimeOffset.UtcNow;
        await client.CompactAsync(4);
        Assert.NotEmpty((await place.OnceAsync(server.ClientUrl)).Success);
        var spans = await place.SpansAsync();
        Assert.Equal([1, 2], spans.Select(static span => span.Timeline));
        Assert.True(spans[0].Until < written);
    }

    [Theory]
    [InlineData("s3:/bucket/x", "neither a directory nor")]
    [InlineData("~/backup",     "write $HOME")]
    public async Task A_mistyped_place_is_refused(string location, string problem) => Assert.Contains(
        problem, (await new BackupPlace(location).OnceAsync($"127.0.0.1:{FreePorts.Take()}")).Error, StringComparison.Ordinal);

    [Fact]
    public async Task A_lease_that_is_granted_again_has_its_new_time_to_live()
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        await client.GrantAsync(500, id: 7);
        await using var backup = place.Start(server.ClientUrl);
        await backup.CatchUpAsync();
        await client.RevokeAsync(7);
        await client.GrantAsync(9000, id: 7);
        await client.PutAsync("k", "v", lease: 7);
        await backup.CatchUpAsync();
        await backup.CatchUpAsync();
        await backup.StopAsync();
        Assert.NotEmpty((await place.UtlAsync("restore", $"--data-dir={directory.File("restored")}")).Success);
        Assert.Equal(9000, RestoredState.Read(directory.File("restored")).Leases[7]);
    }

    [Fact]
    public async Task Old_files_are_deleted_and_a_second_writer_is_refused()
    {
        using var directory = new TemporaryDirectory();
        var place = new BackupPlace(directory.File("backup"));
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await using var backup = place.Start(server.ClientUrl, "--snapshot-interval=1s", "--keep=1s");
        await backup.CatchUpAsync();
        var second = await place.OnceAsync(server.ClientUrl);
        Assert.Equal(1, second.ExitCode);
        Assert.Contains("another backup is writing", second.Error, StringComparison.Ordinal);
        await PutAsync(server.ClientUrl, "v", 3);
        await Eventually.UntilAsync("the first snapshot is kept", async () => (await place.SpansAsync())[0].First == 4);
        await backup.StopAsync();
        Assert.Contains("is sound", (await place.CtlAsync("backup", "verify")).Success, StringComparison.Ordinal);
        Assert.Equal("k\nv\n", (await place.UtlAsync("get", "k")).Success);
    }

    [S3Fact]
    public async Task A_paused_writer_loses_an_S3_backup_to_the_next_and_ends()
    {
        using var directory = new TemporaryDirectory();
        await using var s3 = new S3Server();
        await s3.StartAsync();
        var place = new BackupPlace($"s3://{S3Server.Bucket}", s3.Environment);
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        await using var first = place.Start(server.ClientUrl);
        await first.CatchUpAsync();
        Assert.Contains("another backup is writing", (await place.OnceAsync(server.ClientUrl)).Error, StringComparison.Ordinal);
        await first.Process.SignalAsync("STOP");
        await PutAsync(server.ClientUrl, "v", 3);
        await using var second = place.Start(server.ClientUrl);
        await second.CatchUpAsync();
        await first.Process.SignalAsync("CONT");
        Assert.Equal(1, await first.Process.WaitForExitAsync());
        Assert.Contains("has taken over", first.Process.Log, StringComparison.Ordinal);
        await second.StopAsync();
        Assert.Equal("k\nv\n", (await place.UtlAsync("get", "k")).Success);
        var missing = await (place with { Location = "s3://no-such-bucket/x" }).CtlAsync("backup", "list");
        Assert.Equal(1, missing.ExitCode);
        Assert.Contains("s3://no-such-bucket/x", missing.Error, StringComparison.Ordinal);
    }

    /// <summary>A part has 64 MiB, and random values do not get shorter.</summary>
    [S3Fact]
    public async Task A_snapshot_that_needs_several_parts_goes_to_S3_and_back()
    {
        using var directory = new TemporaryDirectory();
        await using var s3 = new S3Server();
        await s3.StartAsync();
        var place = new BackupPlace($"s3://{S3Server.Bucket}/a b+ü/", s3.Environment);
        await using var server = await EtcdServer.StartAsync(ServerKind.Netcd, directory.File("data"));
        using var client = new V3Client(server.ClientUrl);
        var (random, value) = (new Random(1), new byte[1 << 20]);
        for (var i = 0; i < 68; i++)
        {
            random.NextBytes(value);
            await client.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"k{i}"), Value = ByteString.CopyFrom(value) });
        }

        Assert.NotEmpty((await place.OnceAsync(server.ClientUrl)).Success);
        Assert.NotEmpty((await place.UtlAsync("restore", "--bump-revision=0", $"--data-dir={directory.File("restored")}")).Success);
        var state = RestoredState.Read(directory.File("restored"));
        Assert.Equal(68, state.Keys.Count);
        Assert.Equal(ByteString.CopyFrom(value), state.Keys.Single(static key => key.Version == 1 && key.ModRevision == 69).Value);
        var refused = await (place with { Environment = new(s3.Environment, StringComparer.Ordinal) { ["AWS_SECRET_ACCESS_KEY"] = "wrong" } })
            .OnceAsync(server.ClientUrl);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("SignatureDoesNotMatch", refused.Error, StringComparison.Ordinal);
    }

    private static async Task PutAsync(string url, string value, int count)
    {
        using var client = new V3Client(url);
        for (var i = 0; i < count; i++)
        {
            await client.PutAsync("k", value);
        }
    }
}
