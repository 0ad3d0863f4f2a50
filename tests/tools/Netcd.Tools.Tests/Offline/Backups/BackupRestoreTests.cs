using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Offline.Maintenance;
using Netcd.Offline.Tests.Support;
using Netcd.State.Directory.Files;
using Netcd.Store.Schema;
using Netcd.Store.Storage;
using Netcd.Wal;

namespace Netcd.Offline.Tests.Backups;

public sealed class BackupRestoreTests : IDisposable
{
    // A failed restore leaves an empty directory and an empty file. Without them, the next start would create an empty member.
    private static void AssertForbidsStart(string data)
    {
        Assert.Equal(
            [Path.Combine(data, "member"), Path.Combine(data, "member.restoring")],
            Directory.EnumerateFileSystemEntries(data, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal));
        Assert.NotNull(UnfinishedRestore.Find(data));
    }

    // The hash that the member of kube-registry.snap returned (tests/fixtures/README.md).
    private const uint KubeHash = 1288562033;

    private readonly OfflineFixture _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Restored_directory_has_the_data_and_the_new_members()
    {
        var data = _files.Path("data");
        await RestoreAsync(Options(data));
        var database = data + "/member/snap/db";
        Assert.Equal(KubeHash, HashReader.Read(_files.Tools, database, 0).Hash);
        Assert.Equal(new LogIndex(1), BackendFile.Check(RealDisk.Instance, database));
        using (var opened = BboltDatabase.Open(RealDisk.Instance, database, new BboltOptions()))
        {
            Assert.Empty(opened.Check());
            using var transaction = opened.BeginRead();
            Assert.True(transaction.TryGetBucket("members"u8, out var members));
            var cursor = members.Cursor();
            Assert.True(cursor.First());
            Assert.Equal("8e9e05c52164694d"u8, cursor.Key);
            Assert.Equal(
                """{"id":10276657743932975437,"peerURLs":["http://localhost:2380"],"name":"default"}"""u8,
                cursor.Value);
            Assert.False(cursor.Next());
        }

        var snapshots = WriteAheadLog.ValidSnapshots(RealDisk.Instance, data + "/member/wal");
        Assert.Equal(new LogIndex(1), snapshots[^1].Index);
        var log = WriteAheadLog.Read(RealDisk.Instance, data + "/member/wal", WalSnapshot.Start);
        Assert.Equal(
            new HardState(new Term(1), new MemberId(0x8e9e05c52164694d), new LogIndex(1)), log.State);
        Assert.Equal("added member", _files.Log.Lines[2].Split(" cluster-id")[0]);
    }

    [Fact]
    public async Task Revision_is_bumped_and_marked_as_compacted()
    {
        var data = _files.Path("data");
        await RestoreAsync(Options(data) with { BumpRevision = 1_000_000 });
        var hash = HashReader.Read(_files.Tools, data + "/member/snap/db", 0);
        Assert.Equal(1_000_269, hash.Revision);
        Assert.Equal(1_000_269, hash.CompactRevision);
        Assert.Contains(
            "bumping latest revision latest-revision=269 bump-amount=1000000 new-latest-revision=1000269",
            _files.Log.Lines);
        Assert.Contains("marking revision compacted revision=1000269", _files.Log.Lines);
    }

    [Fact]
    public async Task A_bump_counts_from_the_compact_revision_if_no_record_is_that_new()
    {
        var backup = _files.Path("db");
        using (var backend = Backend.Open(RealDisk.Instance, backup, new BackendOptions(), static _ => { }))
        using (backend.EnterWrite())
        {
            MetaBucket.WriteScheduledCompact(backend, 5000);
            MetaBucket.WriteFinishedCompact(backend, 5000);
        }

        var data = _files.Path("data");
        await RestoreAsync(Options(data) with { BackupPath = backup, SkipHashCheck = true, BumpRevision = 1000 });
        Assert.Equal(6000, HashReader.Read(_files.Tools, data + "/member/snap/db", 0).Revision);
    }

