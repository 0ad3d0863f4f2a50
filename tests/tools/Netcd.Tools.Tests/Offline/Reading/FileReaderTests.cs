using System.Text.Json;
using Netcd.Disk;
using Netcd.Inspect.Reading;
using Netcd.Offline.Reading;
using Netcd.Offline.Tests.Support;

namespace Netcd.Offline.Tests.Reading;

public sealed class FileReaderTests : IDisposable
{
    private readonly OfflineFixture _fixture = new();

    public void Dispose() => _fixture.Dispose();

    // The database of the crash fixture has only empty buckets, because all its data is in the log.
    [Theory]
    [InlineData("etcd-3.5.30-datadir", 479, 434, 252)]
    [InlineData("etcd-3.5.30-crash", 64, 0, 61)]
    [InlineData("etcd-3.5.30-walcut", 49, 47, 2)]
    [InlineData("etcd-3.6.14-datadir", 262, 130, 230)]
    public async Task Reading_a_stopped_member_returns_all_data_and_changes_no_file(
        string fixture, long revision, long compactRevision, int keys)
    {
        var directory = _fixture.DataDirectory(fixture);
        var before = FileTraces.Take(directory);
        await using (var reader = Open(directory))
        {
            var state = await reader.GetStateAsync(default);
            Assert.Equal((revision, compactRevision), (state.Revision, state.CompactRevision));
            Assert.True(state.DatabaseBytes > 4096);
            Assert.Equal(keys, (await KeysAsync(reader)).Count);
            Assert.Equal(0, reader.UncommittedEntries);
        }

        before.AssertUnchanged();
    }

    [Theory]
    [InlineData("etcd-3.5.30-datadir")]
    [InlineData("etcd-3.5.30-crash")]
    [InlineData("etcd-3.5.30-walcut")]
    [InlineData("etcd-3.6.14-datadir")]
    public async Task Changes_applied_to_the_keys_of_one_revision_give_those_of_each_later_one(string fixture)
    {
        await using var reader = Open(_fixture.DataDirectory(fixture));
        var state = await reader.GetStateAsync(default);
        var first = Math.Max(state.CompactRevision, 1);
        var keys = (await KeysAsync(reader, first)).ToDictionary(Name);
        var last = first;
        await foreach (var change in reader.ReadChangesAsync(KeySpan.All, 0, state.Revision, default))
        {
            Assert.True(change.Revision >= last && change.Revision > first);
            if (change.Revision > last)
            {
                await AssertSameAsync(keys.Values, reader, last);
                last = change.Revision;
            }

            Assert.Equal(change.Revision, change.Key.ModRevision);
            keys.Remove(Name(change.Key));
            if (!change.IsDeletion)
            {
                keys.Add(Name(change.Key), change.Key);
            }
        }

        Assert.Equal(state.Revision, last);
        await AssertSameAsync(keys.Values, reader, last);
    }

    [Fact]
    public async Task Keys_equal_those_that_etcd_returned_before_it_stopped()
    {
        await using var reader = Open(_fixture.DataDirectory("etcd-3.5.30-datadir"));
        using var expected = JsonDocument.Parse(
            await File.ReadAllTextAsync(_fixture.Path("etcd-3.5.30-datadir/expected-kvs.json")));
        Assert.Equal(
            expected.RootElement.GetProperty("kvs").EnumerateArray().Select(Line), (await KeysAsync(reader)).Select(Line));
    }

    [Theory]
    [InlineData("as saved")]
    [InlineData("compressed")]
    [InlineData("without hash")]
    public async Task Reading_a_snapshot_in_any_form_leaves_it_unchanged(string form)
    {
        var path = _fixture.KubeRegistry();
        if (form == "compressed")
        {
            OfflineFixture.Compress(path, _fixture.Path("compressed"));
            path = _fixture.Path("compressed");
        }
        else if (form == "without hash")
        {
            path = Written("short", (await File.ReadAllBytesAsync(path))[..^32]);
        }

        var before = FileTraces.Take(path);
        await using (var reader = Open(path))
        {
            Assert.Equal(269, (await reader.GetStateAsync(default)).Revision);
            Assert.Equal(39, (await KeysAsync(reader, span: KeySpan.Prefix("/registry/pods/"u8.ToArray()))).Count);
        }

        before.AssertUnchanged();
    }

