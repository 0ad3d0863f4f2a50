using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// Follows changes of members that the database already includes. Another release with other flags may have decided
/// them, so what the database records comes first, and our own check only where it records nothing.
/// </summary>
/// <remarks>
/// No file is enough by itself: docs/adr/0018-decided-changes-of-members-are-facts.md lists what each gets wrong.
/// </remarks>
internal sealed class DecidedChanges
{
    private readonly MembershipView _view;
    private readonly MembershipView _stored;
    private readonly LogIndex _listedUpTo;

    // For each id, the last entry that adds a member with it. A refused member that is added again in the same second
    // has the same id.
    private readonly Dictionary<MemberId, LogIndex> _lastAdded = [];

    // Learners that an update in the log has taken off the list of learners, if an older release has applied it.
    private readonly HashSet<MemberId> _updated = [];
    private readonly List<string> _findings = [];
    private bool _isListAhead;

    /// <param name="view">The membership of the snapshot, which this changes.</param>
    /// <param name="stored">The membership of the database.</param>
    /// <param name="entries">The entries between the two.</param>
    /// <param name="listedUpTo">The last entry whose effect may already be in the snapshot's list of members.</param>
    internal DecidedChanges(MembershipView view, MembershipView stored, IEnumerable<Entry> entries, LogIndex listedUpTo)
    {
        (_view, _stored, _listedUpTo) = (view, stored, listedUpTo);
        foreach (var entry in entries.Where(static entry => entry.Type != EntryType.Normal))
        {
            if (MembershipChange.Read(entry) is { IsAddition: true } addition)
            {
                _lastAdded[addition.Id] = entry.Index;
            }
        }
    }

    // etcd 3.4 stores none.
    private bool HasConfiguration => _stored.Configuration.Voters.Count > 0;

    // While etcd 3.5 and 3.6 read their log again, they store configurations that are older than the members.
    private bool IsConfigurationOld => _stored.Members.Any(member => !_stored.Counts(member.Id))
        || _stored.Removed.Any(id => _stored.Counts(id));

    /// <summary>Follows a change. Returns whether another program may read it differently.</summary>
    internal bool Follow(in MembershipChange change, LogIndex index)
    {
        var (isValid, isAmbiguous) = (_view.Validate(change) == Refusal.None, _view.IsAmbiguous(change));
        var id = change.Id;
        var wasMade = change.Type switch
        {
            ConfChangeType.UpdateNode => isValid,
            ConfChangeType.RemoveNode => _view.IsRemoved(id)
                ? _view.Counts(id)
                : isValid && !(_stored.Lists(id) && _lastAdded.GetValueOrDefault(id) > index),

            // The check of an unknown id depends on the cluster version, which may be newer in the snapshot too.
            _ when change.IsPromotion && !_view.Lists(id) => isValid && (index > _listedUpTo || _stored.Counts(id)),
            _ when change.IsPromotion => isValid || WasPromoted(id, index),
            _ => WasAdded(change, index, isValid),
        };
        if (wasMade)
        {
            Apply(change);
        }
        else
        {
            _view.Refuse(change);
        }

        return isAmbiguous || wasMade != isValid;
    }

    /// <summary>Call it after the last entry. Returns what an operator should know.</summary>
    internal List<string> Finish(Func<List<MembershipChange>?>? readEarlier)
    {
        DropLeftovers(readEarlier);
        foreach (var member in _view.Members.ToList())
        {
            if (!_stored.TryGet(member.Id, out var record))
            {
                continue;
            }

            // Releases that take a snapshot's list from the database keep their records current. etcd 3.5.1 to 3.5.19
            // leave a record as it was when the member was added.
            var urls = _isListAhead ? record.PeerUrls : member.PeerUrls;
            var isCurrent = record.Name == member.Name && record.PeerUrls.SequenceEqual(urls, StringComparer.Ordinal);
            var isKept = _updated.Contains(member.Id) && _view.Learns(member.Id) && record.IsLearner && isCurrent;
            _view.Set(member with { PeerUrls = urls, IsLearner = member.IsLearner || isKept });
        }

        return [.. _findings, .. VoterCheck.Settle(_view, _stored)];
    }

    // --force-new-cluster and etcdutl backup can leave members in the database. 3.6 copies them to snapshots.
    private void DropLeftovers(Func<List<MembershipChange>?>? readEarlier)
    {
        var ids = _view.Members.Select(one => one.Id).Where(id => !_view.Counts(id) && !_stored.Counts(id)).ToList();
        if (ids.Count == 0 || readEarlier?.Invoke() is not { } earlier)
        {
            return;
        }

        foreach (var id in ids.Where(id => !_lastAdded.ContainsKey(id)))
        {
            if (earlier.FindLastIndex(one => one.Id == id && one.IsAddition)
                <= earlier.FindLastIndex(one => one.Id == id && one.Type == ConfChangeType.RemoveNode))
            {
                _view.Remove(id);
                _findings.Add($"{id} is no longer listed, because the log has removed it or has never added it");
            }
        }
    }

    private void Apply(in MembershipChange change)
    {
        var wasLearner = _view.ListsLearner(change.Id);
        _isListAhead |= _view.IsRemoved(change.Id) || (change.IsAddition && _view.Lists(change.Id));
        _view.Apply(change, updatesUnlist: true);
        if (change.Type == ConfChangeType.UpdateNode && wasLearner && !_view.ListsLearner(change.Id))
        {
            _updated.Add(change.Id);
        }
    }

    private bool WasAdded(in MembershipChange change, LogIndex index, bool isValid)
    {
        var id = change.Id;
        if (!_stored.Lists(id) && !_stored.Counts(id) && !_stored.IsRemoved(id))
        {
            return isValid && !(HasConfiguration && _stored.Members.Count > 0);
        }

        // An id may be added twice, as a learner and as a voter. The stored role tells which addition was made.
        var isLearner = change.Type == ConfChangeType.AddLearnerNode;
        var fitsRole = isLearner == _stored.ListsLearner(id) || _stored.IsRemoved(id);
        return isValid || (!_view.IsRemoved(id) && !_view.Counts(id) && (fitsRole || _lastAdded[id] == index));
    }

    // The view does not list this member as a learner.
    private bool WasPromoted(MemberId id, LogIndex index)
    {
        if (!_view.Learns(id) || _stored.ListsLearner(id))
        {
            return false;
        }

        if (_stored.Votes(id) || _stored.IsRemoved(id))
        {
            return true;
        }

        // Either an update has made the promotion fail, or the stored configuration is from before the promotion.
        if (!HasConfiguration || !(IsConfigurationOld || index <= _listedUpTo))
        {
            return false;
        }

        _findings.Add($"{id} counts as a voter, although no file shows that its promotion in entry {index} succeeded");
        return true;
    }
}
