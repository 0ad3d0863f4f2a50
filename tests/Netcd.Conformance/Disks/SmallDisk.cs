using Netcd.TestKit;

namespace Netcd.Conformance.Disks;

/// <summary>A small file system that a test may fill. Needs root.</summary>
/// <remarks>
/// Only a <see cref="MountHolder"/> has the mount, and the test's path is a link through that process's working
/// directory. So there is no disk beneath the path: without the holder, the link dangles and writes fail.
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

    private readonly MountHolder _holder;
    private readonly string _path;
    private long _sizeBytes;

    private SmallDisk(string mount, string path, long sizeBytes)
    {
        _holder = new MountHolder(folder => ["sh", "-eCc", $"{mount}\n{Hold}", "sh", $"{sizeBytes}", folder, $"{path}.img"]);
        _path = path;
        _sizeBytes = sizeBytes;
    }

    public int HolderId => _holder.Id;

    public long FreeBytes => new DriveInfo(_holder.Root).AvailableFreeSpace;

    private string Filler => Path.Combine(_holder.Root, "filler");

    /// <summary>Makes a tmpfs at a path that does not exist yet.</summary>
    public static Task<SmallDisk> InMemoryAsync(string path, long sizeBytes) => MountAsync(MountMemory, path, sizeBytes);

    /// <summary>Makes an ext4 at a path that does not exist yet. Its blocks come from the disk of that path.</summary>
    public static Task<SmallDisk> Ext4Async(string path, long sizeBytes) => MountAsync(MountExt4, path, sizeBytes);

    public string File(string name) => Path.Combine(_path, name);

    /// <summary>Changes the size of a disk in memory.</summary>
    public async Task ResizeAsync(long sizeBytes)
    {
        CheckSize(sizeBytes);
        await _holder.RunAsync($"{sizeBytes}");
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

    public ValueTask DisposeAsync() => _holder.DisposeAsync();

    private static async Task<SmallDisk> MountAsync(string mount, string path, long sizeBytes)
    {
        Needs.Root();
        CheckSize(sizeBytes);
        var disk = new SmallDisk(mount, path, sizeBytes);
        try
        {
            await disk._holder.WaitAsync();
            Directory.CreateSymbolicLink(path, disk._holder.Root);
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
}
