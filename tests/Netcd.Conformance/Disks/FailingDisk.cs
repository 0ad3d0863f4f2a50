using Netcd.TestKit;

namespace Netcd.Conformance.Disks;

/// <summary>An ext4 whose device fails beneath the page cache. Needs root. Files are named relative to <see cref="Root"/>.</summary>
internal sealed class FailingDisk : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly MountHolder _holder;

    private FailingDisk(string options)
    {
        var script = Path.Combine(Fixtures.RepositoryRoot, "tests", "Netcd.Conformance", "Disks", "failing-disk.py");
        _holder = new MountHolder(folder => ["python3", "-B", script, _directory.File("image"), folder, options]);
    }

    public string Root => _holder.Root;

    /// <param name="hasDirectReads">If false, the file system ignores O_DIRECT.</param>
    public static async Task<FailingDisk> CreateAsync(bool hasDirectReads = true)
    {
        Needs.Root();
        Needs.Programs("python3", "mkfs.ext4", "debugfs", "e2fsck", "findmnt");
        var disk = new FailingDisk(hasDirectReads ? "data=ordered" : "data=journal");
        try
        {
            await disk._holder.WaitAsync();
            return disk;
        }
        catch
        {
            await disk.DisposeAsync();
            throw;
        }
    }

    /// <summary>Flips a bit on the device only.</summary>
    public Task FlipAsync(string file, long offset) => _holder.RunAsync($"flip {file} {offset}");

    /// <summary>Chooses the block that <see cref="BreakBlockAsync"/> breaks. It empties the cache, so no file may be open.</summary>
    public Task ChooseBlockAsync(string file, long offset) => _holder.RunAsync($"move-to-end {file} {offset}");

    public Task BreakBlockAsync() => _holder.RunAsync("fail-end");

    /// <summary>Makes the device fail from the first block of a file on.</summary>
    public Task FailFromAsync(string file) => _holder.RunAsync($"fail-from {file} 0");

    public Task RecoverAsync() => _holder.RunAsync("recover");

    /// <summary>Unmounts and mounts it, which empties the cache. No file may be open.</summary>
    public Task RebootAsync() => _holder.RunAsync("reboot");

    public async ValueTask DisposeAsync()
    {
        await _holder.DisposeAsync();
        _directory.Dispose();
    }
}
