using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Offline.Recovering;
using Netcd.Offline.Tests.Support;

namespace Netcd.Offline.Tests.Backups;

/// <summary>A guided recovery waits until the member has released all its files.</summary>
public sealed class StoppingSurvivorTests
{
    [Theory]
    [InlineData("snap", "db", DiskLock.Flock)]
    [InlineData("wal", "*.wal", DiskLock.OpenFileDescription)]
    public async Task Either_lock_keeps_the_directory_in_use(string folder, string pattern, DiskLock kind)
    {
        using var files = new OfflineFixture();
        var options = new RestoreOptions { BackupPath = files.KubeRegistry(), DataDirectory = files.Path("data") };
        await new BackupRestore(files.Tools, options).RunAsync(CancellationToken.None);
        var recovery = new MemberRecovery(files.Tools, options.DataDirectory, null);
        var path = Assert.Single(Directory.GetFiles($"{options.DataDirectory}/member/{folder}", pattern));

        using (var held = RealDisk.Instance.Open(path, DiskOpenMode.ReadWrite))
        {
            Assert.True(held.TryLock(kind));
            Assert.True(recovery.IsInUse);
        }

        Assert.False(recovery.IsInUse);
    }
}
