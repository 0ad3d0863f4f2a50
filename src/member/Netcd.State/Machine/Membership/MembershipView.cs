using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.State.Machine.Versions;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// The members of a cluster, their votes and the permanently removed ones, as of one entry of the log. It changes
/// exactly like that of an etcd member, because all members must carry out the same changes. Releases of etcd treat
/// learners differently: docs/adr/0018-decided-changes-of-members-are-facts.md.
/// </summary>
public sealed class MembershipView
{
    // Far more than any cluster has learners.
    private const int RefusedLearnersMax = 64;

    // Invariant: no id is in both.
    private readonly SortedDictionary<MemberId, ClusterMember> _members = [];
    private readonly SortedSet<MemberId> _removed = [];

    // The newest learners whose addition was refused here. Members with other flags or releases may have them.
    private readonly List<ClusterMember> _refusedLearners = [];

    /// <summary>Who votes and who learns in raft. Empty in a view that was only read from a list of members.</summary>
    public ConfState Configuration { get; set; } = ConfState.Empty;

    public IReadOnlyCollection<ClusterMember> Members => _members.Values;

    public IReadOnlyCollection<MemberId> Removed => _removed;

    /// <inheritdoc cref="IClusterView.UpdatedAsLearners"/>
    internal IReadOnlyList<MemberId> UpdatedAsLearners { get; private set; } = [];

    /// <summary>The cluster version, or empty.</summary>
    public string Version
    {
        get;
        set => (field, IsVersionRestored) = (value, false);
    } = string.Empty;

    /// <summary>Whether the version is that of a restored backup, and no entry of this cluster has named one.</summary>
    internal bool IsVersionRestored { get; set; }

    private bool HasLearnersMax => Release.HasLearnersMax(Version);

    public bool TryGet(MemberId id, out ClusterMember member)
    {
        if (_members.TryGetValue(id, out var found))
        {
            member = found;
            return true;
        }

        member = Unknown;
        return false;
    }

    public bool IsRemoved(MemberId id) => _removed.Contains(id);

    public bool Lists(MemberId id) => _members.ContainsKey(id);

    internal bool ListsLearner(MemberId id) => TryGet(id, out var member) && member.IsLearner;

    internal bool Votes(MemberId id) => Configuration.Voters.Contains(id);

    internal bool Learns(MemberId id) => Configuration.Learners.Contains(id);

    /// <summary>Whether raft knows a member, as a voter or a learner.</summary>
    internal bool Counts(MemberId id) => Votes(id) || Learns(id);

    /// <summary>Makes a member a voter or a learner in raft; null takes it out.</summary>
    public void SetVote(MemberId id, bool? votes) => Configuration = new ConfState
    {
        Voters = [.. Configuration.Voters.Except([id]).Concat(votes == true ? [id] : []).Order()],
        Learners = [.. Configuration.Learners.Except([id]).Concat(votes == false ? [id] : []).Order()],
    };

    public void Set(ClusterMember member)
    {
        _members[member.Id] = member;
        _removed.Remove(member.Id);
    }

    internal void Remove(MemberId id)
    {
        _members.Remove(id);
        _removed.Add(id);
        SetVote(id, votes: null);
    }

    /// <summary>Marks an id as removed, unless it belongs to a member.</summary>
    public void AddRemoved(MemberId id)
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
            if (_refusedLearners.FindLastIndex(one => one.Id == id) is >= 0 and var place)
            {
                _refusedLearners[place] = _refusedLearners[place] with { Name = name, ClientUrls = clientUrls };
            }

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

