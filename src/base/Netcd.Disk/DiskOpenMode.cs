namespace Netcd.Disk;

/// <summary>How <see cref="IDisk.Open"/> opens a file.</summary>
public enum DiskOpenMode
{
    /// <summary>Existing file, reading only.</summary>
    Read,

    /// <summary>Existing file, reading and writing.</summary>
    ReadWrite,

    /// <summary>Reading and writing, created if missing.</summary>
    OpenOrCreate,

    /// <summary>Reading and writing; created empty, or truncated if it exists.</summary>
    Create,

    /// <summary>
    /// Like <see cref="Create"/>, for a long file that is written once and not read soon. If the file system supports
    /// it, writes bypass the page cache and leave it to other files. This applies to whole blocks
    /// (<see cref="BlockMemory"/>); after the first read or other write, all writes go through the page cache.
    /// </summary>
    CreateUncached,
}
