using System.Diagnostics.CodeAnalysis;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.State.Machine.Versions;

namespace Netcd.State.Machine.Membership;

/// <summary>
/// Membership, cluster version and downgrade as applied, both in memory and in the backend. The applier changes them
/// inside a write section; any thread may read the values in memory.
/// </summary>
public sealed class ClusterState : IClusterView
{
    private MembershipStore _store;
    private LogIndex _start;
    private volatile ClusterMember[] _members;
    private volatile HashSet<MemberId> _removed;
    private volatile string _version;
    private volatile bool _isVersionRestored;
    private volatile string _downgradeTarget;
    private volatile ConfState _configuration = ConfState.Empty;
    private volatile IReadOnlyList<MemberId> _updatedAsLearners = [];

    internal ClusterState(MembershipStore store, MembershipView view, LogIndex index) => Restore(store, view, index);

    /// <summary>Not thread safe, unlike the other properties.</summary>
    public MembershipView View { get; private set; }

    public IReadOnlyList<ClusterMember> Members => _members;

    /// <summary>The permanently removed members; a new set after each change.</summary>
    public IReadOnlyCollection<MemberId> Removed => _removed;

    public bool IsRemoved(MemberId id) => _removed.Contains(id);

    public string Version => _version;

    public bool IsVersionRestored => _isVersionRestored;

    public string DowngradeTarget => _downgradeTarget;

    public ConfState Configuration => _configuration;

    public IReadOnlyList<MemberId> UpdatedAsLearners => _updatedAsLearners;

    /// <summary>Switches to another backend, with the membership as of an entry. Called by the applier.</summary>
    [MemberNotNull(
        nameof(_store), nameof(View), nameof(_members), nameof(_removed), nameof(_version), nameof(_downgradeTarget))]
    public void Restore(MembershipStore store, MembershipView view, LogIndex index)
    {
        _store = store;
        _start = index;
        View = view;
        _updatedAsLearners = View.UpdatedAsLearners;
        _members = [.. View.Members];
        _removed = [.. View.Removed];
        _configuration = View.Configuration;
        _version = View.Version;
        _isVersionRestored = View.IsVersionRestored;
        _downgradeTarget = store.ReadDowngradeTarget();
    }

    /// <summary>
    /// Whether the membership with which this started includes an entry. The database's consistent index may be higher,
    /// because a member's database can contain entries that it has not yet synced to its log.
    /// </summary>
    public bool Includes(LogIndex entry) => entry <= _start;

    public bool TryFind(MemberId id, out ClusterMember found)
    {
        foreach (var member in _members)
        {
            if (member.Id == id)
            {
                found = member;
                return true;
            }
        }

        found = new ClusterMember(id, string.Empty, [], [], IsLearner: false);
        return false;
    }

    public bool IsLearner(MemberId id) => TryFind(id, out var member) && member.IsLearner;

    /// <summary>Takes the step of <see cref="MembershipView.Decide"/>, and stores its result.</summary>
    public Refusal Decide(in MembershipChange change, int learnersMax, OldestEtcd oldest)
    {
        Invariant.Check(ReferenceEquals(_configuration, View.Configuration), $"the voters changed outside the log");
        if (View.Decide(change, learnersMax, oldest) is not Refusal.None and var refusal)
        {
            return refusal;
        }

        Invariant.Check(change.Type != ConfChangeType.RemoveNode || View.Members.Count > 0, $"no member is left");
        Invariant.Check(!change.IsAddition || (View.Lists(change.Id) && View.Counts(change.Id)));
        if (change.Type == ConfChangeType.RemoveNode)
        {
            _store.Remove(change.Id);
            _removed = [.. View.Removed];
        }
        else if (View.TryGet(change.Id, out var member))
        {
            _store.Put(member);
        }

        // In this order, so that a change is never checked against members older than its basis.
        _updatedAsLearners = View.UpdatedAsLearners;
        _members = [.. View.Members];
        _configuration = View.Configuration;
        return Refusal.None;
    }

    /// <summary>
    /// Sets a member's attributes; false if it does not exist, because it was removed in the meantime.
    /// </summary>
    internal bool TrySetAttributes(MemberId id, string name, IReadOnlyList<string> clientUrls)
    {
        if (!View.TrySetAttributes(id, name, clientUrls) || !View.TryGet(id, out var member))
        {
            return false;
        }

        _store.Put(member);
        _members = [.. View.Members];
        return true;
    }

    internal void SetVersion(string version)
    {
        View.Version = version;
        _store.PutVersion(version);
        _version = version;
        _isVersionRestored = false;
    }

    internal void SetDowngradeTarget(string target)
    {
        _store.PutDowngrade(target);
        _downgradeTarget = target;
    }
}
