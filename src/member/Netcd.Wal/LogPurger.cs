using Netcd.Disk;
using Netcd.Disk.Background;
using Netcd.Wal.Segments;

namespace Netcd.Wal;

/// <summary>
/// Deletes old segments of a log at a pace that its syncs hardly notice. A put waits for up to five syncs in a row, so
/// it takes 60 ms if each of them meets a step of freeing. One thread calls the methods; any may read the properties.
/// </summary>
/// <remarks>
/// It takes one step in a tick, but does not pause while more than three other segments are to go, or room is short.
/// </remarks>
/// <param name="disk">The disk with the log.</param>
/// <param name="directory">The log's directory.</param>
/// <param name="filesMax">How many segments to keep; 0 means no limit.</param>
public sealed class LogPurger(IDisk disk, string directory, int filesMax) : IDisposable
{
    private const string Suffix = ".wal";

    // A segment whose deletion is durable, and which still has blocks.
    private volatile IDiskFile? _deleted;
    private volatile bool _isPurging;

    // The segments below this number are deleted once they are released, whatever the number of files.
    private ulong _firstKept;

    /// <summary>Whether <see cref="Purge"/> may have more to do.</summary>
    public bool IsPurging => _isPurging;

    /// <summary>Whether <see cref="FreeStep"/> has more to do.</summary>
    public bool IsFreeing => _deleted is not null;

    /// <summary>Deletes some segments once the last one is freed. If space is short, it frees all at once.</summary>
    public void Purge(bool isShortOfSpace)
    {
        if (isShortOfSpace)
        {
            FreeRest();
        }

        FinishUnlessItCanWait();
        if (!IsFreeing)
        {
            var names = FilePurger.Purge(
                disk, directory, Suffix, FilesKept(), onlyUnlocked: true, !isShortOfSpace, file => _deleted = file);
            _isPurging = !isShortOfSpace && names.Count > 0;
            FinishUnlessItCanWait();
        }
    }

    /// <summary>Lets the purges delete all segments up to a number. Returns whether they are gone.</summary>
    public bool DropThrough(ulong sequence)
    {
        var isGone = SegmentList.All(disk, directory).TrueForAll(name => name.Sequence > sequence);
        _firstKept = isGone ? 0 : sequence + 1;
        return isGone;
    }

    /// <summary>Frees a few megabytes of the segment that was deleted last.</summary>
    public void FreeStep()
    {
        if (_deleted is { } file && !OrphanFile.TryShrink(file))
        {
            FreeRest();
        }
    }

    public void Dispose() => FreeRest();

    private int FilesKept() => _firstKept > 0 && SegmentList.All(disk, directory) is [var first, ..] all
        && first.Sequence < _firstKept
            ? all.Count(name => name.Sequence >= _firstKept)
            : filesMax;

    private void FinishUnlessItCanWait()
    {
        if (IsFreeing && !CanWait())
        {
            while (IsFreeing)
            {
                FreeStep();
            }
        }
    }

    private bool CanWait()
    {
        try
        {
            var files = disk.List(directory).Count(static name => SegmentName.HasForm(name, Suffix));
            return DiskPolicy.PurgeHasTime(disk, directory, waitingSegments: files - filesMax);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void FreeRest()
    {
        _deleted?.Dispose();
        _deleted = null;
    }
}
