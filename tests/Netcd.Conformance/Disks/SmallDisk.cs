using System.Diagnostics;
using Netcd.TestKit;

namespace Netcd.Conformance.Disks;

/// <summary>A small file system that a test may fill. Needs root.</summary>
/// <remarks>
/// It is mounted only in the mount namespace of a holder process, and the test's path is a link through that process's
/// working directory. So there is no disk beneath the path: without the holder, the link dangles and writes fail. The
/// holder exits when its input closes, also if this process is killed, and the kernel then frees the file system.
/// </remarks>
internal sealed class SmallDisk : IAsyncDisposable
{
    public const long Megabyte = 1 << 20;

    private const long SizeBytesMax = 1024 * Megabyte;
    private const int BlockBytes = 4096;
    private const int NoSpaceErrno = 28;

    private const string MountMemory = """mount -t tmpfs -o "size=$1" tmpfs /mnt""";

    // The image has no name, so a killed run does not leave it behind.
    private const string MountExt4 = """
        exec 3> "$3"
        rm "$3"
        truncate -s "$1" /proc/self/fd/3
        mkfs.ext4 -q -m 0 /proc/self/fd/3 >&2
        mount -t ext4 -o loop /proc/self/fd/3 /mnt
        """;

    private const string Hold = """
        cd /mnt
        mkdir "$2"
        echo ready
        while read -r size; do
          mount -o "remount,size=$size" /mnt
          echo ready
        done
        """;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(3);

    private readonly Process _holder;
    private readonly string _path;

    // The last part is unique, so this path leads nowhere if another process gets the holder's ID.
    private readonly string _root;
    private long _sizeBytes;

    private SmallDisk(string mount, string path, long sizeBytes)
    {
        var folder = $"netcd-{Guid.NewGuid():N}";
        string[] shell = ["sh", "-eCc", $"{mount}\n{Hold}", "sh", $"{sizeBytes}", folder, $"{path}.img"];
        _holder = Process.Start(new ProcessStartInfo("unshare", ["--mount", "--propagation=private", .. shell])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!; // Null only with UseShellExecute.
        _path = path;
        _root = $"/proc/{_holder.Id}/cwd/{folder}";
        _sizeBytes = sizeBytes;
    }

    public int HolderId => _holder.Id;

    public long FreeBytes => new DriveInfo(_root).AvailableFreeSpace;

    private string Filler => Path.Combine(_root, "filler");

    /// <summary>Makes a tmpfs at a path that does not exist yet.</summary>
    public static Task<SmallDisk> InMemoryAsync(string path, long sizeBytes) => MountAsync(MountMemory, path, sizeBytes);

    /// <summary>Makes an ext4 at a path that does not exist yet. Its blocks come from the disk of that path.</summary>
    public static Task<SmallDisk> Ext4Async(string path, long sizeBytes) => MountAsync(MountExt4, path, sizeBytes);

    public string File(string name) => Path.Combine(_path, name);

    /// <summary>Changes the size of a disk in memory.</summary>
    public async Task ResizeAsync(long sizeBytes)
    {
        CheckSize(sizeBytes);
        await _holder.StandardInput.WriteLineAsync($"{sizeBytes}");
        await WaitForHolderAsync();
        _sizeBytes = sizeBytes;
    }

    /// <summary>Uses all free space but the given amount. Never writes more than the size of the disk.</summary>
    public void Fill(long leftBytes = 0)
    {
        using var filler = System.IO.File.OpenHandle(Filler, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite);

        // A disk that refuses a large write may still accept small ones.
        foreach (var zeros in new[] { new byte[Megabyte], new byte[BlockBytes] })
        {
            try
            {
                for (var end = RandomAccess.GetLength(filler); end + zeros.Length <= _sizeBytes; end += zeros.Length)
                {
                    RandomAccess.Write(filler, zeros, end);
                }
            }
            catch (IOException problem) when (problem.HResult == NoSpaceErrno)
            {
                // The disk is full for writes of this size.
            }
        }

        if (leftBytes > 0)
        {
            RandomAccess.SetLength(filler, RandomAccess.GetLength(filler) - leftBytes);
        }
    }

    /// <summary>Returns the space that <see cref="Fill"/> took.</summary>
    public void Free()
    {
        // A deleted file keeps its space while it is open anywhere. A child that another test started during the fill
        // has it open until that child's exec.
        using (var filler = System.IO.File.OpenHandle(Filler, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            RandomAccess.SetLength(filler, 0);
        }

        System.IO.File.Delete(Filler);
    }

    public async ValueTask DisposeAsync()
    {
        // This is also what the holder sees when this process is killed.
        await _holder.StandardInput.BaseStream.DisposeAsync();
        await _holder.WaitForExitAsync().WaitAsync(TimeLimit);
        _holder.Dispose();
    }

    private static async Task<SmallDisk> MountAsync(string mount, string path, long sizeBytes)
    {
        Needs.Root();
        CheckSize(sizeBytes);
        var disk = new SmallDisk(mount, path, sizeBytes);
        try
        {
            await disk.WaitForHolderAsync();
            Directory.CreateSymbolicLink(path, disk._root);
            return disk;
        }
        catch
        {
            await disk.DisposeAsync();
            throw;
        }
    }

    // A tmpfs of size 0 has no limit.
    private static void CheckSize(long sizeBytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(sizeBytes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(sizeBytes, SizeBytesMax);
    }

    private async Task WaitForHolderAsync()
    {
        if (await _holder.StandardOutput.ReadLineAsync().WaitAsync(TimeLimit) is not "ready")
        {
            var error = await _holder.StandardError.ReadToEndAsync().WaitAsync(TimeLimit);
            throw new InvalidOperationException($"cannot mount {_path}: {error}");
        }
    }
}
