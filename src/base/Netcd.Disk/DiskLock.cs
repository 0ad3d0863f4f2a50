namespace Netcd.Disk;

/// <summary>Linux's kinds of file locks. A flock and an fcntl lock do not exclude each other; etcd uses both.</summary>
public enum DiskLock
{
    /// <summary>BSD flock, held on bbolt's db file.</summary>
    Flock,

    /// <summary>
    /// BSD flock that several processes can share; it excludes <see cref="Flock"/>. Taken to read a db file.
    /// </summary>
    SharedFlock,

    /// <summary>fcntl open-file-description lock on the whole file, held on WAL segments.</summary>
    OpenFileDescription,
}
