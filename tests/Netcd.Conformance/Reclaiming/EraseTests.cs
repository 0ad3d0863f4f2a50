using System.Text.Json.Nodes;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Reclaiming;

/// <summary><c>etcdctl reclaim --erase</c> on three members.</summary>
public sealed class EraseTests
{
    private const string Secret = "correct horse battery staple";

    /// <summary>Returns the files below a folder that contain a text.</summary>
    internal static async Task<string[]> FilesWithAsync(string folder, string text)
    {
        var found = await ProcessRunner.RunAsync("grep", ["-rlF", text, folder]);
        Assert.True(found.ExitCode is 0 or 1, $"{found}");
        return found.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    [Fact]
    public async Task A_learner_and_a_later_member_have_no_old_value_and_Go_starts_on_the_files()
    {
        await using var cluster = await StartAsync(ServerKind.Netcd, ServerKind.Netcd, ServerKind.Netcd);
        var first = cluster.Members[0];
        var learner = await JoinAsync(cluster);
        var torn = Directory.GetFiles($"{first.DataDirectory}/member/wal", "*.wal")[0] + ".broken";
        await File.WriteAllTextAsync(torn, Secret);
        await File.WriteAllTextAsync($"{first.DataDirectory}/member/snap/db.damaged", Secret);
        await cluster.Ctl(first).OkAsync("user", "add", "root:secret");
        await cluster.Ctl(first).OkAsync("auth", "enable");
        Assert.Contains("role root", (await ReclaimAsync(cluster, "--yes")).Output, StringComparison.Ordinal);

        var shown = (await ReclaimAsync(cluster, "--user=root:secret")).Success;
        foreach (var member in cluster.Members)
        {
            Assert.NotEmpty(await FilesWithAsync(member.DataDirectory, Secret));
        }

        var report = JsonNode.Parse((await ReclaimAsync(cluster, "--user=root:secret", "--yes", "-w", "json")).Success)!;

        Assert.Contains("Erasing does not reach present values, backups", shown.ReplaceLineEndings(" "), StringComparison.Ordinal);
        Assert.Equal(4, report["result"]!["erased"]!.AsArray().Count);
        await cluster.Ctl(first).OkAsync("--user=root:secret", "auth", "disable");
        var id = (await learner.Client.StatusAsync()).Header.MemberId;
        Assert.Empty(await FilesWithAsync(learner.DataDirectory, Secret));
        await cluster.DropAsync(learner);
        await cluster.Ctl(first).OkAsync("member", "remove", $"{id:x}");

        // A young cluster would send a new member its whole log.
        await JoinAsync(cluster);
        foreach (var member in cluster.Members)
        {
            Assert.Empty(await FilesWithAsync(member.DataDirectory, Secret));
        }

        cluster.ExpectFailures();
        foreach (var member in cluster.Members.Take(3))
        {
            await member.KillAsync();
            member.Kind = ServerKind.Go;
            await member.StartAsync();
        }

        Assert.Equal("password\nnew\n", await cluster.Ctl(first).OkAsync("get", "password"));
    }

    [Fact]
    public async Task It_names_what_it_cannot_reach_and_finishes_in_a_second_run()
    {
        await using var cluster = await StartAsync(ServerKind.Netcd, ServerKind.Go, ServerKind.Netcd);
        var (first, go, last) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        var copy = $"{first.DataDirectory}/backup";
        await File.WriteAllTextAsync($"{Directory.CreateDirectory($"{copy}/monday").FullName}/saved", Secret);
        Directory.CreateDirectory($"{first.DataDirectory}/empty");

        var mixed = await ReclaimAsync(cluster, "--yes", "-w", "json");

        var report = JsonNode.Parse(mixed.Output)!;
        Assert.Equal((1, "not-erased"), (mixed.ExitCode, $"{report["obstacle"]!["kind"]}"));
        Assert.Contains($"{go.Name} runs Go etcd", $"{report["obstacle"]!["text"]}", StringComparison.Ordinal);
        Assert.Contains($"{first.Name} may have copies in {copy}.", $"{report["obstacle"]!["text"]}", StringComparison.Ordinal);
        Assert.Empty(await FilesWithAsync(last.DataDirectory, Secret));
        Assert.NotEmpty(await FilesWithAsync(go.DataDirectory, Secret));

        Directory.Delete(copy, recursive: true);
        await go.ReplaceAsync(ServerKind.Netcd);
        await cluster.WaitHealthyAsync();
        _ = (await ProcessRunner.RunAsync(
            "sh", ["-c", $"PATH={Path.GetDirectoryName(Programs.NetcdCtl)}:$PATH; {report["next"]!.AsArray()[^1]!["command"]} --yes"])).Success;
        Assert.Empty(await FilesWithAsync(go.DataDirectory, Secret));
    }

    [Fact]
    public async Task A_member_that_is_down_is_named_and_catches_up_without_the_log()
    {
        await using var cluster = await StartAsync([.. Enumerable.Repeat(ServerKind.Netcd, 5)]);
        var down = cluster.Members[^1];
        cluster.ExpectFailures();
        await down.KillAsync();
        await cluster.Ctl(cluster.Members[0]).OkAsync("put", "missed", "yes");

        var result = await ReclaimAsync(cluster, "--yes");

        Assert.True(result.ExitCode == 1 && result.Output.Contains($"Old values remain. {down.Name} is not healthy", StringComparison.Ordinal), $"{result}");
        await down.StartAsync();
        await cluster.WaitHealthyAsync();

        // At the revision of a compaction, as in etcd, a member that has made it gives the hash from before it.
        await down.Client.PutAsync("later", "yes");
        await cluster.AssertSameHashesAsync();
        _ = (await ReclaimAsync(cluster, "--yes")).Success;
        Assert.Empty(await FilesWithAsync(down.DataDirectory, Secret));
    }

    [Fact]
    public async Task It_covers_what_changes_while_it_asks_and_names_what_was_moved_aside()
    {
        await using var host = await Nodes.NodeHost.CreateAsync();
        await host.OkAsync("mkdir -p disk/wal.old old-Ab3; touch disk/wal.old/0.wal old-Ab3/db; etcd --data-dir=data --wal-dir=$PWD/disk/wal > member.log 2>&1 &");
        await host.UntilAsync($"etcdctl put password '{Secret}'");

        var result = await host.RunAsync("""
            (until grep -qs 'Erasing does not' shown; do sleep 0.1; done; etcdctl del password > /dev/null; echo yes; until test -e ended; do sleep 0.1; done) |
              { script -qefc 'etcdctl reclaim --erase' shown || echo "exit $?"; touch ended; }
            """);

        Assert.Matches(@"(?s)may\s+have\s+copies\s+in\s+\S+/disk/wal\.old\s+and\s+\S*old-Ab3\..*exit 1", result.Success);
        Assert.Empty(await FilesWithAsync($"{host.Folder}/data", Secret));
        Assert.Empty(await FilesWithAsync($"{host.Folder}/disk", Secret));
    }

    [Fact]
    public async Task A_place_that_the_member_cannot_search_is_named()
    {
        await using var host = await Nodes.NodeHost.CreateAsync();
        await host.OkAsync("""
            mkdir -p disk/data/deep/1/2/3/4/5/6/7/8/9 disk/data/shallow/1/2/3/4/5/6/7; chown nobody disk/data; chmod 711 disk
            setpriv --reuid=65534 --regid=65534 --clear-groups etcd --data-dir=disk/data > member.log 2>&1 &
            """);
        await host.UntilAsync($"etcdctl put password '{Secret}'");

        var result = await host.RunAsync("etcdctl reclaim --erase --yes -w json");

        Assert.Equal(1, result.ExitCode);
        Assert.EndsWith(
            $"may have copies in {host.Folder}/disk/data/deep and a folder that it may not read ({host.Folder}/disk).",
            $"{JsonNode.Parse(result.Output)!["obstacle"]!["text"]}",
            StringComparison.Ordinal);
        await host.OkAsync("rm -r disk/data/deep; chmod 755 disk; etcdctl reclaim --erase --yes");
    }

    [Fact]
    public async Task A_member_that_is_killed_while_it_erases_loses_nothing()
    {
        await using var cluster = await StartAsync(ServerKind.Netcd, ServerKind.Netcd, ServerKind.Netcd);
        var victim = cluster.Members[^1];
        var log = $"{victim.DataDirectory}/member/wal";
        var segments = Directory.GetFiles(log, "*.wal");
        cluster.ExpectFailures();

        var run = ReclaimAsync(cluster, "--yes");
        while (!run.IsCompleted && !Directory.GetFiles(log, "*.wal").Except(segments).Any())
        {
            await Task.Delay(1);
        }

        Assert.NotEqual(segments, Directory.GetFiles(log, "*.wal"));
        await victim.KillAsync();
        await victim.StartAsync();
        await run;
        await cluster.WaitHealthyAsync();
        _ = (await ReclaimAsync(cluster, "--yes")).Success;

        foreach (var member in cluster.Members)
        {
            Assert.Empty(await FilesWithAsync(member.DataDirectory, Secret));
            Assert.Equal("password\nnew\n", await cluster.Ctl(member).OkAsync("get", "password"));
        }
    }

    private static async Task<EtcdCluster> StartAsync(params ServerKind[] kinds)
    {
        var cluster = await EtcdCluster.StartAsync(new ClusterOptions(kinds) { Flags = ["--bcrypt-cost=4", "--strict-reconfig-check=false"] });
        var client = cluster.Members[0].Client;
        await client.PutAsync("password", Secret);
        await client.PutAsync("large", string.Concat(Enumerable.Repeat(Secret, 5000)));
        await client.PutAsync("password", "new");
        await cluster.Ctl(cluster.Members[0]).OkAsync("del", "large");
        return cluster;
    }

    private static async Task<ManagedMember> JoinAsync(EtcdCluster cluster)
    {
        var learner = cluster.Add(ServerKind.Netcd);
        var added = await cluster.Ctl(cluster.Members[0]).OkAsync("member", "add", learner.Name, "--learner", $"--peer-urls={learner.PeerUrl}");
        (learner.InitialCluster, learner.JoinsExisting) = (added.Split("ETCD_INITIAL_CLUSTER=\"")[1].Split('"')[0], true);
        await learner.StartAsync();
        return learner;
    }

    private static Task<ProcessResult> ReclaimAsync(EtcdCluster cluster, params string[] flags) =>
        ProcessRunner.RunAsync(Programs.NetcdCtl, [$"--endpoints={cluster.Members[0].ClientUrl}", "reclaim", "--erase", .. flags]);
}
