using Netcd.Conformance.Cluster;
using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Durability;

/// <summary>The first member's files are on a real file system, whose device fails (docs/guides/damaged-disks.md).</summary>
[Trait(TestGroup.Name, TestGroup.Smoke)]
public sealed class FailingDeviceTests
{
    private const string Value = "balance=1000";
    private const string Database = "data/member/snap/db";
    private const string Segment = "data/member/wal/0000000000000000-0000000000000000.wal";
    private const string Repaired = "repaired the database with a peer's copy";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_member_that_restarts_after_a_failed_sync_has_its_writes_after_a_reboot()
    {
        await using var disk = await FailingDisk.CreateAsync();
        await using var cluster = await StartAsync(disk, members: 1);
        var member = cluster.Members[0];

        // If the device fails during the zeroing ahead of the log, ext4 damages its own records of the file, and no
        // program can read it. The member reserves the next segment when the zeroing is done.
        await Eventually.UntilAsync("the next segment is not reserved", () => Task.FromResult(
            new DirectoryInfo($"{disk.Root}/data/member/wal").GetFiles("*.tmp").Any(file => file.Length >= 64_000_000)));
        await disk.FailFromAsync(Segment);
        Assert.NotEqual(0, (await cluster.Ctl().RunAsync("put", "refused", new string('v', 40_000))).ExitCode);
        Assert.NotEqual(0, await member.Server.WaitForExitAsync());
        await disk.RecoverAsync();
        await member.StartAsync();
        await member.Client.PutAsync("later", "acknowledged");
        await member.StopAsync();
        await disk.RebootAsync();
        await member.StartAsync();

        Assert.Equal("later\nacknowledged\n", await cluster.Ctl().OkAsync("get", "later"));
        Assert.Equal($"alice\n{Value}\n", await cluster.Ctl().OkAsync("get", "alice"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_bad_sector_ends_no_tool_and_the_member_repairs_it_at_its_start(bool isInMeta)
    {
        await using var disk = await FailingDisk.CreateAsync();
        await using var cluster = await StartAsync(disk, members: 3);
        var member = cluster.Members[0];
        await member.StopAsync();
        await disk.ChooseBlockAsync(Database, isInMeta ? 4096 : await FindAsync(disk, Database));
        await disk.BreakBlockAsync();

        var (file, folder) = ($"{disk.Root}/{Database}", $"--data-dir={member.DataDirectory}");
        string[][] commands =
        [
            ["snapshot", "status", file], ["hashkv", file], ["doctor", folder], ["defrag", folder],
            ["snapshot", "restore", file, "--skip-hash-check", $"--data-dir={cluster.PathOf("restored")}"],
        ];
        foreach (var command in commands)
        {
            var result = await ProcessRunner.RunAsync(Programs.NetcdUtl, command);
            Assert.True(result.ExitCode is > 0 and < 128, $"{result}");
            Assert.Matches(@"(?i)input/output\s+error", result.Output + result.Error);
        }

        member.Launch();
        await AssertRepairedAsync(cluster);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task The_scrub_finds_damage_that_the_cache_hides(bool hasDirectReads, bool isFlipped)
    {
        await using var disk = await FailingDisk.CreateAsync(hasDirectReads);
        await using var cluster = await StartAsync(disk, members: 3);
        var member = cluster.Members[0];
        await member.StopAsync();
        var at = await FindAsync(disk, Database);
        await disk.ChooseBlockAsync(Database, at);
        member.OwnFlags = ["--scrub-interval=1s"];
        await member.StartAsync();

        await (isFlipped ? disk.FlipAsync(Database, at) : disk.BreakBlockAsync());

        await AssertRepairedAsync(cluster);
    }

    [Fact]
    public async Task An_idle_member_gets_rid_of_a_damaged_last_segment_and_starts_after_a_reboot()
    {
        await using var disk = await FailingDisk.CreateAsync();
        await using var cluster = await StartAsync(disk, members: 1, "--scrub-interval=1s", "--heartbeat-interval=20", "--election-timeout=200");
        var member = cluster.Members[0];

        await disk.FlipAsync(Segment, await FindAsync(disk, Segment));

        await member.Server.WaitForLogAsync("the log has no damaged file any more", Limit);
        await member.StopAsync();
        await disk.RebootAsync();
        await member.StartAsync();
        Assert.Equal($"alice\n{Value}\n", await cluster.Ctl().OkAsync("get", "alice"));
    }

    [Fact]
    public async Task A_defragmentation_saves_what_only_the_cache_of_a_lone_member_has()
    {
        await using var disk = await FailingDisk.CreateAsync();
        await using var cluster = await StartAsync(disk, members: 1, "--scrub-interval=1s");
        var member = cluster.Members[0];
        await disk.FlipAsync(Database, await FindAsync(disk, Database));
        await member.Server.WaitForLogAsync("the disk has other bytes", Limit);

        await cluster.Ctl().OkAsync("snapshot", "save", cluster.PathOf("saved.db"));
        await cluster.Ctl().OkAsync("defrag");

        await member.Server.WaitForLogAsync("the database has no damaged record any more", Limit);
        await member.StopAsync();
        await disk.RebootAsync();
        await member.StartAsync();
        Assert.Equal($"alice\n{Value}\n", await cluster.Ctl().OkAsync("get", "alice"));
    }

    private static async Task<EtcdCluster> StartAsync(FailingDisk disk, int members, params string[] flags)
    {
        var cluster = await EtcdCluster.StartAsync(ClusterOptions.Of(ServerKind.Netcd, members) with
        {
            Flags = flags,
            DataDirectoryOf = number => number == 1 ? $"{disk.Root}/data" : null,
        });
        try
        {
            cluster.ExpectFailures();
            await cluster.Members[0].Client.PutAsync("alice", Value);
            await cluster.Members[0].Client.PutAsync("bob", "sound");

            // After that, the file has the value once, and its page is not copied any more.
            await cluster.Members[0].Client.PutAsync("large", new string('v', 9000));
            await cluster.Members[0].Client.PutAsync("larger", new string('v', 19_000));
            await cluster.Members[0].Client.DefragmentAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    private static async Task<long> FindAsync(FailingDisk disk, string file) =>
        long.Parse((await ProcessRunner.RunAsync("grep", ["-abo", Value, $"{disk.Root}/{file}"])).Success.Split(':')[0], provider: null);

    private static async Task AssertRepairedAsync(EtcdCluster cluster)
    {
        await cluster.Members[0].Server.WaitForLogAsync(Repaired, Limit);
        await cluster.WaitHealthyAsync();
        Assert.Equal($"alice\n{Value}\n", await cluster.Ctl(cluster.Members[0]).OkAsync("get", "alice"));
    }
}
