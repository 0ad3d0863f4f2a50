using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Recording.Proving;

/// <summary>
/// Turns the messages of a watch of all keys into whole revisions. The watch begins with the revisions that no hash
/// has proven, or else with the timeline's last one, to compare them. Every later revision must follow, because each
/// has at least one change.
/// </summary>
internal sealed class RevisionJoiner(TimelineWriter timeline, Continuation continuation, RecorderParts parts)
{
    private List<Event> _changes = [];
    private readonly ChangeChecksum? _reread = continuation is Continuation.Proven(var proven) ? new(proven) : null;
    private long _rereadUntil = (continuation as Continuation.Proven)?.Revision ?? timeline.Revision;
    private bool _hasContinued;

    /// <summary>The first revision to watch.</summary>
    public long Start { get; } = continuation is Continuation.Proven(var revision)
        ? Math.Min(revision + 1, timeline.Revision)
        : timeline.Revision;

    /// <summary>Whether the watch is still sending revisions that the timeline has.</summary>
    public bool IsRereading => !IsAnchored && _rereadUntil < timeline.Revision;

    /// <summary>Whether the last revision was compared, or has no changes that could be compared.</summary>
    public bool IsAnchored { get; private set; }

    /// <summary>Lets the timeline go on, when all that can be compared is equal. Later calls do nothing.</summary>
    public void Continue()
    {
        if (!_hasContinued && _reread is not null)
        {
            timeline.Continue(_reread);
        }
        else if (!_hasContinued && continuation is Continuation.Unproven(var proof))
        {
            var time = parts.Clock.Next();
            var moment = new ClusterMoment(timeline.Revision, time);
            timeline.Continue(new TimelineSeam(moment, proof is null ? null : proof with { Time = time }));
        }

        _hasContinued = true;
    }

    /// <summary>Adds the complete revisions in a message to the timeline.</summary>
    /// <exception cref="BrokenHistoryException">The changes do not continue the timeline.</exception>
    public void Add(WatchResponse response, DateTimeOffset time)
    {
        if (response.CompactRevision > 0 && response.CompactRevision <= timeline.Revision && IsRereading)
        {
            parts.Hashes.Outdate(timeline.Proof);
            throw new EtcdException(StatusCode.Aborted, "the cluster has compacted the changes to compare");
        }

        if (response.CompactRevision > 0)
        {
            throw new BrokenHistoryException(
                $"the cluster has compacted up to revision {response.CompactRevision}, "
                + $"and the backup ends at {timeline.Revision}");
        }

        foreach (var change in response.Events)
        {
            if (_changes.Count > 0 && change.Kv.ModRevision != _changes[0].Kv.ModRevision)
            {
                Complete(time);
            }

            _changes.Add(change);
        }

        // Only fragments divide a revision.
        if (!response.Fragment && response.Events.Count > 0)
        {
            Complete(time);
        }
    }

    private void Complete(DateTimeOffset time)
    {
        var (changes, revision) = (_changes, _changes[0].Kv.ModRevision);
        _changes = [];
        if (IsRereading && _reread is not null && !Reread(_reread, changes))
        {
            return;
        }

        if (!IsAnchored)
        {
            var isLast = revision == timeline.Revision;
            if (timeline.Position.RevisionMark is { Length: > 0 } mark
                && !(isLast && RevisionMark.Matches(changes, mark)))
            {
                throw new BrokenHistoryException($"the cluster's revision {timeline.Revision} is not the recorded one");
            }

            IsAnchored = true;
            Continue();
            if (isLast)
            {
                timeline.Mark(changes);
                return;
            }
        }

        if (revision != timeline.Revision + 1)
        {
            throw new BrokenHistoryException($"the cluster sent revision {revision} after {timeline.Revision}");
        }

        timeline.Add(changes, time);
    }

    // Returns whether this was the timeline's last revision.
    private bool Reread(ChangeChecksum checksum, List<Event> changes)
    {
        checksum.Add(changes);
        _rereadUntil = changes[0].Kv.ModRevision;
        if (_rereadUntil < timeline.Revision)
        {
            return false;
        }

        var recorded = timeline.Position.SinceProof ?? "";
        return ChecksumSeal.Matches(recorded, checksum.Value, timeline.Revision, parts.Options.Recipients) == true
            ? true
            : throw new BrokenHistoryException(
                $"the cluster's revisions after {checksum.After} have changed, as after a rollback");
    }
}
