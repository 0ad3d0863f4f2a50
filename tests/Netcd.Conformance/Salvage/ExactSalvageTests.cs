using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Salvage;

/// <summary>Each state that the log can continue, and those that only seem so.</summary>
public sealed class ExactSalvageTests
{
    public static TheoryData<string> Archives =>
    [
        "etcd-3.5.30-crash", "etcd-3.5.30-datadir", "etcd-3.5.30-walcut", "etcd-3.6.14-datadir", "etcd-3.7.1-clean", "etcd-3.7.1-crash",
        "etcd-3.7.1-downgraded", "netcd-ad60cca-datadirs", "netcd-d163c43-special", "netcd-d163c43-v35", "netcd-format-3", "netcd-format-4",
        "netcd-checkpoint-2",
    ];

    [Theory]
    [InlineData(ServerKind.Netcd, ServerKind.Go)]
    [InlineData(ServerKind.Go, ServerKind.Netcd)]
    [InlineData(ServerKind.Go3423, ServerKind.Go)]
    public async Task A_whole_log_brings_every_key_back_with_a_higher_revision_and_term(ServerKind kind, ServerKind next)
    {
        using var member = new LoneMember(kind);
        RangeResponse before = null!;
        await member.RunAsync(
            async client =>
            {
                await LoneMember.FillAsync(client, "key", 1000);
                before = await client.EverythingAsync();
            },
            "--snapshot-count=100");
        FileDamage.ZeroPagesWith(member.Database, "value of key500");
        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.Equal("exact", salvaged.Result);
        await member.RunRestoredAsync(salvaged, next, async client =>
        {
            var after = await client.EverythingAsync();
            Assert.Equal(before.Kvs, after.Kvs);
            Assert.Equal(1_000_000_000, after.Header.Revision);
            Assert.True(after.Header.RaftTerm > before.Header.RaftTerm + 1_000_000);
        });
    }

