using Netcd.Bbolt;
using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Offline.Tests.Support;

namespace Netcd.Offline.Tests.Backups;

public sealed class BackupStatusReaderTests : IDisposable
{
    private readonly OfflineFixture _files = new();

    public void Dispose() => _files.Dispose();

    // The numbers that Go's etcdutl 3.5.30 prints (tests/fixtures/README.md).
    [Fact]
    public void Status_equals_that_of_etcdutl()
    {
        var status = BackupStatusReader.Read(_files.Tools, _files.KubeRegistry());
        Assert.Equal(new BackupStatus(0xba02fdd2, 269, 279, 372736), status);
    }

    [Fact]
    public void Status_of_a_3_6_database_is_read()
    {
        var data = _files.DataDirectory("etcd-3.6.14-datadir");
        var status = BackupStatusReader.Read(_files.Tools, data + "/member/snap/db");
        Assert.Equal(262, status.Revision);
    }

    [Fact]
    public void Database_of_a_running_member_is_refused()
    {
        var path = _files.KubeRegistry();
        using var member = BboltDatabase.Open(RealDisk.Instance, path, new BboltOptions());
        var refused = Assert.Throws<OfflineException>(() => BackupStatusReader.Read(_files.Tools, path));
        Assert.Equal(
            $"database file \"{path}\" is in use by another process: stop the member that uses it first",
            refused.Message);
    }

    [Fact]
    public void Two_readers_can_open_a_database_at_once()
    {
        var path = _files.KubeRegistry();
        using var reader = BboltDatabase.Open(RealDisk.Instance, path, new BboltOptions { ReadOnly = true });
        Assert.Equal(269, BackupStatusReader.Read(_files.Tools, path).Revision);
    }

    [Fact]
    public void A_missing_file_is_reported_with_the_message_of_Go()
    {
        var refused = Assert.Throws<OfflineException>(() => BackupStatusReader.Read(_files.Tools, "/nope"));
        Assert.Equal("stat /nope: no such file or directory", refused.Message);
    }

    public static TheoryData<int, int, string> Damages() => new()
    {
        // Page 2 is a leaf that is in use, and page 84 is the branch at the root of bucket key.
        { (2 * 4096) + 8, 2, "page 2: page type" },
        { 84 * 4096, 8, "page 84: page expected to be 84" },
        { (84 * 4096) + 16 + 8, 8, "out of bounds" },
        { (57 * 4096) + 16, 16, "page 57" },
    };

    [Theory]
    [MemberData(nameof(Damages))]
    public void The_error_names_the_damaged_page(int offset, int length, string problem)
    {
        var path = _files.KubeRegistry();
        var bytes = File.ReadAllBytes(path);
        bytes.AsSpan(offset, length).Fill(0xff);
        File.WriteAllBytes(path, bytes);
        var refused = Assert.Throws<OfflineException>(() => BackupStatusReader.Read(_files.Tools, path));
        Assert.StartsWith("snapshot file integrity check failed. ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(problem, refused.Message, StringComparison.Ordinal);
    }
}
