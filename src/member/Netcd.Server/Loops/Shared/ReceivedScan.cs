using Netcd.Base;
using Netcd.Disk;
using Netcd.Store.Opening;

namespace Netcd.Server.Loops.Shared;

/// <summary>
/// Hands the scan of the last received database to the applier. The file gets and loses its name under the same lock,
/// because two leaders may send different files for one snapshot. Thread safe.
/// </summary>
/// <remarks>The applier takes a scan only if its meta equals the file's. Otherwise it makes one.</remarks>
internal sealed class ReceivedScan(IDisk disk)
{
    private readonly Lock _lock = new();
    private ScannedDatabase? _scanned;

    /// <summary>Renames a received file, unless the same snapshot has arrived before: that may be in use.</summary>
    internal void Offer(ScannedDatabase scanned, string temporary, string path)
    {
        lock (_lock)
        {
            if (!disk.FileExists(path))
            {
                disk.Rename(temporary, path);
                _scanned = scanned;
            }
        }
    }

    /// <summary>Renames the file of a snapshot, and returns its scan; null if another has arrived since.</summary>
    internal ScannedDatabase? Take(LogIndex index, string path, string database)
    {
        lock (_lock)
        {
            disk.Rename(path, database);
            var taken = _scanned?.ConsistentIndex == index ? _scanned : null;
            _scanned = taken is null ? _scanned : null;
            return taken;
        }
    }

    /// <summary>Frees the memory of a scan whose snapshot is of no use any more.</summary>
    internal void Release(LogIndex applied)
    {
        lock (_lock)
        {
            _scanned = _scanned?.ConsistentIndex > applied ? _scanned : null;
        }
    }
}
