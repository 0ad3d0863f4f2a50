using System.IO.Compression;
using Netcd.Offline.Backups;
using Netcd.Offline.Checking;
using Netcd.Offline.Tests.Support;

namespace Netcd.Offline.Tests;

/// <summary>Every command reports what a file is if it is not a snapshot.</summary>
public sealed class ForeignFileTests : IDisposable
{
    private readonly OfflineFixture _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("gzip", "is compressed with gzip: decompress it first")]
    [InlineData("zip", "is a zip archive: extract the snapshot first")]
    [InlineData("tar", "is a tar archive: extract the snapshot first")]
    [InlineData("xz", "is compressed with xz: decompress it first")]
    [InlineData("zstd", "is compressed with zstd: decompress it first")]
    [InlineData("empty", "is empty")]
    [InlineData("page", "is neither an etcd snapshot nor a database")]
    public async Task Commands_report_what_a_file_is_if_it_is_not_a_snapshot(string kind, string expected)
    {
        var path = _files.Path("backup");
        Write(kind, path);
        expected = $"invalid database: {path} {expected}";
        var options = new RestoreOptions { BackupPath = path, DataDirectory = _files.Path("data") };
        foreach (var skips in new[] { false, true })
        {
            var restore = new BackupRestore(_files.Tools, options with { SkipHashCheck = skips });
            var refused = await Assert.ThrowsAsync<OfflineException>(() => restore.RunAsync(CancellationToken.None));
            Assert.Equal(expected, refused.Message);
        }

        Assert.Equal(
            expected,
            Assert.Throws<OfflineException>(() => BackupStatusReader.Read(_files.Tools, path)).Message);
        Assert.Equal([expected], DatabaseCheck.Run(_files.Tools, path).Problems.Select(problem => problem.Reason));
        Assert.False(Directory.Exists(_files.Path("data/member")));
    }

    [Fact]
    public void Every_check_compares_the_checksum_of_a_snapshot()
    {
        var path = _files.KubeRegistry();
        var bytes = File.ReadAllBytes(path);
        bytes[^1] ^= 1;
        File.WriteAllBytes(path, bytes);
        var refused = Assert.Throws<OfflineException>(() => BackupStatusReader.Read(_files.Tools, path));
        Assert.StartsWith(
            "snapshot file integrity check failed. expected sha256 [", refused.Message, StringComparison.Ordinal);
        var problem = Assert.Single(DatabaseCheck.Run(_files.Tools, path).Problems);
        Assert.StartsWith("expected sha256 [", problem.Reason, StringComparison.Ordinal);

        // The database of a member has no checksum.
        File.WriteAllBytes(path, bytes[..^32]);
        Assert.True(DatabaseCheck.Run(_files.Tools, path).IsSound);
        Assert.Equal(269, BackupStatusReader.Read(_files.Tools, path).Revision);
    }

    private void Write(string kind, string path)
    {
        using var file = File.Create(path);
        switch (kind)
        {
            case "gzip":
                using (var zip = new GZipStream(file, CompressionMode.Compress))
                {
                    zip.Write(File.ReadAllBytes(_files.KubeRegistry()));
                }

                break;
            case "zip":
                using (var archive = new ZipArchive(file, ZipArchiveMode.Create))
                {
                    archive.CreateEntryFromFile(_files.KubeRegistry(), "kube-registry.snap");
                }

                break;
            case "tar":
                using (var archive = new System.Formats.Tar.TarWriter(file))
                {
                    archive.WriteEntry(_files.KubeRegistry(), "kube-registry.snap");
                }

                break;
            case "xz":
                file.Write([0xfd, 0x37, 0x7a, 0x58, 0x5a, 0x00, .. new byte[1000]]);
                break;
            case "zstd":
                file.Write([0x28, 0xb5, 0x2f, 0xfd, .. new byte[1000]]);
                break;
            case "page":
                file.Write("<html><body>404 Not Found</body></html>"u8);
                break;
            default:
                Assert.Equal("empty", kind);
                break;
        }
    }
}
