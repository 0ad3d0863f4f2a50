using System.Net;
using System.Text.RegularExpressions;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc;
using Netcd.Grpc.Client;
using Netcd.TestKit;
using static Netcd.Conformance.Durability.DamagedClusters;

namespace Netcd.Conformance.Durability;

/// <summary>A bit of a value flips in the database of a real member (docs/guides/damaged-disks.md).</summary>
public sealed partial class QuarantineTests
{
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
        var environment = new Dictionary<string, string>(Etcdctl.PatientEnvironment, StringComparer.Ordinal) { ["ETCDCTL_ENDPOINTS"] = sound.ClientUrl };
        await Eventually.UntilAsync(
            "the removal fails", async () => (await ProcessRunner.RunAsync(Programs.NetcdCtl, removal, "", environment)).ExitCode == 0);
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

    [GeneratedRegex("run: etcdctl ([^\"]+)\"", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Advice();

    [GeneratedRegex("run: (etcdutl salvage [^\"]+)\"", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SalvageAdvice();

    private static async Task<string> AdviceAsync(ManagedMember member, string verb)
    {
        await member.Server.WaitForLogAsync($"run: etcdctl member {verb}", Limit);
        return Advice().Matches(member.Server.Log).Select(static one => one.Groups[1].Value).Last(one => one.Contains(verb, StringComparison.Ordinal));
    }

    private static async Task DamageTogetherAsync(EtcdCluster cluster, IReadOnlyList<ManagedMember> victims)
    {
        cluster.ExpectFailures();
        await Task.WhenAll(victims.Select(static one => one.KillAsync()));
        await Task.WhenAll(victims.Select(static one => new DamagedFile(one.DataDirectory).ReplaceAsync(Right, Wrong)));
        victims.ToList().ForEach(static one => one.Launch());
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

    private static async Task ReplaceAsync(EtcdCluster cluster, ManagedMember victim, string arguments)
    {
        var other = cluster.Members[0];
        var command = ProcessRunner.RunAsync(
            Programs.NetcdCtl,
            [.. arguments.Split(' '), "--yes"], // The answer to its question.
            "",
            new Dictionary<string, string>(Etcdctl.PatientEnvironment, StringComparer.Ordinal) { ["ETCDCTL_ENDPOINTS"] = other.ClientUrl });
        await Eventually.UntilAsync(
            "no member was added", async () => command.IsCompleted || (await other.Client.MembersAsync()).Members.Any(static one => one.Name == ""));
        Assert.False(command.IsCompleted, command.IsCompleted ? $"{await command}" : "");
        await (victim.IsRunning ? victim.Server.WaitForExitAsync() : Task.CompletedTask);
        victim.LoseDisk();
        victim.JoinsExisting = true;
        await victim.StartAsync();
        _ = (await command).Success;
    }
}
