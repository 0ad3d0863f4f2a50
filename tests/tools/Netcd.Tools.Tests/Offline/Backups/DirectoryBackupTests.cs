using Netcd.Base.Records;
using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Offline.Tests.Support;
using Netcd.Store.Schema;
using Netcd.Wal;

namespace Netcd.Offline.Tests.Backups;

public sealed class DirectoryBackupTests : IDisposable
{
    private readonly OfflineFixture _files = new();

    public void Dispose() => _files.Dispose();

    // etcd 3.7 panics on such an entry, and takes its voters from the database.
    [Fact]
    public void The_copy_of_a_young_directory_has_no_version_2_entry_and_no_member()
    {
        var data = _files.DataDirectory("etcd-3.5.30-crash");
        var copy = _files.Path("copy");
        new DirectoryBackup(_files.Tools, new DirectoryBackupOptions { DataDirectory = data, BackupDirectory = copy }).Run();
        Assert.Contains(EntriesOf(data), IsOfVersion2);
        Assert.DoesNotContain(EntriesOf(copy), IsOfVersion2);
        Assert.Equal(EntriesOf(data).Count, EntriesOf(copy).Count);
        Assert.Empty(DatabaseOutline.Read(RealDisk.Instance, copy + "/member/snap/db")!.Scan(BucketId.Members));

        static IReadOnlyList<Entry> EntriesOf(string directory) =>
            WriteAheadLog.Read(RealDisk.Instance, directory + "/member/wal", WalSnapshot.Start).Entries;

        // Only such a request begins with its id.
        static bool IsOfVersion2(Entry entry) => entry.Type == EntryType.Normal && entry.Data.Span is [0x08, ..];
    }

    [Theory]
    [InlineData("backups", "is not empty")]
    [InlineData("backups/new", "contains the backup's")]
    [InlineData("backups/new/member/snap/", "contains the backup's")]
    public void A_log_directory_that_would_take_other_files_along_is_refused(string directory, string problem)
    {
        var older = Directory.CreateDirectory(_files.Path("backups/older")).FullName + "/db";
        File.WriteAllText(older, "precious");
        var backup = new DirectoryBackup(_files.Tools, new DirectoryBackupOptions
        {
            DataDirectory = _files.DataDirectory("etcd-3.5.30-crash"),
            BackupDirectory = _files.Path("backups/new"),
            BackupWalDirectory = _files.Path(directory),
        });
        Assert.Contains(problem, Assert.Throws<OfflineException>(backup.Run).Message, StringComparison.Ordinal);
        Assert.Equal("precious", File.ReadAllText(older));
    }
}
