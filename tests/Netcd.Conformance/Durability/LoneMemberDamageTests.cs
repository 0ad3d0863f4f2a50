using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using static Netcd.Conformance.Durability.DamagedClusters;

namespace Netcd.Conformance.Durability;

/// <summary>A bit of a value flips in the database of the only voter (docs/guides/damaged-disks.md).</summary>
public sealed class LoneMemberDamageTests
{
    [Fact]
    public async Task The_printed_flag_brings_back_a_lone_member_that_finds_damage_while_it_grows()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1) with { Flags = ["--snapshot-count=2"] });
        var first = cluster.Members[0];
        await ForgetLogAsync(first);
        await first.ReplaceAsync(ServerKind.Netcd);
        cluster.ExpectFailures();
        await new DamagedFile(first.DataDirectory).ReplaceAsync(Right, Wrong);
        var joiner = await AddAsync(cluster);
        joiner.Launch();

        await first.Server.WaitForLogAsync("stop both, and start this one once with --force-new-cluster", Limit);
        await joiner.KillAsync();
        await first.StopAsync();
        first.OwnFlags = ["--force-new-cluster"];
        await first.StartAsync();

        Assert.Equal("sound\n", await cluster.Ctl(first).OkAsync("get", "bob", "--print-value-only"));
        Assert.Contains("DataLoss", (await cluster.Ctl(first).RunAsync("get", Key)).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lone_member_that_finds_damage_while_it_grows_is_repaired_from_its_learner()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1) with { Flags = ["--snapshot-count=2", "--strict-reconfig-check=false"] });
        var first = cluster.Members[0];
        await (await AddAsync(cluster, "--learner")).StartAsync();
        await ForgetLogAsync(first);
        await first.ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();
        cluster.ExpectFailures();
        await new DamagedFile(first.DataDirectory).ReplaceAsync(Right, Wrong);

        var joiner = await AddAsync(cluster);
        joiner.Launch();

        await first.Server.WaitForLogAsync(Repaired, Limit);
        await cluster.WaitHealthyAsync();
        await cluster.AssertSameHashesAsync([first, joiner]);
        Assert.Equal(Right, await GetAsync(joiner.Client));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_lone_member_serves_its_other_keys_saves_no_snapshot_and_lets_the_value_be_overwritten(bool runs)
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1) with { Flags = ["--backend-batch-interval=1h"] });
        var (member, backup) = (cluster.Members[0], cluster.PathOf("backup.db"));
        await (runs ? Task.CompletedTask : member.StopAsync());
        await new DamagedFile(member.DataDirectory).ReplaceAsync(Right, Wrong);
        await (runs ? Task.CompletedTask : member.StartAsync());

        var refusal = await Assert.ThrowsAsync<GrpcException>(() => GetAsync(member.Client));
        Assert.Equal(new Status(StatusCode.DataLoss, "netcd: the value of key \"alice\" at revision 2 is damaged"), refusal.Status);
        Assert.NotEqual(0, (await cluster.Ctl().RunAsync("snapshot", "save", backup)).ExitCode);
        Assert.False(File.Exists(backup));
        var compared = await cluster.Ctl().RunAsync($"value(\"{Key}\") = \"{Wrong}\"\n\nput bob rich\n\nput bob poor\n\n", ["txn"]);
        Assert.Contains("has had no effect", compared.Error, StringComparison.Ordinal);

        // As if the kill had come before the refusal was stored. etcd's checks must not end the member either.
        await member.KillAsync();
        await ForgetRefusalsAsync(member.DataDirectory + "/member/damage");
        member.OwnFlags = ["--feature-gates=InitialCorruptCheck=true", "--corrupt-check-time=10ms"];
        await member.StartAsync();
        Assert.Equal("sound\n", await cluster.Ctl().OkAsync("get", "bob", "--print-value-only"));
        Assert.Contains("netcd_damaged{file=\"database\"} 1", await PageAsync(member, "metrics"), StringComparison.Ordinal);
        string[] growth = ["member", "add", "second", "--learner", "--peer-urls=http://127.0.0.1:1"];
        Assert.Contains("so the cluster cannot grow", (await cluster.Ctl().RunAsync(growth)).Error, StringComparison.Ordinal);
        await member.Client.CompactAsync((await member.Client.PutAsync(Key, Right)).Header.Revision, physical: true);
        await member.Server.WaitForLogAsync("the database has no damaged record any more", Limit);
        await cluster.Ctl().OkAsync(growth);
        await cluster.Ctl().OkAsync("snapshot", "save", backup);
        Assert.False(File.Exists(member.DataDirectory + "/member/damage"));
    }

    [Fact]
    public async Task A_lone_member_starts_if_its_defragmentation_at_the_start_finds_damage()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1) with { Flags = ["--index-checkpoint-threshold-megabytes=0"] });
        var member = cluster.Members[0];
        await member.Client.PutAsync("freed", new string('v', 1_400_000));
        await member.Client.DefragmentAsync();
        await member.Client.CompactAsync((await member.Client.PutAsync("freed", "")).Header.Revision, physical: true);
        await member.StopAsync();
        await new DamagedFile(member.DataDirectory).ReplaceAsync(Right, Wrong);
        member.OwnFlags = ["--bootstrap-defrag-threshold-megabytes=1"];

        await member.StartAsync();

        Assert.Contains("the copied records do not match", member.Server.Log, StringComparison.Ordinal);
        Assert.Equal("sound\n", await cluster.Ctl().OkAsync("get", "bob", "--print-value-only"));
    }

    [Fact]
    public async Task A_lone_member_carries_out_a_whole_transaction_and_cancels_a_watcher_that_read_the_value()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1));
        var member = cluster.Members[0];
        await member.StopAsync();
        await new DamagedFile(member.DataDirectory).ReplaceAsync(Right, Wrong);
        await member.StartAsync();

        var written = await cluster.Ctl().RunAsync($"\nput t1 one\nget {Key}\nput t2 two\n\n\n", ["txn"]);
        Assert.Contains("was carried out, but its answer needs a damaged value", written.Error, StringComparison.Ordinal);
        Assert.Equal("one\ntwo\n", await cluster.Ctl().OkAsync("get", "t", "--prefix", "--print-value-only"));

        var (early, late) = (await WatchAsync(member.Client, Key, from: 1), await WatchAsync(member.Client, "t1", from: 4));
        Assert.Equal((true, 0), (early.Canceled, early.Events.Count));
        Assert.Contains("a record in the history is damaged", early.CancelReason, StringComparison.Ordinal);
        Assert.Equal("one", Assert.Single(late.Events).Kv.Value.ToStringUtf8());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task With_more_damaged_values_than_its_mark_holds_a_lone_member_starts_only_if_they_are_removed(bool removes)
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1));
        var (member, file) = (cluster.Members[0], new DamagedFile(cluster.Members[0].DataDirectory));
        var keys = Enumerable.Range(0, 1100).Select(static n => $"many/{n}").ToList();
        await Task.WhenAll(keys.Select(key => member.Client.PutAsync(key, "count=1")));
        await member.Client.PutAsync("large", new string('v', 9000));
        await member.Client.DefragmentAsync();
        await file.ReplaceAsync("count=1", "count=9");

        foreach (var key in keys)
        {
            var refusal = await Assert.ThrowsAsync<GrpcException>(() => member.Client.RangeAsync(new RangeRequest { Key = V3Client.Bytes(key) }));
            Assert.Equal(StatusCode.DataLoss, refusal.Status.Code);
        }

        if (removes)
        {
            await cluster.Ctl().OkAsync("del", "many/", "--prefix");
            await member.Client.CompactAsync((await member.Client.PutAsync("later", "v")).Header.Revision, physical: true);
            await member.Server.WaitForLogAsync("the database has no damaged record any more", Limit);
            await member.ReplaceAsync(ServerKind.Netcd);
            Assert.Equal(Right, await GetAsync(member.Client));
            return;
        }

        await member.StopAsync();
        member.Launch();
        Assert.NotEqual(0, await member.Server.WaitForExitAsync());
        Assert.Contains("checksum", member.Server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_damaged_lone_voter_does_not_outvote_its_sound_learner()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1));
        var (voter, learner) = (cluster.Members[0], await AddAsync(cluster, "--learner"));
        await learner.StartAsync();
        await cluster.WaitHealthyAsync();

        await new DamagedFile(voter.DataDirectory).ReplaceAsync(Right, Wrong);
        await voter.Client.CompactAsync((await voter.Client.PutAsync("later", "v")).Header.Revision, physical: true);

        await learner.Server.WaitForLogAsync("the only voter has another hash than this learner", Limit);
        Assert.Equal(Right, await GetAsync(learner.Client, isSerializable: true));
        Assert.False(File.Exists(learner.DataDirectory + "/member/damage"));
        await Assert.ThrowsAsync<GrpcException>(() => GetAsync(voter.Client));
        var promotion = await new Etcdctl(voter.ClientUrl).RunAsync("member", "promote", $"{(await learner.Client.StatusAsync()).Header.MemberId:x}");
        Assert.Contains("so the cluster cannot grow", promotion.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restore_takes_a_damaged_database_only_with_the_printed_command()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1));
        var (file, target) = (new DamagedFile(cluster.Members[0].DataDirectory), $"--data-dir={cluster.PathOf("restored")}");
        await cluster.Members[0].StopAsync();
        await file.ReplaceAsync(Right, Wrong);

        var refused = await ProcessRunner.RunAsync(Programs.NetcdUtl, ["snapshot", "restore", file.Path, "--skip-hash-check", target]);
        var migrated = await ProcessRunner.RunAsync(
            Programs.NetcdUtl, ["migrate", $"--data-dir={cluster.Members[0].DataDirectory}", "--target-version=3.6", "--force"]);
        var forced = await ProcessRunner.RunAsync(Programs.NetcdUtl, ["restore", "--skip-hash-check", $"--from={file.Path}", target]);

        Assert.All([refused, migrated], static one => Assert.True(one.ExitCode == 1 && one.Error.Contains("checksum", StringComparison.Ordinal), $"{one}"));
        Assert.Contains("\"etcdutl restore --skip-hash-check\"", refused.Error, StringComparison.Ordinal);
        Assert.True(forced.ExitCode == 0 && forced.Error.Contains("has wrong data", StringComparison.Ordinal), $"{forced}");
    }

    private static async Task ForgetRefusalsAsync(string mark)
    {
        var lines = (await File.ReadAllLinesAsync(mark))[..^1];
        Assert.StartsWith("refused ", lines[^1], StringComparison.Ordinal);
        var text = string.Join('\n', lines[..^1]) + "\n";
        await File.WriteAllTextAsync(mark, $"{text}crc {Base.Crc32C.Update(0, System.Text.Encoding.UTF8.GetBytes(text)):x8}\n");
    }

    // Returns the first answer after the creation.
    private static async Task<WatchResponse> WatchAsync(V3Client client, string key, long from)
    {
        using var limit = new CancellationTokenSource(Limit);
        using var call = client.Watch();
        await call.WriteAsync(new WatchRequest { CreateRequest = new() { Key = V3Client.Bytes(key), StartRevision = from } }, limit.Token);
        return await call.ReadAllAsync(limit.Token).FirstAsync(static one => !one.Created, limit.Token);
    }
}
