using Netcd.Disk;

namespace Netcd.Wal.Segments;

/// <summary>
/// Prepares the next segment as <c>0.tmp</c> or <c>1.tmp</c> (alternating), so that a cut only has to rename it. Its
/// space is reserved early: if something else fills the disk, the log still has one more segment. The background thread
/// and the appender may call this at the same time.
/// </summary>
internal sealed class SegmentPipeline(IDisk disk, string directory, WalOptions options) : IDisposable
{
    private readonly Lock _gate = new();
    private Segment? _next;
    private int _count;

    private volatile bool _hasFailed;

    /// <summary>
    /// Whether the disk had no space for the next segment. The reservation is repeated when the segment is needed; only
    /// then is a failure an error.
    /// </summary>
    internal bool HasFailed => _hasFailed;

    public void Dispose()
    {
        lock (_gate)
        {
            if (_next is { } next)
            {
                _next = null;
                Discard(next);
            }
        }
    }

    /// <summary>Refuses a directory in which somebody else's file has the name of a spare segment.</summary>
    /// <exception cref="IOException">There is such a file.</exception>
    internal static void CheckNamesAreFree(IDisk disk, string directory)
    {
        // A spare segment that an earlier log has left behind begins with zeros.
        var head = new byte[4096];
        foreach (var path in new[] { PathOf(directory, 0), PathOf(directory, 1) }.Where(disk.FileExists))
        {
            using var file = disk.Open(path, DiskOpenMode.Read);
            if (head.AsSpan(0, file.Read(0, head)).ContainsAnyExcept((byte)0))
            {
                throw new IOException($"the log would overwrite {path}: move that file, or use another directory");
            }
        }
    }

    /// <summary>Reserves the space of the next segment; false if there is nothing to do.</summary>
    internal bool ReserveStep()
    {
        lock (_gate)
        {
            if (_next is not null || _hasFailed)
            {
                return false;
            }

            try
            {
                _next = Create();
            }
            catch (IOException)
            {
                _hasFailed = true;
            }

            return _next is not null;
        }
    }

    /// <summary>Whether the space of the next segment is reserved. It tries again after a failure.</summary>
    internal bool TryReserve()
    {
        lock (_gate)
        {
            _hasFailed = false;
            return _next is not null || ReserveStep();
        }
    }

    /// <summary>Zeroes the next part of the next segment; false when it is ready.</summary>
    internal bool ZeroStep()
    {
        lock (_gate)
        {
            return _next is { } next && next.ZeroStep(0, options.ZeroAheadBytes);
        }
    }

    /// <summary>Returns the next segment, however far it is prepared; the caller renames it.</summary>
    internal Segment Take()
    {
        lock (_gate)
        {
            var segment = _next ?? Create();
            _next = null;
            _hasFailed = false;
            _count++;
            return segment;
        }
    }

    private static string PathOf(string directory, int count) => $"{directory}/{count % 2}.tmp";

    private void Discard(Segment segment)
    {
        try
        {
            disk.DeleteFile(segment.Path);
        }
        catch (IOException)
        {
            // The file may be gone already. It has no records, and the next start replaces it.
        }
        finally
        {
            segment.Dispose();
        }
    }

    private Segment Create()
    {
        // After a crash, the old file may contain records of an unfinished cut.
        var path = PathOf(directory, _count);
        var file = disk.Open(path, DiskOpenMode.Create);
        try
        {
            if (!file.TryLock(DiskLock.OpenFileDescription))
            {
                throw new IOException($"{path}: fileutil: file already locked");
            }

            file.Allocate(options.SegmentSizeBytes);
            return new Segment(default, path, file, zeroedTo: 0);
        }
        catch
        {
            // The disk is full: free what was reserved, because it is needed elsewhere.
            file.Dispose();
            disk.DeleteFile(path);
            throw;
        }
    }
}