    [Theory]
    [InlineData(ServerKind.Netcd, "exact")]
    [InlineData(ServerKind.Go, "unverified")]
    public async Task A_purged_log_continues_an_older_commit_a_received_snapshot_or_a_backup(ServerKind kind, string withoutHash)
    {
        using var victim = await Victim.MakeAsync(kind, LogStart.Purged);
        await CheckAsync("the database's previous commit", withoutHash, FileDamage.ZeroRoot);
        await CheckAsync("the received snapshot 0000000000000001.snap.db", withoutHash, database =>
        {
            File.Delete(database);
            File.Copy(victim.EarlierDatabase, Path.Combine(Path.GetDirectoryName(database)!, "0000000000000001.snap.db"));
        });
        await CheckAsync("the backup", "exact", File.Delete, $"--backup={victim.Backup}");
        _ = (await ProcessRunner.RunAsync("gzip", [victim.Backup])).Success;
        await CheckAsync("the backup", "exact", static database => File.WriteAllText(database, "other"), $"--backup={victim.Backup}.gz");

        async Task CheckAsync(string source, string result, Action<string> damage, params string[] flags)
        {
            using var root = new TemporaryDirectory();
            var data = await victim.CopyAsync(root);
            damage(data + "/member/snap/db");
            var salvaged = await Salvaged.RunAsync(data, flags);
            Assert.Equal((source, result), (salvaged.Text("source"), salvaged.Result));
            await victim.RestoreAsync(ServerKind.Go, salvaged.Snapshot, root.File("new"));
            await using var server = await victim.StartAsync(kind, root.File("new"));
            using var client = new V3Client(server.ClientUrl);
            Assert.Equal(victim.State, await ServedState.ReadAsync(client));
        }
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task The_log_of_a_restored_member_continues_neither_an_empty_store_nor_an_earlier_backup(ServerKind kind)
    {
        // The backup's index, term and member all occur in the new log too.
        using var member = new LoneMember(kind);
        await member.RunAsync(async client =>
        {
            await LoneMember.FillAsync(client, "old", 20);
            _ = (await member.CtlAsync($"snapshot save {member.File("backup")}")).Success;
        });
        await member.ForgetLogAsync();
        await member.RunAsync(static client => LoneMember.FillAsync(client, "new", 50));
        File.Delete(member.Database);
        Directory.GetFiles(member.Data + "/member/snap", "*.snap").ToList().ForEach(File.Delete);

        var refused = await Salvaged.TryAsync(member.Data, $"--backup={member.File("backup")}");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("from before a restore", refused.Error, StringComparison.Ordinal);
        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.Equal(("partial", 50), (salvaged.Result, (int)salvaged.Report["keys"]!));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public async Task A_backup_from_before_a_restore_is_refused_even_if_its_last_put_is_repeated(int repeats)
    {
        using var member = new LoneMember(ServerKind.Go);
        await member.RunAsync(async client =>
        {
            await WriteAsync(client, "old", 10);
            _ = (await member.CtlAsync($"snapshot save {member.File("backup")}")).Success;
        });
        await member.ForgetLogAsync();
        await member.RunAsync(client => WriteAsync(client, "new", repeats));
        Assert.Contains("does not continue", (await Salvaged.TryAsync(member.Data, $"--backup={member.File("backup")}")).Error, StringComparison.Ordinal);

        static async Task WriteAsync(V3Client client, string key, int repeats)
        {
            for (var count = 0; count <= repeats; count++)
            {
                await client.PutAsync(count == 0 ? key : "health", "ok");
            }
        }
    }

    [Fact]
    public async Task A_backup_that_the_log_neither_proves_nor_contradicts_is_used_with_a_doubt()
    {
        using var member = new LoneMember(ServerKind.Go);
        await member.RunAsync(static client => client.PutAsync("old", "v"));
        await member.ForgetLogAsync();
        await member.RunAsync(async client =>
        {
            Assert.False((await ObjectWrites.ChangeAsync(client, "old", 0, "other")).Succeeded);
            _ = (await member.CtlAsync($"snapshot save {member.File("backup")}")).Success;
            await client.PutAsync("new", "v");
        });
        File.Delete(member.Database);
        var salvaged = await Salvaged.RunAsync(member.Data, $"--backup={member.File("backup")}");
        Assert.Equal(("unverified", "new\nv\nold\nv\n"), (salvaged.Result, await GetAllAsync(salvaged.Snapshot)));
    }

    [Theory]
    [InlineData(ServerKind.Netcd, "exact", 3)]
    [InlineData(ServerKind.Go, "unverified", 3)]
    [InlineData(ServerKind.Go, "unverified", 0)]
    public async Task A_database_whose_index_is_too_high_hides_no_entry(ServerKind kind, string result, int stored)
    {
        using var member = new LoneMember(kind);
        await member.RunAsync(client => LoneMember.FillAsync(client, "old", stored));
        File.Copy(member.Database, member.File("earlier"));
        await member.RunAsync(static client => LoneMember.FillAsync(client, "new", 2));
        File.Copy(member.File("earlier"), member.Database, overwrite: true);
        FileDamage.Flip(member.Database, "consistent_index\0\0\0\0\0\0\0");
        var salvaged = await Salvaged.RunAsync(member.Data);
        Assert.Equal((result, stored + 2), (salvaged.Result, (int)salvaged.Report["keys"]!));
    }

    [Theory]
    [InlineData(ServerKind.Netcd)]
    [InlineData(ServerKind.Go)]
    public async Task The_name_in_a_certificate_is_not_taken_for_authentication(ServerKind kind)
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(kind, 1) with { Tls = true });
        await cluster.WaitHealthyAsync();
        var member = cluster.Members[0];
        await LoneMember.FillAsync(member.Client, "key", 5);
        cluster.ExpectFailures();
        await member.StopAsync();
        File.Delete(member.DataDirectory + "/member/snap/db");
        FileDamage.Flip(Directory.GetFiles(member.DataDirectory + "/member/wal", "*.wal").Single(), "value of key002");
        var salvaged = await Salvaged.RunAsync(member.DataDirectory);
        Assert.Equal(("partial", 4, false), (salvaged.Result, (int)salvaged.Report["keys"]!, (bool)salvaged.Report["authentication"]!));
    }

