using Netcd.Base;
using Netcd.Offline.Backups;
using Netcd.Offline.Recovering;
using Netcd.Offline.Tests.Support;

namespace Netcd.Offline.Tests.Backups;

/// <summary>A member whose log has lost entries may still have the newest database, so it can be recovered.</summary>
public sealed class MarkedSurvivorTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_recovery_warns_if_the_log_has_lost_entries(bool isMarked)
    {
        using var files = new OfflineFixture();
        var options = new RestoreOptions
        {
            BackupPath = files.KubeRegistry(),
            DataDirectory = files.Path("data"),
            InitialCluster = "default=http://localhost:2380,b=http://127.0.0.2:2380",
        };
        await new BackupRestore(files.Tools, options).RunAsync(CancellationToken.None);
        if (isMarked)
        {
            await File.WriteAllBytesAsync($"{options.DataDirectory}/member/lost-entries", []);
        }

        var result = new MemberRecovery(files.Tools, options.DataDirectory, null).Run(new MemberId(5), CancellationToken.None);

        Assert.Equal(269, result.Revision);
        Assert.Equal(isMarked, files.Log.Lines.Any(line => line.Contains("may be missing", StringComparison.Ordinal)));
    }
}