    [Theory]
    [InlineData("data/member/wal")]
    [InlineData("data/member/wal/")]
    [InlineData("data/member/../member/wal")]
    [InlineData("elsewhere/wal/")]
    public async Task The_log_is_in_the_requested_directory_however_its_path_is_written(string directory)
    {
        var wal = _files.Path(directory);
        await RestoreAsync(Options(_files.Path("data/")) with { WalDirectory = wal });
        Assert.Equal(new LogIndex(1), WriteAheadLog.ValidSnapshots(RealDisk.Instance, Path.GetFullPath(wal))[^1].Index);
        Assert.Equal(["member"], Directory.GetFileSystemEntries(_files.Path("data")).Select(Path.GetFileName));
    }

    [Theory]
    [InlineData("data/member/snap")]
    [InlineData("data/member/snap/db")]
    public async Task A_wal_directory_in_place_of_the_database_is_refused(string directory)
    {
        var wal = _files.Path(directory);
        await RefusedAsync(
            Options(_files.Path("data")) with { WalDirectory = wal }, $"expected \"{wal}\" to be empty");
    }

    [Theory]
    [InlineData("parent/data")]
    [InlineData("parent/")]
    public async Task A_wal_directory_that_contains_the_data_directory_is_refused_and_not_created(string directory)
    {
        var wal = _files.Path(directory);
        var options = Options(_files.Path("parent/data")) with { WalDirectory = wal };
        await RefusedAsync(options, $"wal-dir \"{wal}\" contains data-dir \"{options.DataDirectory}\"");
        Assert.False(Directory.Exists(_files.Path("parent")));
    }

    [Fact]
    public async Task A_bump_past_the_highest_revision_is_refused_and_prevents_a_start()
    {
        var data = _files.Path("data");
        await RefusedAsync(
            Options(data) with { BumpRevision = long.MaxValue },
            "revision 269 cannot be bumped by 9223372036854775807: the highest possible revision is 9223372036854775807");
        AssertForbidsStart(data);
    }

    [Fact]
    public async Task A_directory_with_files_is_refused_and_stays_unchanged()
    {
        var data = _files.Path("data");
        Directory.CreateDirectory(data);
        await File.WriteAllTextAsync(data + "/precious", "x");
        await RefusedAsync(Options(data), $"data-dir \"{data}\" not empty or could not be read");
        Assert.Equal("x", await File.ReadAllTextAsync(data + "/precious"));
    }

    [Fact]
    public async Task A_failed_restore_can_be_repeated_in_the_same_directory()
    {
        var data = _files.Path("data");
        Directory.CreateDirectory(data);
        var wrong = Changed(bytes => bytes[^1] ^= 1);
        await RefusedAsync(Options(data) with { BackupPath = wrong }, "expected sha256 [");
        AssertForbidsStart(data);
        await RestoreAsync(Options(data));
        Assert.True(File.Exists(data + "/member/snap/db"));
    }

    [Fact]
    public async Task The_log_is_created_in_the_wal_directory_which_must_not_exist()
    {
        var (data, wal) = (_files.Path("data"), _files.Path("logs/wal"));
        await RestoreAsync(Options(data) with { WalDirectory = wal });
        Assert.True(File.Exists(wal + "/0000000000000000-0000000000000000.wal"));
        Assert.False(Directory.Exists(data + "/member/wal"));
        await RefusedAsync(Options(_files.Path("other")) with { WalDirectory = wal }, $"wal-dir \"{wal}\" exists");
    }

