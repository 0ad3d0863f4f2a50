using System.IO.Compression;
using System.Security.Cryptography;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Doctor;

/// <summary>Clusters that are sick because of their data or their clients.</summary>
public sealed class DoctorStoreTests
{
    private const string SmallQuota = "--quota-backend-bytes=16000000";

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task Secrets_beyond_the_first_500_are_listed_as_not_checked(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 1);
        var client = cluster.Members[0].Client;
        for (var number = 100; number < 600; number++)
        {
            await client.PutAsync($"/registry/secrets/default/s{number}", "k8s:enc:aescbc:v1:key:text");
        }

        var all = await DoctorRun.OfAsync(cluster);
        await client.PutAsync("/registry/secrets/default/s600", "plain");
        var beyond = await DoctorRun.OfAsync(cluster);
        await client.PutAsync("/registry/secrets/default/s599", "plain");
        var last = await DoctorRun.OfAsync(cluster);

        Assert.DoesNotContain("secret", all.Result.Success, StringComparison.Ordinal);
        Assert.Contains("the encryption of 1 secret", beyond.Result.Success, StringComparison.Ordinal);
        Assert.Contains("plain-secrets", last.Each("notes", "rule"));
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_store_that_fills_up_is_a_warning_and_then_an_alarm(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 1, SmallQuota);
        var client = cluster.Members[0].Client;
        var value = new string('x', 100_000);
        for (var key = 0; key < 130; key++)
        {
            await client.PutAsync($"k{key}", value);
        }

        await Eventually.UntilAsync("not committed", async () => (await client.StatusAsync()).DbSize > 13_000_000);
        (await DoctorRun.OfAsync(cluster)).Names(1, "quota", "of its quota", "The quota is 16 MB");

        await Assert.ThrowsAsync<GrpcException>(async () =>
        {
            for (var put = 0; put < 1000; put++)
            {
                await client.PutAsync("big", value);
            }
        });
        (await DoctorRun.OfAsync(cluster)).Names(2, "no-space", "reclaim");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task Old_revisions_and_then_free_pages_are_named(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 1, SmallQuota);
        var client = cluster.Members[0].Client;
        await WriteAsync(client, puts: 3000, bytes: 1000);
        await Eventually.UntilAsync("not committed", async () => (await client.StatusAsync()).DbSizeInUse > 4_000_000);
        (await DoctorRun.OfAsync(cluster)).Names(1, "no-compaction", "never been compacted", "keeps 3,001 revisions");

        await client.CompactAsync(3001, physical: true);
        await Eventually.UntilAsync("no free pages", async () =>
            await client.PutAsync("k", "v") is not null && (await client.StatusAsync()).DbSizeInUse < 1_000_000);
        (await DoctorRun.OfAsync(cluster)).Names(1, "fragmentation", "mostly free pages");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_value_that_changed_on_one_disk_is_found_without_an_alarm(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 3);
        var sick = cluster.Members[1];
        await sick.Client.PutAsync("fruit", "apple-apple-apple");
        await sick.StopAsync();
        var database = Path.Combine(sick.DataDirectory, "member", "snap", "db");

        // It corrects the checksums too. Otherwise netcd would repair the value.
        var script = Path.Combine(Fixtures.RepositoryRoot, "tests", "drills", "database.py");
        _ = (await ProcessRunner.RunAsync("python3", ["-B", script, database, "apple-apple-apple", "apple-apple-pears"])).Success;
        await sick.StartAsync();
        await cluster.WaitHealthyAsync();
        var saved = cluster.PathOf("saved.json");

        var live = await DoctorRun.OfAsync(cluster, $"--save={saved}");
        var later = await DoctorRun.AtAsync("nowhere.invalid:1", $"--from={saved}");

        live.Names(2, "unequal-data", "The data of m2 differs");
        later.Names(2, "unequal-data", "The data of m2 differs");
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_key_that_is_written_all_the_time_is_named_but_its_value_is_not_saved(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 1, "--quota-backend-bytes=200000000");
        var saved = cluster.PathOf("saved.json");

