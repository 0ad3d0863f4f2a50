using Netcd.Backup.Age;
using Netcd.TestKit;
using Netcd.Utl.Tests.Support;
using static Netcd.Utl.Tests.Support.Packed;

namespace Netcd.Utl.Tests.Commands;

public sealed class PackedFileTests : IDisposable
{
    private const StringComparison Ordinal = StringComparison.Ordinal;

    private static readonly AgeIdentity Key = AgeIdentity.Generate();
    private static readonly byte[] Text = "text"u8.ToArray();

    private readonly WorkFiles _files = new();
    private readonly byte[] _snapshot;

    public PackedFileTests()
    {
        _snapshot = File.ReadAllBytes(_files.KubeRegistry());
        File.WriteAllText(_files.Path("key"), Key.Reveal());
    }

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("k3s")]
    [InlineData("OpenShift")]
    [InlineData("zstd")]
    [InlineData("pzstd")]
    [InlineData("full snapshot")]
    [InlineData("layers")]
    [InlineData("with a database of another program")]
    [InlineData("with a path")]
    public async Task A_snapshot_is_found_by_content(string form)
    {
        var path = Write(form switch
        {
            "k3s" => Zip(("etcd-snapshot-node-1798293900", _snapshot)),
            "OpenShift" => Gzip(Tar(("./static.tar.gz", Gzip(Tar(("ca.key", Text)))), ("./snapshot.db", _snapshot))),
            "zstd" => Zstd(_snapshot),
            "pzstd" => [0x50, 0x2a, 0x4d, 0x18, 0, 0, 0, 0, .. Zstd(_snapshot[..9000]), .. Zstd(_snapshot[9000..])],
            "full snapshot" => Age(Zstd(_snapshot), Key),
            "layers" => Age(Zstd(Tar(("a.zip", Zip(("b.gz", Gzip(_snapshot)))))), Key),
            "with a path" => Tar(($"../../..{_files.Path("escaped")}", _snapshot), (_files.Path("escaped"), Text)),
            _ => Tar(("meta.db", ForeignDatabase()), ("snapshot", _snapshot)),
        });
        var expected = await Tool.RunAsync("du", "--from", _files.KubeRegistry());
        Assert.Equal((0, expected.Output, ""), await Tool.RunAsync("du", "--from", path, "--identity", _files.Path("key")));
        Assert.False(File.Exists(_files.Path("escaped")));
    }

    [Theory]
    [InlineData("half a zip", "/file is truncated or damaged")]
    [InlineData("changed zip", "a in @ is damaged: it does not match its checksum")]
    [InlineData("half a tar.gz", "a in @ is truncated")]
    [InlineData("tar without its end", "@ is truncated")]
    [InlineData("changed header", "@ is damaged")]
    [InlineData("half a zstd", "@ is truncated")]
    [InlineData("age", "@ is encrypted: name the file with its key in --identity")]
    [InlineData("nothing", "@ holds neither an etcd snapshot nor a data directory. Its files: a\\x1b[2J")]
    [InlineData("empty zip", "@ holds neither")]
    [InlineData("three", "@ holds 3 snapshots or data directories. Choose one with --entry: a, b/c, d")]
    [InlineData("no log", "without its log, which may have later writes. --entry=member/snap/db reads")]
    [InlineData("continuous", "@ holds a continuous backup")]
    [InlineData("deep", "@ is packed more than 8 times")]
    public async Task An_odd_archive_gets_a_clear_error(string form, string message)
    {
        var path = Write(form switch
        {
            "half a zip" => Zip(("a", _snapshot))[..9000],
            "changed zip" => Changed(Zip(("a", _snapshot[..^32])), 20_000),
            "half a tar.gz" => Gzip(Tar(("a", _snapshot)))[..9000],
            "tar without its end" => Tar(("a", _snapshot))[..^1024],
            "changed header" => Changed(Tar(("a", _snapshot)), 126),
            "half a zstd" => Zstd(_snapshot)[..9000],
            "age" => Age(_snapshot, Key),
            "nothing" => Zip(("a\u001b[2J", Text)),
            "empty zip" => Zip(),
            "three" => Tar(("a", _snapshot), ("b/c", Gzip(_snapshot)), ("d", _snapshot)),
            "no log" => Tar(("member/snap/db", _snapshot)),
            "continuous" => Tar(("a", _snapshot), ("b/timeline-0001/changes-00000001-2-3-20261226T080003.130Z-w1.seg", Text)),
            _ => Enumerable.Range(0, 9).Aggregate(Text, (content, _) => Gzip(content)),
        });
        var (code, output, error) = await Tool.RunAsync("du", "--from", path);
        Assert.Equal((1, ""), (code, output));
        Assert.Contains(message.Replace("@", path, Ordinal), error, Ordinal);
    }

    [Theory]
    [InlineData("./b/")]
    [InlineData("c.zip/d")]
    [InlineData("member/snap/db")]
    public async Task An_entry_can_be_chosen(string entry)
    {
        var path = Write(Tar(
            ("a", _snapshot[..9000]), ("b/b", _snapshot), ("bb", _snapshot), ("member/snap/db", _snapshot),
            ("c.zip", Zip(("d", _snapshot), ("e", _snapshot)))));
        var result = await Tool.RunAsync("k8s", "get", "secrets", "-A", "-o=name", "--from", path, "--entry", entry);
        Assert.Equal((0, "secret/db-password\n", ""), result);
    }

    [Fact]
    public async Task A_data_directory_in_an_archive_is_read_and_restored_with_its_log()
    {
        var archive = Fixtures.Path("etcd-3.5.30-crash.tar.gz");
        var restored = await Tool.RunAsync("restore", "--from", archive, "--data-dir", _files.Path("new"));
        Assert.StartsWith($"Restored revision 64 to {_files.Path("new")}\nThe cluster continues at revision 1000000000;", restored.Output, Ordinal);
        Assert.EndsWith(
            $"{archive} (revision 64) to {_files.Path("new")} (revision 1000000000): 0 added, 0 changed, 0 deleted\n",
            (await Tool.RunAsync("diff", "--from", archive, "--to", _files.Path("new"))).Output,
            Ordinal);
        Assert.Contains("\ntotal    61 ", (await Tool.RunAsync("du", "--depth=0", "--from", _files.Path("new"))).Output, Ordinal);
    }

    [Fact]
    public async Task A_changed_snapshot_is_not_restored()
    {
        var path = Write(Zstd(Changed([.. _snapshot], _snapshot.Length - 1)));
        var (code, _, error) = await Tool.RunAsync("restore", "--from", path, "--data-dir", _files.Path("new"));
        Assert.Equal(1, code);
        Assert.Contains("was changed after it was saved", error, Ordinal);
        Assert.False(Directory.Exists(_files.Path("new/member")));
    }

    [Fact]
    public async Task Two_files_are_compared_by_value()
    {
        // The same revisions, with another value.
        var other = _snapshot[..^32];
        while (other.AsSpan().IndexOf("fluentd:v1"u8) is >= 0 and var position)
        {
            other[position + 9] = (byte)'2';
        }

        var path = Write(Zip(("old", _snapshot), ("new", other)));
        var result = await Tool.RunAsync("k8s", "diff", "--from", path, "--entry=old", "--to", path, "--to-entry=new");
        Assert.StartsWith("~ pods/fluentd-x7k2p -n logging\n", result.Output, Ordinal);
        Assert.Contains("\"fluentd:v1\" -> \"fluentd:v2\"", result.Output, Ordinal);
        Assert.EndsWith("(revision 269): 0 added, 1 changed, 0 deleted\n", result.Output, Ordinal);
    }

    private static byte[] Changed(byte[] content, int position)
    {
        content[position] ^= 0x55;
        return content;
    }

    // A sound bbolt file without buckets.
    private byte[] ForeignDatabase()
    {
        var path = _files.Path("foreign");
        Bbolt.BboltDatabase.Open(Disk.RealDisk.Instance, path, new Bbolt.BboltOptions { NoSync = true }).Dispose();
        return File.ReadAllBytes(path);
    }

    private string Write(byte[] content)
    {
        File.WriteAllBytes(_files.Path("file"), content);
        return _files.Path("file");
    }
}
