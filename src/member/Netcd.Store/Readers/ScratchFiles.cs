using Netcd.Disk;
using Netcd.Disk.Background;
using Netcd.Store.Storage;

namespace Netcd.Store.Readers;

/// <summary>
/// Files without a name next to the backend's file, for copies that only this process needs. Thread safe.
/// </summary>
internal sealed class ScratchFiles(IDisk disk, string directory)
{
    private int _count;

    /// <summary>Opens a file for this many bytes; null if the disk would then be short of space.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public IDiskFile? TryOpen(long bytes)
    {
        if (!DiskPolicy.HasRoomForScratch(disk, directory, bytes))
        {
            return null;
        }

        // If the process crashes between the next two calls, the file is deleted when the backend is opened next.
        var path = $"{directory}/{Backend.TemporaryPrefix}.copy{Interlocked.Increment(ref _count)}";
        var file = disk.Open(path, DiskOpenMode.Create);
        try
        {
            Backend.DeleteTemporary(disk, path);
            file.Allocate(bytes);
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }
}
