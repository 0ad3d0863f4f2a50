using Netcd.Backup.Format;

namespace Netcd.Backup.Replay;

/// <summary>Finds out whether a moment may have had other users and roles than the snapshot before it.</summary>
public sealed class AccessDoubts(BackupArchive archive, RestorePoint point, SnapshotName snapshot)
{
    // The writer looks every two seconds, so one of the next segments usually tells.
    private const int LaterSegmentsMax = 100;

    private static readonly TimeSpan UsualLag = TimeSpan.FromSeconds(10);

    // A revision stands for all the time during which it was the latest.
    private readonly ClusterMoment _moment = new(point.Revision, point.Time ?? DateTimeOffset.MaxValue);
    private AccessState? _last;
    private ChangesName? _read;

    /// <summary>The first change that the snapshot lacks, and that may lie before the moment.</summary>
    public AccessState? Change { get; private set; }

    /// <summary>If nothing tells about the users around the moment: the last time at which they are known.</summary>
    public DateTimeOffset? UnseenSince { get; private set; }

    private bool IsDecided => Change is not null || point.Time == snapshot.Time
        || (_last is not null && _moment.IsAtOrBefore(_last.Seen));

    /// <summary>Takes the segments since the snapshot, in order.</summary>
    public void Add(SegmentFile segment)
    {
        _read = segment.Name;
        Add(segment.Header.Position);
    }

    /// <summary>Reads later segments until one tells about the moment.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public async Task CompleteAsync(CancellationToken cancellation)
    {
        var isDamaged = false;
        var later = point.Span.Segments
            .Where(one => _read is null ? one.End >= snapshot.Time : one.Number > _read.Number).Take(LaterSegmentsMax);
        foreach (var name in later.TakeWhile(_ => !IsDecided && (_last is not null || _read is null)))
        {
            try
            {
                Add(await archive.FetchAsync(name, cancellation));
            }
            catch (DamagedFileException)
            {
                // The next segment repeats the last change.
                isDamaged = true;
            }
        }

        if (point.Span.Segments is [.., var last])
        {
            Add(archive.Catalog.PositionAfter(last));
            var time = point.Time ?? last.End;
            UnseenSince = !IsDecided && (isDamaged || time - _last?.Seen.Time > UsualLag) ? _last?.Seen.Time : null;
        }
    }

    private void Add(ClusterPosition? position)
    {
        if (!IsDecided && position?.Access is { } access)
        {
            _last = access;
            Change = access.IsNewerThan(snapshot) && access.ChangedAfter is { } after && !_moment.IsAtOrBefore(after)
                ? access
                : null;
        }
    }
}