    [Fact]
    public async Task A_damaged_value_is_mended_from_the_log_or_a_backup_and_else_left_out_by_name()
    {
        using var member = new LoneMember(ServerKind.Netcd);
        await member.RunAsync(static client => client.PutAsync("alice", "balance=1000"));
        await member.ForgetLogAsync();
        await member.RunAsync(static client => client.PutAsync("bob", "balance=2000"));
        File.Copy(member.Database, member.File("sound"));

        // etcd has written the database in between, so no result is exact.
        FileDamage.Flip(member.Database, "balance=2000");
        await CheckAsync("unverified", "alice\nbalance=1000\nbob\nbalance=2000\n");
        File.Copy(member.File("sound"), member.Database, overwrite: true);
        FileDamage.Flip(member.Database, "balance=1000");
        Assert.Equal([new("alice", "missing")], (await CheckAsync("partial", "bob\nbalance=2000\n")).ToArray());
        await CheckAsync("unverified", "alice\nbalance=1000\nbob\nbalance=2000\n", $"--backup={member.File("sound")}");

        async Task<Dictionary<string, string>> CheckAsync(string result, string keys, params string[] flags)
        {
            var salvaged = await Salvaged.RunAsync(member.Data, flags);
            Assert.Equal((result, keys), (salvaged.Result, await GetAllAsync(salvaged.Snapshot)));
            var uncertain = salvaged.Uncertain;
            File.Delete(salvaged.Snapshot);
            File.Delete(salvaged.Snapshot + ".uncertain");
            return uncertain;
        }
    }

    [Theory]
    [MemberData(nameof(Archives))]
    public async Task The_files_of_every_release_give_the_keys_that_a_start_would(string archive)
    {
        using var root = new TemporaryDirectory();
        _ = (await ProcessRunner.RunAsync("tar", ["xf", $"{Fixtures.RepositoryRoot}/tests/fixtures/{archive}.tar.gz", "-C", root.Path])).Success;
        var directories = Directory.GetDirectories(root.Path, "member", SearchOption.AllDirectories).Select(static one => Path.GetDirectoryName(one)!).ToList();
        Assert.NotEmpty(directories);
        foreach (var data in directories)
        {
            var expected = await GetAllAsync(data, "-w=fields");
            var salvaged = await Salvaged.RunAsync(data);
            Assert.True(salvaged.Code is 0 or 2, $"{salvaged}");
            Assert.Equal(expected, await GetAllAsync(salvaged.Snapshot, "-w=fields"));
        }
    }

    [Fact]
    public async Task The_last_of_three_members_gives_its_writes_and_a_warning_about_the_others()
    {
        await using var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, 3));
        await cluster.WaitHealthyAsync();
        var last = cluster.Members[2];
        await LoneMember.FillAsync(last.Client, "key", 100);
        cluster.ExpectFailures();
        await Task.WhenAll(cluster.Members.Select(static one => one.KillAsync()));
        LogFile.AvoidEndOfBlock(last.DataDirectory);
        File.Delete(last.DataDirectory + "/member/snap/db");

        var run = await Salvaged.TryAsync(last.DataDirectory);
        Assert.Matches(@"(?s)^Result: exact\..*100 keys.*This cluster has other members", run.Success);
        _ = (await Salvaged.PasteAsync(run.Output)).Success;
        Directory.Delete(last.DataDirectory, recursive: true);
        Directory.Move(last.DataDirectory + ".restored", last.DataDirectory);
        await last.StartAsync();
        Assert.Equal(100, (await last.Client.EverythingAsync()).Count);
        Assert.Equal(last.Name, Assert.Single((await last.Client.MembersAsync()).Members).Name);
    }

    private static async Task<string> GetAllAsync(string from, params string[] flags) => string.Concat(
        (await ProcessRunner.RunAsync(Programs.NetcdUtl, ["get", "", "--prefix", $"--from={from}", .. flags])).Success.Split('\n')[..^1]
            .Where(static line => line.Split(' ')[0] is not ("\"ClusterID\"" or "\"MemberID\"" or "\"RaftTerm\"")).Select(static line => line + "\n"));
}