    [Theory]
    [InlineData("trailing hash", "expected sha256 [")]
    [InlineData("first meta", "expected sha256 [")]
    [InlineData("leaf", "expected sha256 [")]
    [InlineData("no hash", "snapshot missing hash but --skip-hash-check=false")]
    [InlineData("one byte more", "snapshot missing hash but --skip-hash-check=false")]
    [InlineData("sector more", "expected sha256 [")]
    [InlineData("half", "damaged.snap is truncated: file size too small")]
    [InlineData("half a hash", "damaged.snap is truncated: it has 16 of the 32 bytes of its hash")]
    [InlineData("empty", "invalid database: ")]
    [InlineData("16 bytes", "damaged.snap is neither an etcd snapshot nor a database")]
    [InlineData("text", "damaged.snap is neither an etcd snapshot nor a database")]
    public async Task A_damaged_snapshot_is_refused_and_prevents_a_start(string damage, string problem)
    {
        var data = _files.Path("data");
        await RefusedAsync(Options(data) with { BackupPath = Damaged(damage) }, problem);
        AssertForbidsStart(data);
    }

    [Theory]
    [InlineData("leaf", "page 2")]
    [InlineData("branch", "page 84")]
    [InlineData("half", "file size too small")]
    [InlineData("both metas", "checksum error")]
    [InlineData("text", "invalid database")]
    [InlineData("16 bytes", "damaged.snap is neither an etcd snapshot nor a database")]
    [InlineData("empty", "damaged.snap is empty")]
    public async Task Damage_is_also_found_without_the_hash(string damage, string problem)
    {
        var data = _files.Path("data");
        await RefusedAsync(
            Options(data) with { BackupPath = Damaged(damage), SkipHashCheck = true }, problem);
        AssertForbidsStart(data);
    }

    [Theory]
    [InlineData("no hash")]
    [InlineData("first meta")]
    [InlineData("trailing hash")]
    public async Task A_complete_database_is_restored_without_the_hash(string damage)
    {
        var data = _files.Path("data");
        await RestoreAsync(Options(data) with { BackupPath = Damaged(damage), SkipHashCheck = true });
        Assert.Equal(KubeHash, HashReader.Read(_files.Tools, data + "/member/snap/db", 0).Hash);
    }

    private RestoreOptions Options(string data) => new()
    {
        BackupPath = File.Exists(_files.Path("kube-registry.snap"))
            ? _files.Path("kube-registry.snap")
            : _files.KubeRegistry(),
        DataDirectory = data,
    };

    private Task RestoreAsync(RestoreOptions options) =>
        new BackupRestore(_files.Tools, options).RunAsync(CancellationToken.None);

    private async Task RefusedAsync(RestoreOptions options, string problem)
    {
        var refused = await Assert.ThrowsAsync<OfflineException>(() => RestoreAsync(options));
        Assert.Contains(problem, refused.Message, StringComparison.Ordinal);
    }

    private string Changed(Action<byte[]> change)
    {
        var bytes = File.ReadAllBytes(_files.KubeRegistry());
        change(bytes);
        File.WriteAllBytes(_files.Path("changed.snap"), bytes);
        return _files.Path("changed.snap");
    }

    private string Damaged(string damage)
    {
        var bytes = File.ReadAllBytes(_files.KubeRegistry());
        bytes = damage switch
        {
            "trailing hash" => Filled(bytes, bytes.Length - 32, 32),
            "first meta" => Filled(bytes, 16, 64),
            "both metas" => Filled(Filled(bytes, 4096 + 16 + 48, 8), 16 + 48, 8),
            "leaf" => Filled(bytes, 2 * 4096, 64),
            "branch" => Filled(bytes, 84 * 4096, 64),
            "no hash" => bytes[..^32],
            "one byte more" => [.. bytes, 1],
            "sector more" => [.. bytes, .. new byte[512]],
            "half" => bytes[..(bytes.Length / 2)],
            "half a hash" => bytes[..^16],
            "empty" => [],
            "16 bytes" => bytes[..16],
            "text" => "hello world\n"u8.ToArray().SelectMany(b => Enumerable.Repeat(b, 1000)).ToArray(),
            _ => throw new ArgumentException(damage, nameof(damage)),
        };
        File.WriteAllBytes(_files.Path("damaged.snap"), bytes);
        return _files.Path("damaged.snap");
    }

    private static byte[] Filled(byte[] bytes, int offset, int length)
    {
        bytes.AsSpan(offset, length).Fill(0xff);
        return bytes;
    }
}