    [Fact]
    public async Task A_copy_of_a_database_is_readable_without_its_log()
    {
        var directory = _fixture.DataDirectory("etcd-3.5.30-datadir");
        File.Copy(Path.Combine(directory, "member/snap/db"), _fixture.Path("copy"));
        await using var copy = Open(_fixture.Path("copy"));
        await using var member = Open(directory);
        Assert.Equal((await KeysAsync(member)).Select(Line), (await KeysAsync(copy)).Select(Line));
    }

    // The files are those after a crash between the download of a leader's snapshot and the switch to its database.
    [Fact]
    public async Task A_database_received_with_a_snapshot_is_read_and_not_renamed()
    {
        var directory = _fixture.DataDirectory("etcd-3.5.30-datadir");
        var snapshots = Path.Combine(directory, "member/snap");
        File.Move(Path.Combine(snapshots, "db"), Path.Combine(snapshots, "00000000000001f9.snap.db"));
        var before = FileTraces.Take(directory);
        await using (var reader = Open(directory))
        {
            Assert.Equal(252, (await KeysAsync(reader)).Count);
        }

        before.AssertUnchanged();
    }

    [Fact]
    public async Task Only_keys_of_the_requested_span_and_revision_are_read()
    {
        await using var reader = Open(_fixture.DataDirectory("etcd-3.5.30-crash"));
        var one = Assert.Single(await KeysAsync(reader, span: KeySpan.Single("crash/leased"u8.ToArray())));
        Assert.Equal(77, one.Lease);
        Assert.Empty(await KeysAsync(reader, 1));
        Assert.Empty(await KeysAsync(reader, span: KeySpan.Prefix("nothing"u8.ToArray())));
        await foreach (var key in reader.ReadKeysAsync(KeySpan.All, 0, withValues: false, default))
        {
            Assert.True(key.Value.IsEmpty);
        }
    }

    [Theory]
    [InlineData(433, "revision 433 has been compacted")]
    [InlineData(480, "revision 480 does not exist: the latest is 479")]
    public async Task A_compacted_or_future_revision_is_refused(long revision, string message)
    {
        await using var reader = Open(_fixture.DataDirectory("etcd-3.5.30-datadir"));
        var problem = await Assert.ThrowsAsync<StoreReadException>(() => KeysAsync(reader, revision));
        Assert.Equal(message, problem.Message);
    }

    [Fact]
    public void Files_of_a_running_member_are_refused_at_once()
    {
        var directory = _fixture.DataDirectory("etcd-3.5.30-datadir");
        using var member = RealDisk.Instance.Open(Path.Combine(directory, "member/snap/db"), DiskOpenMode.ReadWrite);
        Assert.True(member.TryLock(DiskLock.Flock));
        foreach (var path in new[] { directory, member.Path })
        {
            Assert.Equal(
                $"{path} is in use by a running member: use etcdctl instead, which has the same commands",
                Refusal(path));
        }
    }

    [Fact]
    public void Invalid_and_incomplete_stores_are_refused_with_the_reason()
    {
        var directory = _fixture.DataDirectory("etcd-3.5.30-datadir");
        var snapshot = File.ReadAllBytes(_fixture.Path("etcd-3.5.30-datadir/snapshot.db"));
        Assert.StartsWith($"stat {_fixture.Path("nope")}: no such file", Refusal(_fixture.Path("nope")), Ordinal);
        Assert.Contains("is truncated: ", Refusal(Written("half", snapshot[..(snapshot.Length / 2)])), Ordinal);
        Assert.Contains("is empty", Refusal(Written("empty", [])), Ordinal);
        Assert.Contains("neither an etcd snapshot nor", Refusal(Written("text", "hello"u8.ToArray())), Ordinal);
        Assert.Contains("was changed after it was saved", Refusal(Written("changed", snapshot)), Ordinal);
        Assert.Contains("has no member/snap", Refusal(Path.GetDirectoryName(directory)!), Ordinal);
        Directory.Move(Path.Combine(directory, "member/wal"), _fixture.Path("wal"));
        Assert.Contains("ran with --wal-dir", Refusal(directory), Ordinal);
    }

