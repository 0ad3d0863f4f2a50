using Google.Protobuf;
using Netcd.Backup.Format;
using Netcd.Base;
using Netcd.Proto.Mvcc;
using Netcd.Recording.Proving;

namespace Netcd.Recording;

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

    // The changes after the proof; null until a resumed timeline has read them again. And those after the revision of a
    // proof that is on its way.
    private ChangeChecksum? _sinceProof;
    private ChangeChecksum? _sinceRequest;

    // The position has news that only a segment keeps.
    private bool _needsSegment;

    public int Number => number;

    /// <summary>Whether nothing was recorded yet.</summary>
    public bool IsNew => _link is null && _records.Written.IsEmpty;

    public HistoryProof? Proof => _position.Proof;

    public long BytesSinceProof => _sinceProof?.CostBytes ?? 0;

    /// <summary>Whether users, roles or the history may have changed since the latest snapshot.</summary>
    public (bool Access, bool History) Doubts => Snapshot is var (name, _)
        ? (_position.Access?.IsNewerThan(name) == true, _position.Seam?.Moment.Time > name.Time)
        : default;

    public long DatabaseBytes => _position.DatabaseBytes;

    public bool HasMark => _unmarked is not null || _position.RevisionMark.Length > 0;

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
                _position = _position with
                {
                    Revision = Revision,
                    RevisionMark = mark,
                    SinceProof = Revision == _position.Revision ? _position.SinceProof : SealChanges(),
                };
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

        _sinceProof?.Add(changes);
        _sinceRequest?.Add(changes);
        _unmarked = changes;
    }

    /// <summary>Notes that the cluster is asked for a hash of the last revision.</summary>
    public void AwaitProof() => _sinceRequest = new ChangeChecksum(Revision);

    /// <summary>Adds the answer to that request.</summary>
    public void Add(HistoryProof proof)
    {
        Invariant.Check(_sinceRequest?.After == proof.Revision, $"nobody asked for a hash of {proof.Revision}");
        (_sinceProof, _sinceRequest, _needsSegment) = (_sinceRequest, null, true);
        _position = Position with { Proof = proof, SinceProof = SealChanges() };
    }

    /// <summary>Continues after the cluster has sent the same changes since the proof again.</summary>
    public void Continue(ChangeChecksum sinceProof) => _sinceProof = sinceProof;

    /// <summary>Continues without a proof that the cluster has the same history.</summary>
    public void Continue(TimelineSeam seam)
    {
        (_sinceProof, _needsSegment) = (seam.Proof is null ? null : new ChangeChecksum(Revision), true);
        _position = Position with { Seam = seam, Proof = seam.Proof, SinceProof = null };
    }

    /// <summary>Notes the users and roles. Returns whether they have changed; then a segment must be cut.</summary>
    public bool Note(AccessState seen, SteadyClock clock)
    {
        // An early release has left only the checksum in the name of the snapshot.
        var before = _position.Access ?? (Snapshot is var (name, _) && name.Access != seen.EarlyMark
            ? seen with { Mark = name.Access, Seen = new ClusterMoment(name.Revision, name.Time) }
            : seen);
        var hasChanged = seen.Mark != before.Mark;
        _position = _position with
        {
            Access = hasChanged
                ? seen with { ChangedAfter = before.Seen, Noticed = clock.Next() }
                : seen with { ChangedAfter = before.ChangedAfter, Noticed = before.Noticed },
        };
        _needsSegment |= hasChanged;
        return hasChanged;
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

    public void Note(SourceState member) => _position = _position with
    {
        IndexLead = Math.Max(_position.IndexLead, member.IndexLeadMin),
        DatabaseBytes = member.DatabaseBytes,
        QuotaBytes = member.QuotaBytes > 0 ? member.QuotaBytes : _position.QuotaBytes,
    };

    /// <summary>Drops records that have no revision. They may describe the leases of another cluster.</summary>
    public void DropLeases() => _records = _first > Revision ? new RecordWriter() : _records;

    /// <summary>Hands the collected records to the uploader, which may make this wait.</summary>
    /// <param name="isLast">Whether the timeline ends. Then its last time goes into a segment, too.</param>
    /// <param name="cancellation">Stops the wait.</param>
    public async Task CutAsync(bool isLast, CancellationToken cancellation)
    {
        _position = _position with { Snapshot = Snapshot?.Name.ToString() };
        if (_records.Written.IsEmpty && !_needsSegment
            && (_link is null || !isLast || _link.Name.End >= _position.Current))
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
        (_link, _first, _records, _needsSegment) = (segment.Link(), Revision + 1, new RecordWriter(), false);
        if (uploader.IsFull)
        {
            await uploader.FlushAsync(cancellation);
        }
    }

    private string? SealChanges() =>
        _sinceProof is { CostBytes: > 0 } since && since.CostBytes <= options.RereadBytesMax
            ? ChecksumSeal.Of(since.Value, Revision, options.Recipients)
            : null;
}
