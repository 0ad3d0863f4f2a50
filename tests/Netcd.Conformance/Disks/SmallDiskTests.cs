using System.Diagnostics;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Disks;

/// <summary>Each disk here lies on another small disk, which takes the damage if a guard is broken.</summary>
public sealed class SmallDiskTests : IAsyncLifetime, IDisposable
{
    private const long SizeBytes = 8 * SmallDisk.Megabyte;
    private const long BeneathBytes = 4 * SizeBytes;

    private readonly TemporaryDirectory _directory = new();
    private SmallDisk _beneath = null!; // Set before each test.

    private string DiskPath => _beneath.File("disk");

    [Theory]
    [InlineData("tmpfs")]
    [InlineData("ext4")]
    public async Task A_filled_disk_refuses_writes_until_it_is_freed(string type)
    {
        await using var disk = await MountAsync(type);
        disk.Fill();
        await Assert.ThrowsAsync<IOException>(() => File.WriteAllBytesAsync(disk.File("file"), new byte[8192]));
        Assert.InRange(_beneath.FreeBytes, BeneathBytes - SizeBytes, BeneathBytes);
        disk.Free();
        await File.WriteAllBytesAsync(disk.File("file"), new byte[8192]);
    }

    [Fact]
    public async Task Freeing_returns_the_space_while_the_filler_is_still_open()
    {
        await using var disk = await MountAsync("tmpfs");
        disk.Fill();
        using var open = File.OpenHandle(disk.File("filler"), share: FileShare.ReadWrite);
        disk.Free();
        Assert.Equal(SizeBytes, disk.FreeBytes);
    }

    [Theory]
    [InlineData("tmpfs")]
    [InlineData("ext4")]
    public async Task After_a_kill_all_space_returns_and_no_write_reaches_the_disk_beneath(string type)
    {
        await using var disk = await MountAsync(type);
        using var holder = Process.GetProcessById(disk.HolderId);
        holder.Kill();
        await holder.WaitForExitAsync();

        Assert.ThrowsAny<IOException>(() => disk.Fill());
        Assert.ThrowsAny<IOException>(() => Directory.CreateDirectory(disk.File("data/member")));
        await Eventually.UntilAsync("the image is still in use", () => Task.FromResult(Seen.Note(_beneath.FreeBytes) == BeneathBytes));
    }

    [Fact]
    public async Task Filling_ignores_a_directory_that_replaced_the_disk()
    {
        await using var disk = await MountAsync("tmpfs");
        File.Delete(DiskPath);
        Directory.CreateDirectory(DiskPath);
        disk.Fill(leftBytes: 65536);
        Assert.Equal(65536, disk.FreeBytes);
        Assert.Equal(BeneathBytes, _beneath.FreeBytes);
    }

    [Fact]
    public async Task Filling_stops_at_the_declared_size_on_a_larger_file_system()
    {
        await using var disk = await MountAsync("tmpfs");
        await File.WriteAllTextAsync($"/proc/{disk.HolderId}/fd/0", $"{2 * SizeBytes}\n");
        await Eventually.UntilAsync("the disk has not grown", () => Task.FromResult(Seen.Note(disk.FreeBytes) == 2 * SizeBytes));
        disk.Fill();
        Assert.Equal(SizeBytes, disk.FreeBytes);
    }

    [Fact]
    public async Task The_disk_is_not_among_the_mounts_of_the_machine()
    {
        await using var disk = await MountAsync("ext4");
        var device = (await ProcessRunner.RunAsync("stat", ["-Lc", "%d", DiskPath])).Success;
        Assert.NotEqual(device, (await ProcessRunner.RunAsync("stat", ["-Lc", "%d", "/mnt"])).Success);
    }

    [Fact]
    public async Task A_disk_that_cannot_be_made_leaves_no_path_to_write_to()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => SmallDisk.Ext4Async(DiskPath, sizeBytes: 1));
        Assert.Empty(Directory.GetFileSystemEntries(_beneath.File("")));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1025 * SmallDisk.Megabyte)]
    public async Task A_size_that_could_exhaust_the_memory_is_refused(long sizeBytes)
    {
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => SmallDisk.InMemoryAsync(DiskPath, sizeBytes));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => _beneath.ResizeAsync(sizeBytes));
    }

    public async Task InitializeAsync() =>
        _beneath = await SmallDisk.InMemoryAsync(_directory.File("beneath"), BeneathBytes);

    public async Task DisposeAsync() => await _beneath.DisposeAsync();

    public void Dispose() => _directory.Dispose();

    private Task<SmallDisk> MountAsync(string type) =>
        type == "ext4" ? SmallDisk.Ext4Async(DiskPath, SizeBytes) : SmallDisk.InMemoryAsync(DiskPath, SizeBytes);
}
