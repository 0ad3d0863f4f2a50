using System.Net;
using System.Text.RegularExpressions;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Durability;

/// <summary>A bit of a value flips in the database of a real member (docs/guides/damaged-disks.md).</summary>
public sealed partial class QuarantineTests
{
    private const string Key = "alice";
    private const string Right = "balance=1000";
    private const string Wrong = "balance=9000";
    private const string Repaired = "repaired the database with a peer's copy";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(ServerKind.Netcd, true)]
    [InlineData(ServerKind.Go, false)]
    public async Task A_leader_gives_no_wrong_answer_and_repairs_itself_and_etcd_opens_its_files(ServerKind third, bool tls)
    {
        await using var cluster = await StartAsync(new ClusterOptions(ServerKind.Netcd, ServerKind.Netcd, third) { Tls = tls });
        var victim = cluster.Members[0];
        await cluster.MoveLeaderAsync(victim);
        var id = (await victim.Client.StatusAsync()).Header.MemberId;
        cluster.ExpectFailures();

        await new DamagedFile(victim.DataDirectory).ReplaceAsync(Right, Wrong);

        using (var client = victim.NewClient())
        {
            var refusal = await Assert.ThrowsAsync<GrpcException>(() => GetAsync(client, isSerializable: true));
            Assert.Equal(StatusCode.Unavailable, refusal.Status.Code);
        }

        await cluster.Members[1].Client.PutAsync("meanwhile", "written");
        await AssertRepairedAsync(cluster, victim);
        Assert.Equal(id, (await victim.Client.StatusAsync()).Header.MemberId);
        Assert.Contains(Wrong, await File.ReadAllTextAsync(victim.DataDirectory + "/member/snap/db.damaged"), StringComparison.Ordinal);
        await victim.ReplaceAsync(ServerKind.Go);
        await cluster.WaitHealthyAsync();
        await cluster.AssertSameHashesAsync();
    }

    [Fact]
    public async Task A_member_that_has_forced_a_new_cluster_does_not_force_another_when_it_repairs_itself()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 1));
        var first = cluster.Members[0];
        first.OwnFlags = ["--force-new-cluster", "--strict-reconfig-check=false"];
        await first.ReplaceAsync(ServerKind.Netcd);
        while (cluster.Members.Count < 3)
        {
            await (await AddAsync(cluster)).StartAsync();
            await cluster.WaitHealthyAsync();
        }

        cluster.ExpectFailures();
        await new DamagedFile(first.DataDirectory).ReplaceAsync(Right, Wrong);
        Assert.NotEqual(0, (await cluster.Ctl(first).RunAsync("endpoint", "hashkv")).ExitCode);

        await AssertRepairedAsync(cluster, first);
        Assert.Equal(3, (await first.Client.MembersAsync()).Members.Count);
    }

    [Fact]
    public async Task The_scrub_finds_damage_that_no_client_reads()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = ["--scrub-interval=1s"] });
        cluster.ExpectFailures();

        await new DamagedFile(cluster.Members[1].DataDirectory).ReplaceAsync(Right, Wrong);

        await AssertRepairedAsync(cluster, cluster.Members[1]);
    }

    [Fact]
    public async Task The_majority_outvotes_a_value_that_went_bad_under_etcd()
    {
        await using var cluster = await StartAsync(new ClusterOptions(ServerKind.Go, ServerKind.Netcd, ServerKind.Netcd));
        var victim = cluster.Members[0];
        await victim.StopAsync();
        await new DamagedFile(victim.DataDirectory).ReplaceAsync(Right, Wrong);

        victim.Kind = ServerKind.Netcd;
        victim.Launch();

        await AssertRepairedAsync(cluster, victim);
        Assert.Contains("a majority of the voters has another hash", victim.Server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_quarantine_outlasts_a_kill_and_damage_that_returns_needs_the_printed_command()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        var (victim, file) = (cluster.Members[2], new DamagedFile(cluster.Members[2].DataDirectory));
        await victim.StopAsync();
        await file.ReplaceAsync(Right, Wrong);
        victim.OwnFlags = ["--auto-repair=false"];
        await AssertQuarantineAsync(victim, "off");

        // A disk may give the right bytes at the next attempt. The member still prefers a peer's.
        await victim.KillAsync();
        await file.ReplaceAsync(Wrong, Right);
        victim.OwnFlags = [];
        victim.Launch();
        await AssertRepairedAsync(cluster, victim);
        await victim.StopAsync();
        await file.ReplaceAsync(Right, Wrong);
        await AssertQuarantineAsync(victim, "returned");

        var replacement = await AdviceAsync(victim, "replace");
        await victim.StopAsync();
        await ReplaceAsync(cluster, victim, replacement);
        await cluster.WaitHealthyAsync();
        Assert.Equal(Right, await GetAsync(victim.Client));
    }

    [Fact]
    public async Task Two_damaged_members_are_repaired_from_the_third()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        var victims = cluster.Members.Skip(1).ToList();
        await DamageTogetherAsync(cluster, victims);

        await Task.WhenAll(victims.Select(static one => one.Server.WaitForLogAsync(Repaired, Limit)));

        await cluster.WaitHealthyAsync();
        await cluster.AssertSameHashesAsync();
        Assert.Equal(Right, await GetAsync(victims[0].Client));
    }

    [Fact]
    public async Task A_member_gives_no_advice_while_its_source_repairs_another()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 2));
        var (source, victim) = (cluster.Members[0], cluster.Members[1]);
        for (var i = 0; i < 16; i++)
        {
            await source.Client.PutAsync("more than a socket holds", new string('v', 1_400_000));
        }

        var header = (await victim.Client.StatusAsync()).Header;
        using var http = new HttpClient(new SocketsHttpHandler { MaxResponseDrainSize = 0 });
        using var request = new HttpRequestMessage(HttpMethod.Post, source.PeerUrl + "/members/database");
        request.Headers.Add("X-Etcd-Cluster-ID", $"{header.ClusterId:x}");
        request.Headers.Add("X-Server-From", $"{header.MemberId:x}");
        await victim.StopAsync();
        await new DamagedFile(victim.DataDirectory).ReplaceAsync(Right, Wrong);
        cluster.ExpectFailures();
        using (var unread = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead))
        {
            unread.EnsureSuccessStatusCode();
            victim.Launch();
            await victim.Server.WaitForLogAsync("elected leader", Limit);

            // It asks twice in each election timeout.
            await Task.Delay(TimeSpan.FromSeconds(3));
        }

        await victim.Server.WaitForLogAsync(Repaired, Limit);
        Assert.DoesNotContain("it needs a netcd member", victim.Server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_value_in_etcd_does_not_stop_the_repair_from_confirmed_data()
    {
        await using var cluster = await StartAsync(new ClusterOptions(ServerKind.Netcd, ServerKind.Netcd, ServerKind.Go));
        var (victim, etcd) = (cluster.Members[1], cluster.Members[2]);
        await etcd.StopAsync();
        await new DamagedFile(etcd.DataDirectory).ReplaceAsync(Right, Wrong);
        await etcd.StartAsync();
        await cluster.WaitHealthyAsync();
        Assert.Equal(Wrong, await GetAsync(etcd.Client));

        await DamageTogetherAsync(cluster, [victim]);

        await victim.Server.WaitForLogAsync(Repaired, Limit);
        await cluster.WaitHealthyAsync();
        Assert.Equal(Right, await GetAsync(victim.Client));
    }

    [Fact]
    public async Task No_removal_is_advised_if_only_members_in_quarantine_have_the_newest_data()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = ["--auto-repair=false", "--snapshot-count=2"] });
        var (behind, victims) = (cluster.Members[0], cluster.Members.Skip(1).ToList());
        await behind.StopAsync();
        await cluster.WaitHealthyAsync();
        await victims[0].Client.PutAsync("newest", "acknowledged");
        await Task.WhenAll(victims.Select(ForgetLogAsync));
        await DamageTogetherAsync(cluster, victims);
        behind.Launch();

        // The member that is behind answers by then, and the advice has been reconsidered.
        await behind.Server.WaitForLogAsync("elected leader", Limit);
        await Task.WhenAll(victims.Select(static one => one.Server.WaitForLogAsync("run: etcdutl salvage", Limit)));
        await Task.Delay(TimeSpan.FromSeconds(3));

        Assert.All(victims, static one => Assert.DoesNotContain("run: etcdctl member", one.Server.Log, StringComparison.Ordinal));
    }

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

    [Fact]
    public async Task Two_members_with_the_same_damage_do_not_outvote_the_sound_one()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        var (sound, victims) = (cluster.Members[0], cluster.Members.Skip(1).ToList());
        cluster.ExpectFailures();
        await Task.WhenAll(victims.Select(static one => new DamagedFile(one.DataDirectory).ReplaceAsync(Right, Wrong)));

        await sound.Client.CompactAsync((await sound.Client.PutAsync("later", "v")).Header.Revision, physical: true);

        await Task.WhenAll(victims.Select(static one => one.Server.WaitForLogAsync(Repaired, Limit)));
        await cluster.WaitHealthyAsync();
        Assert.Equal(Right, await GetAsync(victims[0].Client));
        Assert.DoesNotContain("quarantine", sound.Server.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_printed_commands_end_two_quarantines_without_a_repair()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = ["--auto-repair=false"] });
        var (sound, removed, replaced) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        await DamageTogetherAsync(cluster, [removed, replaced]);
        var removal = (await AdviceAsync(removed, "remove")).Split(' ');

        // A member accepts a change only after it has been connected to its peers for five seconds.
        await EtcdCluster.UntilAsync("the removal fails", async () => (await cluster.Ctl(sound).RunAsync(removal)).ExitCode == 0);
        await cluster.DropAsync(removed);
        replaced.InitialCluster = $"{sound.Name}={sound.PeerUrl},{replaced.Name}={replaced.PeerUrl}";
        await ReplaceAsync(cluster, replaced, await AdviceAsync(replaced, "replace"));

        await cluster.WaitHealthyAsync();
        Assert.Equal(Right, await GetAsync(replaced.Client));
    }

    [Fact]
    public async Task Members_that_are_all_in_quarantine_serve_again_when_their_files_are_sound()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = ["--auto-repair=false"] });
        await DamageTogetherAsync(cluster, cluster.Members);
        await Task.WhenAll(cluster.Members.Select(static one => one.Server.WaitForLogAsync("this member stays in quarantine", Limit)));

        await Task.WhenAll(cluster.Members.Select(static one => new DamagedFile(one.DataDirectory).ReplaceAsync(Wrong, Right)));

        await cluster.WaitHealthyAsync();
        foreach (var member in cluster.Members)
        {
            Assert.Equal(Right, await GetAsync(member.Client));
            Assert.False(File.Exists(member.DataDirectory + "/member/damage"));
        }
    }

    [Fact]
    public async Task Without_a_sound_member_the_printed_command_gives_the_data()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        await DamageTogetherAsync(cluster, cluster.Members);
        var member = cluster.Members[0];
        await member.Server.WaitForLogAsync("this member stays in quarantine", Limit);
        await member.StopAsync();

        var command = SalvageAdvice().Match(member.Server.Log).Groups[1].Value;
        _ = (await ProcessRunner.RunAsync("sh", ["-c", $"cd {cluster.PathOf("")} && PATH={Path.GetDirectoryName(Programs.NetcdUtl)}:$PATH {command}"])).Success;

        Assert.DoesNotContain("member replace", member.Server.Log, StringComparison.Ordinal);
        Assert.Contains(Right, await File.ReadAllTextAsync(cluster.PathOf("salvaged.db")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_that_a_majority_has_outvoted_does_not_trust_its_own_checksums()
    {
        await using var cluster = await StartAsync(new ClusterOptions(ServerKind.Go, ServerKind.Netcd, ServerKind.Netcd));
        var victim = cluster.Members[0];
        await victim.StopAsync();
        await new DamagedFile(victim.DataDirectory).ReplaceAsync(Right, Wrong);
        (victim.Kind, victim.OwnFlags) = (ServerKind.Netcd, ["--auto-repair=false"]);
        await AssertQuarantineAsync(victim, "off");

        // Its first look at its own file would come after two election timeouts.
        await Task.Delay(TimeSpan.FromSeconds(4));

        Assert.Contains("QUARANTINE", await PageAsync(victim, "readyz", HttpStatusCode.ServiceUnavailable), StringComparison.Ordinal);
        Assert.DoesNotContain("checksums again", victim.Server.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task No_call_fails_beside_a_member_in_quarantine(bool tls)
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Tls = tls, Flags = ["--auto-repair=false"] });
        var victim = cluster.Members[2];
        await victim.StopAsync();
        await new DamagedFile(victim.DataDirectory).ReplaceAsync(Right, Wrong);
        await cluster.WaitHealthyAsync();
        victim.Launch();
        await victim.Server.WaitForLogAsync("this member stays in quarantine", Limit);

        for (var i = 0; i < 15; i++)
        {
            Assert.Equal("OK\n", await cluster.Ctl().OkAsync("put", "key", "value"));
        }

        // curl offers HTTP/2 too, like Prometheus and the kubelet.
        string[] files = [.. cluster.ClientFlags.SelectMany(static flag => flag.Split('=', 2))];
        Assert.Equal("ok\n", (await ProcessRunner.RunAsync("curl", ["-sS", "--noproxy", "*", .. files, $"{victim.ClientUrl}/livez"])).Output);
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
    public async Task A_member_that_cannot_read_its_snapshot_files_is_not_told_to_give_up_its_data()
    {
        await using var cluster = await StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3) with { Flags = ["--snapshot-count=2"] });
        var member = cluster.Members[2];
        await member.Server.WaitForLogAsync("saved snapshot", Limit);
        await member.StopAsync();

        // As if the first entries were purged. Not even root can read a directory as a file.
        var wal = member.DataDirectory + "/member/wal/0000000000000000-000000000000000";
        File.Move(wal + "0.wal", wal + "1.wal");
        foreach (var path in Directory.GetFiles(member.DataDirectory + "/member/snap", "*.snap"))
        {
            File.Delete(path);
            Directory.CreateDirectory(path);
        }

        member.Launch();

        Assert.NotEqual(0, await member.Server.WaitForExitAsync());
        Assert.Contains("without that snapshot", member.Server.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("member replace", member.Server.Log, StringComparison.Ordinal);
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

    [GeneratedRegex("run: etcdctl ([^\"]+)\"", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Advice();

    [GeneratedRegex("run: (etcdutl salvage [^\"]+)\"", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SalvageAdvice();

    private static async Task<string> AdviceAsync(ManagedMember member, string verb)
    {
        await member.Server.WaitForLogAsync($"run: etcdctl member {verb}", Limit);
        return Advice().Matches(member.Server.Log).Select(static one => one.Groups[1].Value).Last(one => one.Contains(verb, StringComparison.Ordinal));
    }

    private static async Task<ManagedMember> AddAsync(EtcdCluster cluster, params string[] flags)
    {
        var joiner = cluster.Add(ServerKind.Netcd);
        await new Etcdctl(cluster.Members[0].ClientUrl).OkAsync(["member", "add", joiner.Name, $"--peer-urls={joiner.PeerUrl}", .. flags]);
        (joiner.JoinsExisting, joiner.InitialCluster) = (true, string.Join(',', cluster.Members.Select(static one => $"{one.Name}={one.PeerUrl}")));
        return joiner;
    }

    // After its next start, the member's log begins after all that has been written so far.
    private static async Task ForgetLogAsync(ManagedMember member)
    {
        var written = (await member.Client.StatusAsync()).RaftIndex;
        await EtcdCluster.UntilAsync("no snapshot was saved", async () =>
        {
            await member.Client.PutAsync("filler", "v");
            return Directory.GetFiles(member.DataDirectory + "/member/snap", "*.snap").Any(path => Convert.ToUInt64(path[^21..^5], 16) > written);
        });
        await member.Client.PutAsync("filler", "v");
        await member.Client.DefragmentAsync();
    }

    private static async Task DamageTogetherAsync(EtcdCluster cluster, IReadOnlyList<ManagedMember> victims)
    {
        cluster.ExpectFailures();
        await Task.WhenAll(victims.Select(static one => one.KillAsync()));
        await Task.WhenAll(victims.Select(static one => new DamagedFile(one.DataDirectory).ReplaceAsync(Right, Wrong)));
        victims.ToList().ForEach(static one => one.Launch());
    }

    private static async Task<EtcdCluster> StartAsync(ClusterOptions options)
    {
        var cluster = await EtcdCluster.StartAsync(options);
        try
        {
            await cluster.Members[0].Client.PutAsync(Key, Right);
            await cluster.Members[0].Client.PutAsync("bob", "sound");

            // After that, the page with the value is not copied any more.
            await cluster.Members[0].Client.PutAsync("large", new string('v', 9000));
            foreach (var member in cluster.Members)
            {
                await GetAsync(member.Client);
                await member.Client.DefragmentAsync();
            }

            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    private static async Task ForgetRefusalsAsync(string mark)
    {
        var lines = (await File.ReadAllLinesAsync(mark))[..^1];
        Assert.StartsWith("refused ", lines[^1], StringComparison.Ordinal);
        var text = string.Join('\n', lines[..^1]) + "\n";
        await File.WriteAllTextAsync(mark, $"{text}crc {Base.Crc32C.Update(0, System.Text.Encoding.UTF8.GetBytes(text)):x8}\n");
    }

    private static async Task<string> GetAsync(V3Client client, bool isSerializable = false) =>
        Assert.Single((await client.RangeAsync(new RangeRequest { Key = V3Client.Bytes(Key), Serializable = isSerializable })).Kvs)
            .Value.ToStringUtf8();

    // Returns the first answer after the creation.
    private static async Task<WatchResponse> WatchAsync(V3Client client, string key, long from)
    {
        using var limit = new CancellationTokenSource(Limit);
        using var call = client.Watch();
        await call.WriteAsync(new WatchRequest { CreateRequest = new() { Key = V3Client.Bytes(key), StartRevision = from } }, limit.Token);
        return await call.ReadAllAsync(limit.Token).FirstAsync(static one => !one.Created, limit.Token);
    }

    private static async Task AssertRepairedAsync(EtcdCluster cluster, ManagedMember victim)
    {
        await victim.Server.WaitForLogAsync(Repaired, Limit);
        await cluster.WaitHealthyAsync();
        Assert.Equal(Right, await GetAsync(victim.Client));
        await cluster.AssertSameHashesAsync();
        Assert.All(cluster.Members.Except([victim]), static one => Assert.DoesNotContain("quarantine", one.Server.Log, StringComparison.Ordinal));
    }

    private static async Task AssertQuarantineAsync(ManagedMember victim, string reason)
    {
        victim.Launch();
        await victim.Server.WaitForLogAsync("this member stays in quarantine", Limit);
        Assert.Contains($"netcd_repair_delayed{{reason=\"{reason}\"}} 1", await PageAsync(victim, "metrics"), StringComparison.Ordinal);
        Assert.Contains("QUARANTINE", await PageAsync(victim, "readyz", HttpStatusCode.ServiceUnavailable), StringComparison.Ordinal);
        Assert.Equal("ok\n", await PageAsync(victim, "livez"));
        using var client = victim.NewClient(TimeSpan.FromSeconds(2));
        Assert.True(EtcdCluster.IsLost(await Assert.ThrowsAnyAsync<Exception>(() => GetAsync(client, isSerializable: true))));
    }

    private static async Task<string> PageAsync(ManagedMember member, string path, HttpStatusCode status = HttpStatusCode.OK)
    {
        using var http = new HttpClient();
        using var response = await http.GetAsync(new Uri($"{member.ClientUrl}/{path}"));
        Assert.Equal(status, response.StatusCode);
        return await response.Content.ReadAsStringAsync();
    }

    private static async Task ReplaceAsync(EtcdCluster cluster, ManagedMember victim, string arguments)
    {
        var other = cluster.Members[0];
        var command = ProcessRunner.RunAsync(
            Programs.NetcdCtl,
            [.. arguments.Split(' '), "--yes"], // The answer to its question.
            "",
            new Dictionary<string, string>(Etcdctl.PatientEnvironment, StringComparer.Ordinal) { ["ETCDCTL_ENDPOINTS"] = other.ClientUrl });
        await EtcdCluster.UntilAsync(
            "no member was added", async () => command.IsCompleted || (await other.Client.MembersAsync()).Members.Any(static one => one.Name == ""));
        Assert.False(command.IsCompleted, command.IsCompleted ? $"{await command}" : "");
        await (victim.IsRunning ? victim.Server.WaitForExitAsync() : Task.CompletedTask);
        victim.LoseDisk();
        victim.JoinsExisting = true;
        await victim.StartAsync();
        _ = (await command).Success;
    }
}
