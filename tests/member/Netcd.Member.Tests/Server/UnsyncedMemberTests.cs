using Netcd.Disk;
using Netcd.TestKit.Disk;

namespace Netcd.Server.Tests;

/// <summary>
/// <c>--unsafe-no-fsync</c>: acknowledged writes may exist only in the memory of the operating system.
/// </summary>
public sealed class UnsyncedMemberTests
{
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "v")]
    public async Task Acknowledged_writes_are_lost_in_a_power_cut_only_without_syncs(bool isUnsynced, string? left)
    {
        var disk = new SimDisk();
        using (var member = await TestMember.StartAsync(disk, options => isUnsynced
            ? options with
            {
                Disk = new UnsyncedDisk(disk), Backend = options.Backend with { NoSync = true },
            }
            : options))
        {
            Assert.Equal(Refusal.None, (await member.PutAsync("k", "v")).Refusal);

            // The power fails, and everything that was not synced is lost.
            disk = disk.CrashKeepNothing();
        }

        using var again = await TestMember.StartAsync(disk);
        Assert.Equal(left, again.Get("k"));
    }
}