    [Fact]
    public async Task A_log_in_another_directory_is_read_if_its_path_is_given()
    {
        var directory = _fixture.DataDirectory("etcd-3.5.30-crash");
        Directory.Move(Path.Combine(directory, "member/wal"), _fixture.Path("wal"));
        await using var reader = FileReader.Open(
            _fixture.Tools, directory, new StoreFileOptions { WalDirectory = _fixture.Path("wal") });
        Assert.Equal(61, (await KeysAsync(reader)).Count);
    }

    [Fact]
    public void Damaged_compressed_backup_is_refused()
    {
        var path = _fixture.Path("backup.gz");
        OfflineFixture.Compress(_fixture.KubeRegistry(), path);
        var packed = File.ReadAllBytes(path);
        Assert.Contains("is truncated: ", Refusal(Written("half.gz", packed[..(packed.Length / 2)])), Ordinal);
        packed.AsSpan(packed.Length / 2, 100).Fill(0xff);
        Assert.Contains("changed.gz is damaged: ", Refusal(Written("changed.gz", packed)), Ordinal);
    }

    [Fact]
    public void Unpacking_stops_before_the_disk_is_full()
    {
        var path = _fixture.Path("backup.gz");
        OfflineFixture.Compress(_fixture.KubeRegistry(), path);
        var tools = new OfflineTools(new TestKit.Disk.SimDisk { FreeSpaceBytes = (16 << 20) + 5000 });
        Assert.EndsWith(
            $", which has 5.0 kB to spare, to unpack {path}: set TMPDIR to a directory with more space",
            Assert.Throws<StoreReadException>(() => FileReader.Open(tools, path)).Message,
            Ordinal);
    }

    private const StringComparison Ordinal = StringComparison.Ordinal;

    private static string Name(StoredKey key) => Convert.ToHexString(key.Key.Span);

    private static string Line(StoredKey key) =>
        $"{Convert.ToBase64String(key.Key.Span)} {Convert.ToBase64String(key.Value.Span)} "
        + $"{key.CreateRevision} {key.ModRevision} {key.Version} {key.Lease}";

    private static string Line(JsonElement key)
    {
        return $"{Text("key")} {Text("value")} {Number("create_revision")} {Number("mod_revision")} {Number("version")} "
            + Number("lease");

        string? Text(string name) => key.TryGetProperty(name, out var value) ? value.GetString() : "";

        long Number(string name) => key.TryGetProperty(name, out var value) ? value.GetInt64() : 0;
    }

    private static async Task<List<StoredKey>> KeysAsync(FileReader reader, long revision = 0, KeySpan? span = null)
    {
        var keys = new List<StoredKey>();
        await foreach (var key in reader.ReadKeysAsync(span ?? KeySpan.All, revision, withValues: true, default))
        {
            keys.Add(key);
        }

        return keys;
    }

    private static async Task AssertSameAsync(IEnumerable<StoredKey> expected, FileReader reader, long revision) =>
        Assert.Equal(
            expected.OrderBy(Name, StringComparer.Ordinal).Select(Line), (await KeysAsync(reader, revision)).Select(Line));

    private FileReader Open(string path) => FileReader.Open(_fixture.Tools, path);

    private string Refusal(string path) => Assert.Throws<StoreReadException>(() => Open(path)).Message;

    private string Written(string name, byte[] content)
    {
        var path = _fixture.Path(name);
        File.WriteAllBytes(path, content);
        return path;
    }
}
