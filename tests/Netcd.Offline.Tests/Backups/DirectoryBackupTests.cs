using Netcd.Offline.Backups;
using Netcd.Offline.Tests.Support;

namespace Netcd.Offline.Tests.Backups;

public sealed class DirectoryBackupTests : IDisposable
{
    private readonly OfflineFixture _files = new();

    public void Dispose() => _files.Dispose();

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
