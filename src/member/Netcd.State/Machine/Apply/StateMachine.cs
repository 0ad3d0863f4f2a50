using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Base.TestBuilds;
using Netcd.Raft.ConfChanges;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Versions;

namespace Netcd.State.Machine.Apply;

/// <summary>
/// The replicated state of a member: entries and snapshots in, effects out. It knows nobody who waits for anything, and
/// its results depend on no clock. Not thread safe.
/// </summary>
public sealed class StateMachine
{
    private readonly MemberParts _parts;
    private readonly EntryApplier _entries;
    private readonly IReadOnlySet<LogIndex> _ambiguousChanges;
    private readonly ClusterLog? _log;
    private readonly int _learnersMax;
    private readonly MemberId _self;

    // The membership in the form that snapshots have; null after it has changed.
    private byte[]? _snapshotData;

    // A leader's snapshot has overtaken the entries being applied: the configuration is already the snapshot's, but the
    // members are not. Until the snapshot is installed, no other one can be created from this mixed state.
    private bool _isOvertaken;

    /// <param name="parts">The state.</param>
    /// <param name="self">This member.</param>
    /// <param name="log">The snapshot at which its log begins, and the last entry at the start.</param>
    /// <param name="ambiguousChanges">The stored changes that are <see cref="MembershipView.IsAmbiguous"/>.</param>
    /// <param name="learnersMax">--max-learners.</param>
    /// <param name="reports">Gets times and log lines.</param>
    public StateMachine(
        MemberParts parts,
        MemberId self,
        (SnapshotMetadata Start, LogIndex Last) log,
        IReadOnlySet<LogIndex> ambiguousChanges,
        int learnersMax,
        ApplyReports reports)
    {
        (_parts, _self, _ambiguousChanges, _learnersMax) = (parts, self, ambiguousChanges, learnersMax);
        _entries = new EntryApplier(parts, reports, log.Last);
        _log = reports.ClusterLog;
        Reach(log.Start);
        Invariant.Check(_parts.Cluster.Includes(Applied), $"the members are older than snapshot {Applied}");
    }

    /// <summary>The last applied entry. While the log is replayed after a start, the backend is ahead of it.</summary>
    public LogIndex Applied { get; private set; }

    public Term AppliedTerm { get; private set; }

    /// <summary>The change of members between <see cref="BeginChange"/> and <see cref="FinishChange"/>.</summary>
    public ConfChangeRequest? Change { get; private set; }

    /// <summary>Whether store, members and configuration are all those of the applied entry.</summary>
    public bool IsWhole => !_isOvertaken && Change is null && Applied == _parts.Backend.ConsistentIndex;

    /// <summary>Applies a normal entry. Call it inside a write section.</summary>
    public EntryEffects Apply(in Entry entry)
    {
        CheckIsNext(entry);
        var effects = _entries.Apply(entry);
        if (effects.Kind is EffectKind.MemberPublished or EffectKind.VersionRaised or EffectKind.VersionLowered)
        {
            _snapshotData = null;
        }

        (Applied, AppliedTerm) = (entry.Index, entry.Term);
        return effects;
    }

    /// <summary>Judges a change of members. Raft must put it into force before it can be finished.</summary>
    public ConfChangeRequest BeginChange(in Entry entry)
    {
        CheckIsNext(entry);
        Failpoint.Hit("beforeApplyOneConfChange");
        var change = MembershipChange.Read(entry);
        var view = _parts.Cluster.View;
        if (!_parts.Cluster.Includes(entry.Index))
        {
            var refusal = view.Validate(change, _learnersMax);
            return Change = new(change, refusal, entry.Index, IsFresh: true) { IsAmbiguous = view.IsAmbiguous(change) };
        }

        // Raft has started with the result. A removal does no harm twice, and a removed member must hear of its own.
        var isRemoval = change.Type == ConfChangeType.RemoveNode && view.IsRemoved(change.Id);
        return Change = new(change, isRemoval ? Refusal.None : Refusal.MemberNotFound, entry.Index, IsFresh: false)
        {
            IsAmbiguous = _ambiguousChanges.Contains(entry.Index),
        };
    }

