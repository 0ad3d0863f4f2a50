using Netcd.Proto.EtcdServer;
using Netcd.Proto.Mvcc;

namespace Netcd.Ctl.Recording;

/// <summary>
/// Turns the messages of a watch of all keys into whole revisions. The watch begins with the timeline's last revision,
/// to compare it. Every later revision must follow, because each has at least one change.
/// </summary>
internal sealed class RevisionJoiner(TimelineWriter timeline)
{
    private List<Event> _changes = [];

    /// <summary>Whether the last revision was compared, or has no changes that could be compared.</summary>
    public bool IsAnchored { get; private set; }

    /// <summary>Adds the complete revisions in a message to the timeline.</summary>
    /// <exception cref="BrokenHistoryException">The changes do not continue the timeline.</exception>
    public void Add(WatchResponse response, DateTimeOffset time)
    {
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
        if (!IsAnchored)
        {
            var isLast = revision == timeline.Revision;
            if (timeline.Position.RevisionMark is { Length: > 0 } mark
                && !(isLast && RevisionMark.Matches(changes, mark)))
            {
                throw new BrokenHistoryException($"the cluster's revision {timeline.Revision} is not the recorded one");
            }

            IsAnchored = true;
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
}
