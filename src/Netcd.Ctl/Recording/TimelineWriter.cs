using Google.Protobuf;
using Netcd.Backup.Format;
using Netcd.Base;
using Netcd.Proto.Mvcc;

namespace Netcd.Ctl.Recording;

/// <summary>Collects the changes of one timeline, and cuts them into segments. One loop uses it.</summary>
/// <param name="number">The timeline's number.</param>
/// <param name="link">Its last segment; null for a new timeline.</param>
/// <param name="position">Where it ends.</param>
/// <param name="options">The settings.</param>
/// <param name="uploader">Receives the segments.</param>
internal sealed class TimelineWriter(
    int number, SegmentLink? link, ClusterPosition position, RecorderOptions options, BackupUploader uploader)
{
    private SegmentLink? _link = link;
    private ClusterPosition _position = position;
    private RecordWriter _records = new();
    private long _first = position.Revision + 1;
    private DateTimeOffset _end = link?.Name.End ?? position.Current;

    // The changes of the last revision, until their mark is needed.
    private IReadOnlyList<Event>? _unmarked;

    public int Number => number;

    /// <summary>The revision at which this object began.</summary>
    public long Start { get; } = position.Revision;

    public long Revision { get; private set; } = position.Revision;

    /// <summary>The length of all its records.</summary>
    public long Bytes => (_link?.TimelineBytes ?? 0) + _records.Written.Length;

    /// <summary>Its latest snapshot, and the length of the records before that; null if it has none.</summary>
    public (SnapshotName Name, long Bytes)? Snapshot { get; set; }

    public bool IsFull => _records.Written.Length >= options.SegmentBytes;

    public ClusterPosition Position
    {
        get
        {
            if (_unmarked is not null)
            {
                var mark = RevisionMark.Of(_unmarked, hidesValues: options.Recipients.Count > 0);
                _position = _position with { Revision = Revision, RevisionMark = mark };
                _unmarked = null;
            }

            return _position;
        }
    }

    /// <summary>Adds all changes of the next revision.</summary>
    public void Add(IReadOnlyList<Event> changes, DateTimeOffset time)
    {
        Invariant.Check(changes[0].Kv.ModRevision == Revision + 1, $"a revision is missing after {Revision}");

        // The cluster may have been asked between the arrival of these changes and now.
        _end = new[] { _end, time, _position.Current }.Max();
        _records.Add(new RevisionStart(++Revision, _end, _position.Current));
        foreach (var change in changes)
        {
            var isDeletion = change.Type == Event.Types.EventType.Delete;
            var stored = isDeletion ? new KeyValue { Key = change.Kv.Key } : change.Kv;
            stored.WriteTo(_records.Add(isDeletion ? RecordKind.Deletion : RecordKind.Put, stored.CalculateSize()));
        }

        _unmarked = changes;
    }

    public void Add(LeaseChange change)
    {
        // While the watch is behind, the timeline does not reach the time of the list.
        _end = change.Until.Revision <= Revision && change.Until.Time > _end ? change.Until.Time : _end;
        _records.Add(change);
    }

    public void Add(GrantedLease lease) => _records.Add(lease);

    /// <summary>Notes the changes of the revision after which the timeline begins.</summary>
    public void Mark(IReadOnlyList<Event> changes) => _unmarked = changes;

    /// <summary>Notes that the cluster had no later revision at a time.</summary>
    public void Confirm(DateTimeOffset current) =>
        _position = current > _position.Current ? _position with { Current = current } : _position;

    public void Note(MemberState member) => _position = _position with
    {
        IndexLead = Math.Max(_position.IndexLead, member.IndexLeadMin),
        DatabaseBytes = member.DatabaseBytes,
        QuotaBytes = member.QuotaBytes,
    };

    /// <summary>Drops records that have no revision. They may describe the leases of another cluster.</summary>
    public void DropLeases() => _records = _first > Revision ? new RecordWriter() : _records;

    /// <summary>Hands the collected records to the uploader, which may make this wait.</summary>
    /// <param name="isLast">Whether the timeline ends. Then its last time goes into a segment, too.</param>
    /// <param name="cancellation">Stops the wait.</param>
    public async Task CutAsync(bool isLast, CancellationToken cancellation)
    {
        if (_records.Written.IsEmpty && (_link is null || !isLast || _link.Name.End >= _position.Current))
        {
            if (_link is not null)
            {
                uploader.Advance(Position);
            }

            return;
        }

        _end = FileNames.RoundUp(_position.Current > _end ? _position.Current : _end);
        var name = new ChangesName(number, (_link?.Name.Number ?? 0) + 1, _first, Revision, _end, uploader.Writer);
        var segment = SegmentFile.Seal(name, _link, Position, _records.Written.Span, options.Recipients);
        await uploader.AddAsync(segment, cancellation);
        (_link, _first, _records) = (segment.Link(), Revision + 1, new RecordWriter());
        if (uploader.IsFull)
        {
            await uploader.FlushAsync(cancellation);
        }
    }
}