    /// <param name="entry">The entry of the change.</param>
    /// <param name="configuration">Raft's configuration after it.</param>
    /// <param name="isOvertaken">Whether that belongs to a leader's snapshot that is not installed yet.</param>
    public ConfChangeRequest FinishChange(in Entry entry, ConfState configuration, bool isOvertaken)
    {
        Invariant.Check(Change?.Index == entry.Index, $"entry {entry.Index} is not the change in progress");
        var request = Change;
        Invariant.Check(request.IsFresh != _parts.Cluster.Includes(entry.Index), $"a change is skipped or repeated");
        using (_parts.Backend.EnterWrite())
        {
            if (request.IsFresh)
            {
                ApplyChange(request);
            }

            if (entry.Index > _parts.Backend.ConsistentIndex)
            {
                _entries.Complete(entry);
            }
        }

        _isOvertaken |= isOvertaken;
        Invariant.Check(
            _isOvertaken || configuration.Voters.SequenceEqual(_parts.Cluster.Configuration.Voters.Order()),
            $"raft counts other voters than the membership after entry {entry.Index}");
        Invariant.Check(_parts.Backend.ConsistentIndex >= entry.Index, $"change {entry.Index} is not stored");
        (Applied, AppliedTerm, Change, _snapshotData) = (entry.Index, entry.Term, null, null);
        return request;
    }

    /// <summary>Call it before a leader's snapshot replaces the content of the parts.</summary>
    public void BeginInstall(Snapshot snapshot)
    {
        var index = snapshot.Metadata.Index;
        Invariant.Check(index > Applied && Change is null, $"snapshot {index} after applied {Applied}");
    }

    /// <summary>Call it after that.</summary>
    public void FinishInstall(Snapshot snapshot)
    {
        Reach(snapshot.Metadata);
        Invariant.Check(IsWhole, $"the database is at {_parts.Backend.ConsistentIndex} after snapshot {Applied}");
        Invariant.Check(_parts.Cluster.Includes(Applied) && !_parts.Cluster.Includes(Applied.Next));
    }

    /// <summary>Describes the present state, which must be <see cref="IsWhole"/>.</summary>
    public SnapshotSource Describe()
    {
        Invariant.Check(IsWhole, $"a snapshot of entry {Applied} is made from a mixed state");
        _snapshotData ??= V2Tree.Write(_parts.Cluster.View);
        return new SnapshotSource(Applied, AppliedTerm, _parts.Cluster.Configuration, _snapshotData);
    }

    private void CheckIsNext(in Entry entry) => Invariant.Check(
        entry.Index == Applied.Next && entry.Term >= AppliedTerm && Change is null,
        $"entry {entry.Index} of term {entry.Term} after applied {Applied} of term {AppliedTerm}");

    private void Reach(SnapshotMetadata metadata) =>
        (Applied, AppliedTerm, _isOvertaken, _snapshotData) = (metadata.Index, metadata.Term, false, null);

    // The release that the log names may have been upgraded while no netcd member ran. If a joining member has found
    // newer ones, it takes their rule, which gives the larger quorum.
    private OldestEtcd LearnerRules() => _parts.Checks.FoundAtJoin is { UpdatesRole: false } found
        && !(_parts.Cluster.TryFind(_self, out var self) && self.Name.Length > 0)
            ? found
            : _parts.Checks.Followed;

    private void ApplyChange(ConfChangeRequest request)
    {
        var (cluster, change) = (_parts.Cluster, request.Change);
        var before = cluster.TryFind(change.Id, out var found) ? found : null;
        var refusal = cluster.Decide(change, _learnersMax, LearnerRules());
        Invariant.Check(refusal == request.Refusal, $"raft was told another decision on change {request.Index}");
        if (refusal == Refusal.None)
        {
            _log?.MemberChanged(change, before);
            _parts.Backend.SetConfState(cluster.Configuration);
        }

        _log?.CheckVoters(cluster.View);
    }
}

/// <summary>The content of a raft snapshot at an applied entry; the key-value data is in the backend.</summary>
public sealed record SnapshotSource(LogIndex Index, Term Term, ConfState ConfState, ReadOnlyMemory<byte> Data)
{
    public Snapshot ToSnapshot() => new(new SnapshotMetadata(Index, Term, ConfState), Data);
}
