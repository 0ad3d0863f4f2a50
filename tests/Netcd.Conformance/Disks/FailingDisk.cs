using System.Diagnostics;
using Netcd.TestKit;

namespace Netcd.Conformance.Disks;

/// <summary>An ext4 whose device fails beneath the page cache. Needs root. Files are named relative to <see cref="Root"/>.</summary>
/// <remarks>As with <see cref="SmallDisk"/>, only a holder process has the mount, which ends with it.</remarks>
internal sealed class FailingDisk : IAsyncDisposable
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(3);

    private readonly TemporaryDirectory _directory = new();
    private readonly Process _holder;

    private FailingDisk(string options)
    {
        var (script, folder) = (Path.Combine(Fixtures.RepositoryRoot, "tests", "Netcd.Conformance", "Disks", "failing-disk.py"), $"netcd-{Guid.NewGuid():N}");
        _holder = Process.Start(
            new ProcessStartInfo("unshare", ["--mount", "--propagation=private", "python3", "-B", script, _directory.File("image"), folder, options])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!; // Null only with UseShellExecute.
        Root = $"/proc/{_holder.Id}/cwd/{folder}";
    }

    public string Root { get; }

    /// <param name="hasDirectReads">If false, the file system ignores O_DIRECT.</param>
    public static async Task<FailingDisk> CreateAsync(bool hasDirectReads = true)
    {
        Needs.Root();
        Needs.Programs("python3", "mkfs.ext4", "debugfs", "e2fsck", "findmnt");
        var disk = new FailingDisk(hasDirectReads ? "data=ordered" : "data=journal");
        try
        {
            await disk.WaitAsync();
            return disk;
        }
        catch
        {
            await disk.DisposeAsync();
            throw;
        }
    }

    /// <summary>Flips a bit on the device only.</summary>
    public Task FlipAsync(string file, long offset) => RunAsync($"flip {file} {offset}");

    /// <summary>Chooses the block that <see cref="BreakBlockAsync"/> breaks. It empties the cache, so no file may be open.</summary>
    public Task ChooseBlockAsync(string file, long offset) => RunAsync($"move-to-end {file} {offset}");

    public Task BreakBlockAsync() => RunAsync("fail-end");

    /// <summary>Makes the device fail from the first block of a file on.</summary>
    public Task FailFromAsync(string file) => RunAsync($"fail-from {file} 0");

    public Task RecoverAsync() => RunAsync("recover");

    /// <summary>Unmounts and mounts it, which empties the cache. No file may be open.</summary>
    public Task RebootAsync() => RunAsync("reboot");

    public async ValueTask DisposeAsync()
    {
        await _holder.StandardInput.BaseStream.DisposeAsync();
        await _holder.WaitForExitAsync().WaitAsync(TimeLimit);
        _holder.Dispose();
        _directory.Dispose();
    }

    private async Task RunAsync(string command)
    {
        await _holder.StandardInput.WriteLineAsync(command);
        await WaitAsync();
    }

    private async Task WaitAsync()
    {
        if (await _holder.StandardOutput.ReadLineAsync().WaitAsync(TimeLimit) is not "ready")
        {
            throw new InvalidOperationException($"the disk's holder has failed: {await _holder.StandardError.ReadToEndAsync().WaitAsync(TimeLimit)}");
        }
    }
}