        var run = DoctorRun.OfAsync(cluster, "--sample=6s", $"--save={saved}");
        while (!run.IsCompleted)
        {
            await cluster.Members[0].Client.PutAsync("/hot/\u001b[2J", "password".PadRight(20_000));
            await Task.Delay(10);
        }

        (await run).Names(1, "hot-key", "/hot/");
        Assert.DoesNotContain("password", await File.ReadAllTextAsync(saved), StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', (await ProcessRunner.RunAsync(Programs.NetcdCtl, ["doctor", $"--from={saved}"])).Output);
    }

    [Theory]
    [MemberData(nameof(DoctorRun.Kinds), MemberType = typeof(DoctorRun))]
    public async Task A_client_that_does_not_read_its_watch_is_a_slow_watcher(string kind)
    {
        await using var cluster = await DoctorRun.StartAsync(kind, 1);
        using var stuck = cluster.Members[0].NewClient();
        using var watch = stuck.Watch();
        await watch.WriteAsync(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest { Key = V3Client.Bytes("k"), RangeEnd = V3Client.Bytes("l") },
        });
        await using var answers = watch.ReadAllAsync().GetAsyncEnumerator();
        Assert.True(await answers.MoveNextAsync());
        await WriteAsync(cluster.Members[0].Client, puts: 4000, bytes: 10_000);

        (await DoctorRun.OfAsync(cluster)).Names(1, "slow-watchers", "1 of its");
    }

    [Fact]
    public async Task A_backup_must_be_recent_and_of_this_cluster()
    {
        await using var cluster = await DoctorRun.StartAsync(nameof(ServerKind.Go), 1);
        await using var other = await DoctorRun.StartAsync(nameof(ServerKind.Netcd), 1);
        var (snapshots, continuous) = (cluster.PathOf("snapshots"), cluster.PathOf("continuous"));
        Directory.CreateDirectory(snapshots);
        await File.WriteAllTextAsync(Path.Combine(snapshots, "cron.log"), "a recent file, which is not a snapshot");
        Task<DoctorRun> RunAsync(EtcdCluster which, string place) => DoctorRun.OfAsync(which, $"--backup={place}", "--sample=1s");
        (await RunAsync(cluster, snapshots)).Names(1, "backup", "There is no backup");

        var file = Path.Combine(snapshots, "daily.db");
        await cluster.Ctl().OkAsync("snapshot", "save", file);
        (await RunAsync(cluster, snapshots)).IsHealthy();
        File.SetLastWriteTimeUtc(file, DateTime.UtcNow.AddDays(-3));
        var whole = await File.ReadAllBytesAsync(file);
        await File.WriteAllBytesAsync(Path.Combine(snapshots, "cut.db"), whole[..5000]);
        await PackAsync(Path.Combine(snapshots, "cron.log.gz"), RandomNumberGenerator.GetBytes(5000));
        await PackAsync(Path.Combine(snapshots, "failed.db.gz"), []);
        (await RunAsync(cluster, snapshots)).Names(1, "backup", "3 days old", "daily.db");
        await PackAsync(Path.Combine(snapshots, "today.db.gz"), whole);
        (await RunAsync(cluster, snapshots)).IsHealthy();

        _ = (await ProcessRunner.RunAsync(
            Programs.NetcdCtl, ["backup", "run", "--once", $"--to={continuous}", $"--endpoints={cluster.Members[0].ClientUrl}"])).Success;
        (await RunAsync(cluster, continuous)).IsHealthy();
        (await RunAsync(other, continuous)).Names(1, "backup", "of another cluster");
    }

    private static async Task PackAsync(string path, byte[] contents)
    {
        await using var packed = new GZipStream(File.Create(path), CompressionLevel.Optimal);
        await packed.WriteAsync(contents);
    }

    private static Task WriteAsync(V3Client client, int puts, int bytes) => Parallel.ForAsync(
        0, puts, new ParallelOptions { MaxDegreeOfParallelism = 16 },
        async (put, _) => await client.PutAsync($"k{put % 10}", new string('x', bytes)));
}
