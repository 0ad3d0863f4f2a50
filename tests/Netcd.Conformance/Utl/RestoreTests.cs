using Netcd.Conformance.Disks;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance.Utl;

/// <summary>
/// One program restores a data directory and the other serves it. Also tests restores that must fail.
/// </summary>
public sealed class RestoreTests
{
    private const string Snapshot = "kube.snap";
    private const uint KubeHash = 1288562033;

    [Theory]
    [InlineData("")]
    [InlineData("--initial-cluster-token=other")]
    [InlineData("--wal-dir=wal")]
    [InlineData("--initial-cluster=default=http://localhost:2380,b=http://b:1,c=http://c:2")]
    [InlineData(
        "--name=b --initial-cluster=b=http://localhost:7,a=http://a:1 "
        + "--initial-advertise-peer-urls=http://localhost:7")]
    [InlineData("--skip-hash-check")]
    [InlineData("--bump-revision=1000000 --mark-compacted")]
    [InlineData("--initial-memory-map-size=1")]
    public async Task Restored_files_have_the_same_contents_as_those_of_etcdutl(string flags)
    {
        using var pair = new UtlPair();
        GiveSnapshot(pair);
        var restored = await pair.CompareAsync($"snapshot restore {Snapshot} --data-dir=data {flags}");
        Assert.Equal(0, restored.ExitCode);

        // Compare all buckets with their whole contents, and every byte of the log.
        var status = (await pair.RunGoAsync("snapshot status data/member/snap/db -w fields")).Success.Split('\n')[..3];
        Assert.Equal(status, (await RunGoOnOursAsync(pair)).Split('\n')[..3]);
        var wal = flags.Contains("--wal-dir", StringComparison.Ordinal) ? "wal" : "data/member/wal";
        if (flags.Contains("--bump-revision", StringComparison.Ordinal))
        {
            // Only netcd raises the term, and only in the hard state. That changes the checksums of later records.
            var (go, ours) = (await RecordsAsync(pair, pair.Go("data")), await RecordsAsync(pair, pair.Ours("data")));
            Assert.Equal(go.Length, ours.Length);
            var (first, raised) = Assert.Single(go.Zip(ours), records => records.First != records.Second);
            Assert.Matches(@"state +term=1 .*commit=1\b", first);
            Assert.Matches(@"state +term=\d{13} .*commit=1\b", raised);
        }
        else
        {
            Assert.Equal(Log(pair.Go(wal)), Log(pair.Ours(wal)));
        }

        Assert.Equal(
            Directory.GetFiles(pair.Go("data/member/snap")).Select(Path.GetFileName).Order(),
            Directory.GetFiles(pair.Ours("data/member/snap")).Select(Path.GetFileName).Order());
        var check = await pair.RunOursAsync("check db --data-dir=data");
        Assert.EndsWith("\nsound\n", check.Success, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServerKind.Netcd, ServerKind.Go)]
    [InlineData(ServerKind.Netcd, ServerKind.Netcd)]
    [InlineData(ServerKind.Go, ServerKind.Netcd)]
    public async Task Each_program_serves_data_restored_by_the_other(ServerKind restorer, ServerKind server)
    {
        using var pair = new UtlPair();
        GiveSnapshot(pair);
        var (clientPort, peerPort) = (FreePorts.Take(), FreePorts.Take());
        var data = await RestoreAsync(pair, restorer, peerPort, "");
        await using var member = await EtcdServer.StartAsync(server, data, clientPort, peerPort);
        using var client = new V3Client(member.ClientUrl);
        var hash = await client.HashKvAsync();
        Assert.Equal(KubeHash, hash.Hash);
        Assert.Equal(269, hash.Header.Revision);
        var members = await client.MembersAsync();
        var found = Assert.Single(members.Members);
        Assert.Equal("m1", found.Name);
        Assert.Equal([$"http://127.0.0.1:{peerPort}"], found.PeerURLs);
        Assert.Equal(270, (await client.PutAsync("after", "restore")).Header.Revision);

        // The IDs depend only on the flags, not on the program that restored the data.
        var goDump = await pair.RunOursAsync($"wal dump {data} --type=metadata");
        Assert.Contains($"member={found.ID:x} cluster={members.Header.ClusterId:x}", goDump.Success,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServerKind.Go, ServerKind.Go)]
    [InlineData(ServerKind.Netcd, ServerKind.Go)]
    [InlineData(ServerKind.Netcd, ServerKind.Netcd)]
    public async Task Revisions_before_a_bumped_revision_are_compacted(ServerKind restorer, ServerKind server)
    {
        using var pair = new UtlPair();
        GiveSnapshot(pair);
        var (clientPort, peerPort) = (FreePorts.Take(), FreePorts.Take());
        var before = (ulong)TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        var data = await RestoreAsync(pair, restorer, peerPort, "--bump-revision=1000000 --mark-compacted");
        await using var member = await EtcdServer.StartAsync(server, data, clientPort, peerPort);
        using var client = new V3Client(member.ClientUrl);
        var all = await client.EverythingAsync();
        Assert.Equal(1_000_269, all.Header.Revision);
        Assert.Equal(restorer == ServerKind.Netcd, all.Header.RaftTerm > before);
        Assert.Equal(241, all.Kvs.Count);
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => client.EverythingAsync(revision: 269));
        Assert.Contains("required revision has been compacted", refused.Message, StringComparison.Ordinal);
        using var watch = client.Watch();
        await watch.WriteAsync(new WatchRequest
        {
            CreateRequest = new WatchCreateRequest { Key = V3Client.Bytes("/"), StartRevision = 200 },
        });
        var answer = await NextAsync(watch, response => response.Canceled);
        Assert.Equal(1_000_269, answer.CompactRevision);
        Assert.Equal(1_000_270, (await client.PutAsync("after", "restore")).Header.Revision);
    }

    [Theory]
    [InlineData(ServerKind.Go)]
    [InlineData(ServerKind.Netcd)]
    public async Task Commands_on_files_of_a_running_member_fail_at_once(ServerKind server)
    {
        using var pair = new UtlPair();
        GiveSnapshot(pair);
        await using var member = await EtcdServer.StartAsync(server, pair.Ours("data"));
        const string InUse =
            "database file \"data/member/snap/db\" is in use by another process: stop the member that uses it first";
        foreach (var (line, error) in new[]
        {
            ("snapshot status data/member/snap/db", InUse),
            ("hashkv data/member/snap/db", InUse),
            ("check db --data-dir=data", InUse),
            ("db dump data", InUse),
            ("migrate --data-dir=data --target-version=3.6", InUse),
            ("backup --data-dir=data --backup-dir=backup", InUse),
            ($"snapshot restore {Snapshot} --data-dir=data", "data-dir \"data\" not empty or could not be read"),
        })
        {
            var result = await pair.RunOursAsync(line);
            Assert.Equal((1, ""), (result.ExitCode, result.Output));
            Assert.EndsWith($"Error: {error}\n", result.Error, StringComparison.Ordinal);
        }

        Assert.False(Directory.Exists(pair.Ours("backup/member/wal")));
        var log = await pair.RunOursAsync("wal dump data");
        Assert.Contains(" conf_change add_node member=", log.Output, StringComparison.Ordinal);
        using var client = new V3Client(member.ClientUrl);
        await client.PutAsync("still", "alive");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_that_fills_the_disk_frees_the_space_and_prevents_a_start(bool isNearlyFull)
    {
        using var pair = new UtlPair();
        GiveSnapshot(pair);
        await using var disk = await SmallDisk.InMemoryAsync(pair.Ours("disk"), 32 * SmallDisk.Megabyte);

        // Either the database does not fit, or only the log, which has 64 MB.
        if (isNearlyFull)
        {
            disk.Fill(leftBytes: 65536);
        }

        var result = await pair.RunOursAsync($"snapshot restore {Snapshot} --data-dir=disk/data");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("no space left on device", result.Error, StringComparison.Ordinal);
        Assert.Equal(
            [disk.File("data/member"), disk.File("data/member.restoring")],
            Directory.GetFileSystemEntries(disk.File("data")).Order(StringComparer.Ordinal));
        Assert.Equal(isNearlyFull ? 2 : 1, Directory.GetFileSystemEntries(pair.Ours("disk")).Length);
    }

    [Fact]
    public async Task Defragmentation_on_a_full_disk_keeps_the_database()
    {
        using var pair = new UtlPair();
        await using var disk = await SmallDisk.InMemoryAsync(pair.Ours("disk"), 128 * SmallDisk.Megabyte);
        Fixtures.Unpack("etcd-3.5.30-datadir.tar.gz", pair.Ours("disk"));
        var before = await pair.RunOursAsync("snapshot status disk/data/member/snap/db");
        disk.Fill(leftBytes: 65536);
        var result = await pair.RunOursAsync("defrag --data-dir=disk/data");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("no space left on device", result.Error, StringComparison.Ordinal);
        Assert.Equal(before, await pair.RunOursAsync("snapshot status disk/data/member/snap/db"));
        Assert.Empty(Directory.GetFiles(disk.File("data/member/snap"), "db.tmp*"));
    }

    [Fact]
    public async Task A_3_6_database_can_be_migrated_to_3_5_and_back()
    {
        using var pair = new UtlPair();
        Fixtures.Unpack("etcd-3.6.14-datadir.tar.gz", pair.Ours(""));
        var migrated = await pair.RunOursAsync("migrate --data-dir=data --target-version=3.5");
        Assert.Equal(0, migrated.ExitCode);
        Assert.Contains(
            "\tupdated storage version\t{\"new-storage-version\": \"3.5.0\"}\n",
            migrated.Error,
            StringComparison.Ordinal);
        var dump = (await pair.RunOursAsync("db dump data --bucket=meta")).Success;
        Assert.DoesNotContain("storageVersion", dump, StringComparison.Ordinal);
        var again = await pair.RunOursAsync("migrate --data-dir=data --target-version=3.5");
        Assert.Contains(
            "\tstorage version up-to-date\t{\"storage-version\": \"3.5\"}\n", again.Error, StringComparison.Ordinal);
        Assert.Equal(0, (await pair.RunOursAsync("migrate --data-dir=data --target-version=3.6")).ExitCode);
        var version = (await pair.RunOursAsync("db dump data --bucket=meta")).Success;
        Assert.Contains("  storageVersion 3.6.0\n", version, StringComparison.Ordinal);
        var beyond = await pair.RunOursAsync("migrate --data-dir=data --target-version=3.8");
        Assert.Equal(1, beyond.ExitCode);
        Assert.Contains("version \"3.8.0\" is not supported", beyond.Error, StringComparison.Ordinal);
        var low = await pair.RunOursAsync("migrate --data-dir=data --target-version=3.4");
        Assert.Equal(
            (128, "Error: target version \"3.4\" not supported. Minimal \"3.5\"\n"), (low.ExitCode, low.Error));
        var wrong = await pair.RunOursAsync("migrate --data-dir=data --target-version=3.6.0");
        Assert.Equal(
            (128, "Error: wrong target version format, expected \"X.Y\", got \"3.6.0\"\n"),
            (wrong.ExitCode, wrong.Error));
    }

    private static void GiveSnapshot(UtlPair pair)
    {
        Fixtures.Gunzip("kube-registry.snap.gz", pair.Go(Snapshot));
        Fixtures.Gunzip("kube-registry.snap.gz", pair.Ours(Snapshot));
    }

    private static async Task<string> RestoreAsync(UtlPair pair, ServerKind restorer, int peerPort, string flags)
    {
        var peer = $"http://127.0.0.1:{peerPort}";
        var line = $"snapshot restore {Snapshot} --data-dir=data --name=m1 --initial-cluster=m1={peer} "
            + $"--initial-advertise-peer-urls={peer} {flags}";
        var result = restorer == ServerKind.Go ? await pair.RunGoAsync(line) : await pair.RunOursAsync(line);
        Assert.Empty(result.Success);
        return restorer == ServerKind.Go ? pair.Go("data") : pair.Ours("data");
    }

    private static async Task<string> RunGoOnOursAsync(UtlPair pair) =>
        (await pair.RunGoAsync($"snapshot status {pair.Ours("data/member/snap/db")} -w fields")).Success;

    // Without the offsets, which the longer term moves.
    private static async Task<string[]> RecordsAsync(UtlPair pair, string data) =>
    [
        .. (await pair.RunOursAsync($"wal dump {data}")).Success.Split('\n').Where(line => line.StartsWith(' '))
            .Select(line => line.TrimStart().Split(' ', 2)[1]),
    ];

    private static byte[] Log(string directory) =>
        File.ReadAllBytes(Path.Combine(directory, "0000000000000000-0000000000000000.wal"));

    private static async Task<WatchResponse> NextAsync(
        Netcd.Grpc.Client.StreamingCall<WatchResponse> watch, Func<WatchResponse, bool> isWanted)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        await foreach (var response in watch.ReadAllAsync(limit.Token))
        {
            if (isWanted(response))
            {
                return response;
            }
        }

        throw new InvalidOperationException("the watch ended");
    }
}
