using Netcd.Disk;
using Netcd.Offline.Backups;
using Netcd.Offline.Tests.Support;
using Netcd.State.Directory.Files;
using Netcd.TestKit;
using Netcd.TestKit.Disk;

namespace Netcd.Offline.Tests.Backups;

/// <summary>
/// Changes one byte in each sector of a snapshot, and truncates it after each page. A restore refuses the file.
/// Operations that ignore the hash either report an error or read the whole file.
/// </summary>
public sealed class DamagedRegionsTests : IDisposable
{
    private const string Source = "/snap";
    private const int SectorBytes = 512;
    private const int PageBytes = 4096;

    private readonly OfflineFixture _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    [Trait(TestGroup.Name, TestGroup.Slow)]
    public async Task Restore_refuses_a_changed_byte_anywhere()
    {
        var bytes = await File.ReadAllBytesAsync(_files.KubeRegistry());
        var place = 0;
        for (var start = 0; start < bytes.Length; start += SectorBytes)
        {
            // Change another offset in each sector, to cover headers, keys, values and unused space.
            place = (place + 37) % SectorBytes;
            var offset = Math.Min(start + place, bytes.Length - 1);
            bytes[offset] ^= 0x40;
            var disk = DiskOf(bytes);
            var refused = await Assert.ThrowsAsync<OfflineException>(() => RestoreAsync(disk, skipHashCheck: false));
            Assert.StartsWith("expected sha256 [", refused.Message, StringComparison.Ordinal);
            Assert.Equal(["member", DataLayout.RestoreFolder], disk.List("/data"));
            await CheckUnhashedAsync(bytes, offset);
            bytes[offset] ^= 0x40;
        }

        await RestoreAsync(DiskOf(bytes), skipHashCheck: false);
    }

    [Fact]
    public async Task Restore_refuses_a_file_truncated_at_any_page()
    {
        var bytes = await File.ReadAllBytesAsync(_files.KubeRegistry());
        for (var length = 0; length < bytes.Length; length += PageBytes)
        {
            foreach (var cut in new[] { length, length + 32 })
            {
                var disk = DiskOf(bytes[..Math.Min(cut, bytes.Length - 1)]);
                await Assert.ThrowsAsync<OfflineException>(() => RestoreAsync(disk, skipHashCheck: false));
                Assert.Equal(["member", DataLayout.RestoreFolder], disk.List("/data"));
            }
        }
    }

    // Without the hash, a change in a value or in unused space may go unnoticed. If it is noticed, the error describes
    // it.
    private static async Task CheckUnhashedAsync(byte[] bytes, int offset)
    {
        var disk = DiskOf(bytes);
        foreach (var look in new Func<Task>[]
        {
            () => RestoreAsync(disk, skipHashCheck: true),
            () => Task.Run(() => BackupStatusReader.Read(new OfflineTools(disk), Source)),
        })
        {
            var problem = await Record.ExceptionAsync(look);
            Assert.True(problem is null or OfflineException, $"offset {offset}: {problem}");
            Assert.True(problem is null || !disk.DirectoryExists("/data") || problem.Message.Length > 0);
        }
    }

    private static SimDisk DiskOf(byte[] content)
    {
        var disk = new SimDisk();
        using var file = disk.Open(Source, DiskOpenMode.Create);
        file.Write(0, content);
        return disk;
    }

    private static Task RestoreAsync(SimDisk disk, bool skipHashCheck) => new BackupRestore(
        new OfflineTools(disk),
        new RestoreOptions { BackupPath = Source, DataDirectory = "/data", SkipHashCheck = skipHashCheck })
        .RunAsync(CancellationToken.None);
}