                var allowed = HasLearnersMax ? Math.Max(1, learnersMax) : 1;
                return change.Member.IsLearner && Learners() >= allowed
                    && !MemberJson.IsCountedLearner(change.Change.Context.Span)
                    ? Refusal.TooManyLearners
                    : Refusal.None;
            case ConfChangeType.AddNode or ConfChangeType.AddLearnerNode when present is null:
                // A leader proposes this only for a member that it has, so this view has missed the addition. Early
                // releases of 3.4 and 3.5 also propose it for a mistyped id.
                return HasLearnersMax || RefusedLearner(change.Id) is not null ? Refusal.None : Refusal.MemberNotFound;
            case ConfChangeType.AddNode or ConfChangeType.AddLearnerNode:
                return present.IsLearner ? Refusal.None : Refusal.MemberNotLearner;
            case ConfChangeType.RemoveNode when !isKnown:
                return Counts(change.Id) && _members.Count > 0 ? Refusal.None : Refusal.MemberNotFound;
            case ConfChangeType.RemoveNode:
                // etcd crashes when it applies the removal of the last member, so no member has carried one out.
                return _members.Count == 1 ? Refusal.MemberNotEnoughStarted : Refusal.None;
            default:
                return !isKnown ? Refusal.MemberNotFound
                    : SharesUrl(change.Member) ? Refusal.PeerUrlExists : Refusal.None;
        }
    }

    /// <summary>
    /// Checks a change, and carries it out or notes its refusal. Whoever follows a log takes this step, except for
    /// changes that the database has already decided.
    /// </summary>
    /// <param name="change">The change.</param>
    /// <param name="learnersMax">As for <see cref="Validate"/>.</param>
    /// <param name="oldest">The release of etcd whose rules for learners apply.</param>
    internal Refusal Decide(in MembershipChange change, int learnersMax, OldestEtcd oldest)
    {
        var refusal = Validate(change, learnersMax);
        if (refusal == Refusal.None)
        {
            Apply(change, UpdatesUnlist(oldest));
        }
        else
        {
            Refuse(change);
        }

        return refusal;
    }

    /// <summary>Whether the effect of a change depends on the release or flags of the member that reads it.</summary>
    internal bool IsAmbiguous(in MembershipChange change) => !IsRemoved(change.Id) && change.Type switch
    {
        ConfChangeType.UpdateNode => Lists(change.Id) && change.Member.IsLearner != ListsLearner(change.Id),
        ConfChangeType.AddLearnerNode => Configuration.Learners.Count > 0,
        _ => change.IsPromotion && !Votes(change.Id) && !ListsLearner(change.Id),
    };

    /// <summary>Whether updates take learners off the list of learners, beside a release of etcd.</summary>
    internal bool UpdatesUnlist(OldestEtcd oldest) =>
        oldest.UpdatesRole || Version.StartsWith("3.4.", StringComparison.Ordinal);

    /// <summary>Carries out a change that passed the check.</summary>
    /// <param name="change">The change.</param>
    /// <param name="updatesUnlist">
    /// etcd's own updates state for every member that it is not a learner. Whether to believe that, as older releases
    /// do. The learner then cannot be promoted, and does not count against the limit.
    /// </param>
    internal void Apply(in MembershipChange change, bool updatesUnlist)
    {
        var id = change.Id;
        UpdatedAsLearners = change is { Type: ConfChangeType.UpdateNode, Member.IsLearner: true }
            ? [.. UpdatedAsLearners.Union([id])]
            : [.. UpdatedAsLearners.Except([id])];
        switch (change.Type)
        {
            case ConfChangeType.RemoveNode:
                Remove(id);
                break;
            case ConfChangeType.UpdateNode:
                // An update that has crossed a promotion must not list the voter as a learner again.
                _members[id] = _members[id] with
                {
                    PeerUrls = change.Member.PeerUrls,
                    IsLearner = !Votes(id) && (change.Member.IsLearner || (ListsLearner(id) && !updatesUnlist)),
                };
                break;
            default:
                SetVote(id, change.Type == ConfChangeType.AddNode);
                if (!change.IsPromotion)
                {
                    Set(change.Member);
                }
                else if ((_members.GetValueOrDefault(id) ?? RefusedLearner(id)) is { } learner)
                {
                    Set(learner with { IsLearner = false });
                }

                break;
        }
    }

    /// <summary>Notes a change that failed the check, in case a promotion shows that the leader took it.</summary>
    internal void Refuse(MembershipChange change)
    {
        var known = RefusedLearner(change.Id);
        var learner = change.Type switch
        {
            ConfChangeType.AddLearnerNode when change.IsAddition => change.Member,
            ConfChangeType.UpdateNode when known is not null => known with { PeerUrls = change.Member.PeerUrls },
            _ => null,
        };
        _refusedLearners.RemoveAll(one => one.Id == change.Id);
        if (learner is not null)
        {
            _refusedLearners.Add(learner);
            _refusedLearners.RemoveRange(0, Math.Max(0, _refusedLearners.Count - RefusedLearnersMax));
        }
    }

    private static readonly ClusterMember Unknown = new(MemberId.None, string.Empty, [], [], IsLearner: false);

    private ClusterMember? RefusedLearner(MemberId id) => _refusedLearners.Find(one => one.Id == id);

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
