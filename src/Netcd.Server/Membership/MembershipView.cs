using Netcd.Base;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Versions;

namespace Netcd.Server.Membership;

/// <summary>
/// The members of a cluster and the permanently removed ones, as of one entry of the log. It changes exactly like that
/// of an etcd member, because all members must carry out the same changes. etcd 3.5 and 3.6 treat learners differently,
/// so the cluster version selects the rules.
/// </summary>
internal sealed class MembershipView
{
    // Invariant: no id is in both.
    private readonly SortedDictionary<MemberId, ClusterMember> _members = [];
    private readonly SortedSet<MemberId> _removed = [];

    internal IReadOnlyCollection<ClusterMember> Members => _members.Values;

    internal IReadOnlyCollection<MemberId> Removed => _removed;

    /// <summary>The cluster version, or empty.</summary>
    internal string Version
    {
        get;
        set => (field, IsVersionRestored) = (value, false);
    } = string.Empty;

    /// <summary>Whether the version is that of a restored backup, and no entry of this cluster has named one.</summary>
    internal bool IsVersionRestored { get; set; }

    /// <summary>Whether learners are treated as in etcd 3.6.</summary>
    private bool HasNewRules => Release.HasLearnersMax(Version);

    internal bool TryGet(MemberId id, out ClusterMember member)
    {
        if (_members.TryGetValue(id, out var found))
        {
            member = found;
            return true;
        }

        member = Unknown;
        return false;
    }

    internal bool IsRemoved(MemberId id) => _removed.Contains(id);

    internal void Set(ClusterMember member)
    {
        _members[member.Id] = member;
        _removed.Remove(member.Id);
    }

    internal void Remove(MemberId id)
    {
        _members.Remove(id);
        _removed.Add(id);
    }

    /// <summary>Marks an id as removed, unless it belongs to a member.</summary>
    internal void AddRemoved(MemberId id)
    {
        if (!_members.ContainsKey(id))
        {
            _removed.Add(id);
        }
    }

    /// <summary>Sets the attributes that a member publishes; false if it does not exist.</summary>
    internal bool TrySetAttributes(MemberId id, string name, IReadOnlyList<string> clientUrls)
    {
        if (!_members.TryGetValue(id, out var member))
        {
            return false;
        }

        _members[id] = member with { Name = name, ClientUrls = clientUrls };
        return true;
    }

    /// <summary>
    /// Checks whether a committed change may be carried out. Every member decides alike. Source:
    /// ValidateConfigurationChange of etcd's server/etcdserver/api/membership/cluster.go.
    /// </summary>
    /// <param name="change">The change.</param>
    /// <param name="learnersMax">
    /// --max-learners, against which etcd 3.6 checks a learner only now. etcd 3.5 always allows one.
    /// </param>
    internal Refusal Validate(in MembershipChange change, int learnersMax = 1)
    {
        if (_removed.Contains(change.Id))
        {
            return Refusal.MemberNotFound;
        }

        var isKnown = _members.TryGetValue(change.Id, out var present);
        switch (change.Type)
        {
            case ConfChangeType.AddNode or ConfChangeType.AddLearnerNode when !change.IsPromotion:
                if (isKnown)
                {
                    return Refusal.MemberExists;
                }

                if (SharesUrl(change.Member))
                {
                    return Refusal.PeerUrlExists;
                }

                var allowed = HasNewRules ? Math.Max(1, learnersMax) : 1;
                return change.Member.IsLearner && Learners() >= allowed ? Refusal.TooManyLearners : Refusal.None;
            case ConfChangeType.AddNode or ConfChangeType.AddLearnerNode:
                return !isKnown ? Refusal.MemberNotFound
                    : present!.IsLearner ? Refusal.None : Refusal.MemberNotLearner; // Known, so not null.
            case ConfChangeType.RemoveNode:
                // etcd crashes when it applies the removal of the last member, so no member has carried one out.
                return !isKnown ? Refusal.MemberNotFound
                    : _members.Count == 1 ? Refusal.MemberNotEnoughStarted : Refusal.None;
            default:
                return !isKnown ? Refusal.MemberNotFound
                    : SharesUrl(change.Member) ? Refusal.PeerUrlExists : Refusal.None;
        }
    }

    /// <summary>Carries out a change that passed the check.</summary>
    /// <param name="change">The change.</param>
    /// <param name="isVoter">Whether raft counts its member as a voter.</param>
    internal void Apply(in MembershipChange change, bool isVoter = false)
    {
        switch (change.Type)
        {
            case ConfChangeType.RemoveNode:
                Remove(change.Id);
                break;
            case ConfChangeType.UpdateNode:
                // etcd's own updates state for every member that it is not a learner. In etcd 3.5 it can then no longer
                // be promoted, and does not count as a learner. etcd 3.6 ignores what an update says about
                // that, so one that has crossed a promotion must not list the voter as a learner again.
                var before = _members[change.Id];
                _members[change.Id] = before with
                {
                    PeerUrls = change.Member.PeerUrls,
                    IsLearner = HasNewRules
                        ? !isVoter && (change.Member.IsLearner || before.IsLearner)
                        : change.Member.IsLearner,
                };
                break;
            default:
                _members[change.Id] = change.IsPromotion
                    ? _members[change.Id] with { IsLearner = false }
                    : change.Member;
                break;
        }
    }

    private static readonly ClusterMember Unknown = new(MemberId.None, string.Empty, [], [], IsLearner: false);

    private int Learners()
    {
        var learners = 0;
        foreach (var member in _members.Values)
        {
            learners += member.IsLearner ? 1 : 0;
        }

        return learners;
    }

    private bool SharesUrl(ClusterMember candidate)
    {
        foreach (var member in _members.Values)
        {
            if (member.Id != candidate.Id
                && member.PeerUrls.Intersect(candidate.PeerUrls, StringComparer.Ordinal).Any())
            {
                return true;
            }
        }

        return false;
    }
}
