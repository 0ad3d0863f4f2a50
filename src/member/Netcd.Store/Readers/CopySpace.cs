using Netcd.Base.TestBuilds;

namespace Netcd.Store.Readers;

/// <summary>
/// Space for copies for slow readers: in memory up to a limit, then on disk if there is room. Thread safe.
/// </summary>
internal sealed class CopySpace(long memoryBytesMax)
{
    // Each takes a descriptor, and the process has a limited number of them.
    private static int CopyFilesMax => Knob.Of(32, least: 1);

    private long _memoryBytes;
    private int _files;

    /// <summary>Bytes of the copies in memory.</summary>
    public long MemoryBytes => Volatile.Read(ref _memoryBytes);

    /// <summary>Number of copies on disk.</summary>
    public int Files => Volatile.Read(ref _files);

    public ReaderCopy? TryMakeInMemory(long bytes)
    {
        if (Interlocked.Add(ref _memoryBytes, bytes) <= memoryBytesMax)
        {
            return new MemoryCopy(this, bytes);
        }

        ReturnMemory(bytes);
        return null;
    }

    public ReaderCopy? TryMakeOnDisk(ScratchFiles files, long bytes)
    {
        if (Interlocked.Increment(ref _files) <= CopyFilesMax)
        {
            try
            {
                if (files.TryOpen(bytes) is { } file)
                {
                    return new FileCopy(this, file);
                }
            }
            catch (IOException)
            {
                // Treated like a lack of space.
            }
        }

        ReturnFile();
        return null;
    }

    public void ReturnMemory(long bytes) => Interlocked.Add(ref _memoryBytes, -bytes);

    public void ReturnFile() => Interlocked.Decrement(ref _files);
}
