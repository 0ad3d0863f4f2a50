using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;

namespace Netcd.Raft;

/// <summary>
/// One member of a Raft group as a pure state machine: method calls are its input, and <see cref="TakeReady"/> returns
/// its output. It reads no clock, does no I/O, starts nothing, and takes random numbers only from the given
/// <see cref="Prng"/>, so equal inputs give equal outputs. Not thread safe: one loop owns it.
/// </summary>
/// <remarks>
/// The loop of a server:
/// <code>
/// node.Tick(); node.Step(message); node.Propose(batch); …      inputs, as many as there are
/// node.AppendCompleted(id); node.ApplyCompleted(id);
/// if (node.HasReady)
/// {
///     var ready = node.TakeReady();
///     send ready.Messages; hand ready.Append to the log writer and ready.Apply to the applier
/// }
/// </code>
/// Before calling <see cref="AppendCompleted"/>, the loop adds what was written to its <see cref="ILogStorage"/>.
/// </remarks>
public sealed class RaftNode
{
    private readonly RaftCore _core;
    private readonly RaftLogLines _logger;
    private readonly Queue<StorageAppend> _appends = new();
    private readonly Queue<StorageApply> _applies = new();
    private SoftState _softState;
    private HardState _hardState;
    private ulong _lastAppendId;
    private ulong _lastApplyId;
    private ulong _completedAppendId;
    private ulong _completedApplyId;

    // Where the last entries from a leader began, and the append that answers them.
    private ((Term, LogIndex) Position, ulong AnswerId) _received;

    /// <summary>Starts or restarts a member from the content of its storage.</summary>
    /// <param name="options">Settings; contradictory ones cause an <see cref="ArgumentException"/>.</param>
    /// <param name="storage">The durable log, read on this node's loop only.</param>
    /// <param name="random">Spreads election timeouts; each member needs a different seed.</param>
    /// <param name="logger">Receives log lines; may be null.</param>
    public RaftNode(RaftOptions options, ILogStorage storage, Prng random, IMemberLog? logger = null)
    {
        if (options.Problem() is { } problem)
        {
            throw new ArgumentException(problem, nameof(options));
        }

        _logger = new RaftLogLines(logger);
        _core = new RaftCore(options, storage, random, _logger);
        _softState = _core.SoftState;
        _hardState = _core.HardState;
    }

    public MemberId Id => _core.Id;

    public Term Term => _core.Term;

    public RaftRole Role => _core.Role;

    /// <summary>The leader that this member knows, or none.</summary>
    public MemberId Leader => _core.Leader;

    /// <summary>The last entry known to be durable on a quorum.</summary>
    public LogIndex CommitIndex => _core.Log.Committed;

    /// <summary>The last entry reported with <see cref="ApplyCompleted"/>.</summary>
    public LogIndex AppliedIndex => _core.Log.Applied;

    /// <summary>The last entry of the log, even if it is not durable yet.</summary>
    public LogIndex LastIndex => _core.Log.LastIndex;

    /// <summary>The last entry that is reported as durable here, and has not been replaced since.</summary>
    public LogIndex DurableIndex => _core.Log.Unstable.Offset.Previous;

    /// <summary>The configuration in force.</summary>
    public ConfState ConfState => _core.Tracker.Config.ToConfState();

    /// <summary>
    /// Whether this leader's log has an unapplied conf change, or may have one from an earlier leader. Another change
    /// would then be replaced with an empty entry.
    /// </summary>
    public bool HasUnappliedChange => _core.HasUnappliedChange;

    /// <summary>
    /// True from a start with <see cref="RaftOptions.LostEntries"/> until the log is complete again. That is durable
    /// once the appends that are due have been written.
    /// </summary>
    public bool LacksLostEntries => _core.LostEntries is not null;

    /// <summary>The entries that the log has lost; null if it is complete.</summary>
    public Elections.LostEntries? LostEntries => _core.LostEntries;

    /// <summary>Whether the leader has not sent those entries for an election timeout. The next one will.</summary>
    public bool NeedsNewLeader => _core.NeedsNewLeader;

    internal RaftCore Core => _core;

    /// <summary>
    /// Whether <see cref="TakeReady"/> would return any work. Cheap, because it is called after every batch of inputs.
    /// </summary>
    public bool HasReady =>
        _core.Messages.Count > 0 || _core.MessagesAfterAppend.Count > 0 || _core.ReadStates.Count > 0
        || _core.Log.Unstable.HasNextEntries || _core.Log.Unstable.NextSnapshot() is not null
        || _core.Log.HasNextCommittedEntries
        || HasNewHardState || _core.SoftState != _softState;

    private bool HasNewHardState => _core.HardState != _hardState && !_core.HardState.IsEmpty;

    /// <summary>Advances logical time by one tick, the unit of heartbeats, elections and leases.</summary>
    public void Tick() => _core.Tick();

    /// <summary>Handles a message from another member. An invalid one is rejected and changes nothing.</summary>
    public StepResult Step(Message message)
    {
        var check = MessageCheck.Check(message, Id);
        if (check != StepResult.Accepted)
        {
            return check;
        }

        if (message is { Type: MessageType.App, Entries.IsEmpty: false } && message.Term >= Term)
        {
            NoteEntries((message.Term, message.Index));
        }

        return MessageTypes.IsResponse(message.Type) && !_core.Tracker.Progress.Contains(message.From)
            ? StepResult.UnknownPeer
            : _core.Step(message);
    }

    /// <summary>Campaigns now, regardless of the election timeout.</summary>
    public void Campaign() => _core.Campaign();

    /// <summary>Proposes one entry. Its data belongs to the log from now on and must not change.</summary>
    public StepResult Propose(ReadOnlyMemory<byte> data) => _core.Propose([data]);

    /// <summary>
    /// Proposes a batch of entries in order; all are accepted, or none. Their data belongs to the log from now on and
    /// must not change; the span may be reused. A follower forwards the batch to the leader.
    /// </summary>
    public StepResult Propose(ReadOnlySpan<ReadOnlyMemory<byte>> batch) => _core.Propose(batch);

    /// <summary>
    /// Proposes a change of one member. While another change is unapplied (<see cref="HasUnappliedChange"/>), an empty
    /// entry replaces this one, and a caller that waits for the change gets no result.
    /// </summary>
    /// <param name="change">The change.</param>
    /// <param name="context">The context of the message in which a follower forwards it. Raft ignores it.</param>
    public StepResult ProposeConfChange(ConfChange change, ReadOnlyMemory<byte> context = default) =>
        ProposeConfChange(EntryType.ConfChange, ConfChangeCodec.Encode(change), context);

    /// <summary>Does the same for a change of any number of members.</summary>
    public StepResult ProposeConfChange(ConfChangeV2 change) =>
        ProposeConfChange(EntryType.ConfChangeV2, ConfChangeCodec.Encode(change), default);

    /// <summary>
    /// Puts a committed change into force. Call this for each change, in log order, when it is applied, and before
    /// <see cref="ApplyCompleted"/>. Pass a change that the application rejects with member none.
    /// </summary>
    /// <remarks>
    /// A snapshot from the leader puts its configuration into force when it arrives, possibly while entries that were
    /// handed out earlier are still being applied. Their changes are already part of that configuration, and applying
    /// them again would result in a different one. They must be passed to this method all the same, and do nothing.
    /// </remarks>
    /// <returns>The configuration now in force, to be stored with the next snapshot.</returns>
    public ConfState ApplyConfChange(ConfChangeV2 change)
    {
        var isOvertaken = _applies.TryPeek(out var apply) && apply.LastIndex <= _core.RestoredIndex;
        return isOvertaken ? ConfState : _core.ApplyConfChange(change);
    }

    /// <summary>
    /// Whether a snapshot that has arrived from a leader covers an entry. The configuration in force is then the
    /// snapshot's.
    /// </summary>
    public bool IsOvertaken(LogIndex index) => index <= _core.RestoredIndex;

    /// <inheritdoc cref="ApplyConfChange(ConfChangeV2)"/>
    public ConfState ApplyConfChange(ConfChange change) => ApplyConfChange(change.AsV2());

    /// <summary>
    /// Requests an index at which a read is linearizable. The answer is a <see cref="ReadState"/> with the same
    /// context. If a message is lost or the leader changes, there is no answer; then ask again with another context.
    /// </summary>
    public void ReadIndex(ReadOnlyMemory<byte> context)
    {
        Entry[] entries = [new Entry(Term.Zero, LogIndex.Zero, EntryType.Normal, context)];
        _core.Step(new Message { Type = MessageType.ReadIndex, Entries = entries });
    }

    /// <summary>Transfers leadership to a voter. A follower forwards the request.</summary>
    public void TransferLeader(MemberId target) =>
        _core.Step(new Message { Type = MessageType.TransferLeader, From = target });

    /// <summary>Reports that a message could not be sent to a member.</summary>
    public void ReportUnreachable(MemberId id) => _core.ReportUnreachable(id);

    /// <summary>
    /// Reports that a member's process is gone: it closed its connections, and a new one was refused. Do not report a
    /// member that is slow or silent. Everything received from it earlier must have been stepped first.
    /// </summary>
    /// <remarks>
    /// If that member leads, this one forgets it and campaigns within a few ticks instead of an election timeout. It
    /// starts with pre-votes, even if <see cref="RaftOptions.PreVote"/> is off. Voters that hear from the leader reject
    /// them as always, so a report from one member, true or not, changes nothing while a quorum has a leader. Repeated
    /// reports are allowed.
    /// </remarks>
    public void ReportDisconnected(MemberId id) => _core.ReportDisconnected(id);

    /// <summary>Reports how sending a snapshot ended. Without this report, the follower gets nothing more.</summary>
    public void ReportSnapshot(MemberId id, SnapshotDelivery status) => _core.ReportSnapshot(id, status);

    /// <summary>
    /// Returns everything that is to be done now. It must be carried out as <see cref="Ready"/> describes; the next
    /// call returns only what was added since.
    /// </summary>
    public Ready TakeReady()
    {
        var log = _core.Log;
        var entries = log.Unstable.NextEntries();
        var committed = log.NextCommittedEntries();
        var snapshot = log.Unstable.NextSnapshot();
        var softState = _core.SoftState;
        var hardState = _core.HardState;
        var isHardStateNew = HasNewHardState;
        var (messages, afterAppend, reads) = _core.TakeQueues();

        StorageAppend? append = null;
        if (!entries.IsEmpty || isHardStateNew || snapshot is not null || afterAppend.Count > 0)
        {
            var mustSync = !entries.IsEmpty || snapshot is not null
                || hardState.Vote != _hardState.Vote || hardState.Term != _hardState.Term;
            append = new StorageAppend(++_lastAppendId)
            {
                HardState = isHardStateNew ? hardState : null,
                Snapshot = snapshot,
                Entries = entries,
                MustSync = mustSync,
                Responses = afterAppend,
                PeerMessages = PeerMessages(afterAppend),
                Term = hardState.Term,
                StableTo = log.Unstable.HasEntries ? log.LastEntryId : default,
            };
            _appends.Enqueue(append);
        }

        StorageApply? apply = null;
        if (!committed.IsEmpty)
        {
            apply = new StorageApply(++_lastApplyId, committed, EntrySizes.Encoded(committed.Span));
            _applies.Enqueue(apply);
            log.AcceptApplying(apply.LastIndex, apply.EncodedBytes);
        }

        log.Unstable.AcceptInProgress();
        var isSoftStateNew = softState != _softState;
        _softState = softState;
        _hardState = isHardStateNew ? hardState : _hardState;
        return new Ready
        {
            SoftState = isSoftStateNew ? softState : null,
            Messages = messages,
            ReadStates = reads,
            Append = append,
            Apply = apply,
        };
    }

    /// <summary>
    /// Reports that appends up to and including an id are durable and visible in storage. A log writer that combines
    /// several appends into one sync reports only the last id.
    /// </summary>
    /// <remarks>
    /// Unstable entries are released only if the term has not changed since the append was handed out. Otherwise this
    /// could happen: entries 5 of term 1 are being written. A leader of term 2 replaces them with others, which are
    /// also being written. The leader of term 3 has the first ones again, and they replace the second. The report of
    /// the first write now matches index and term of the unstable entries, although the second write has yet to
    /// overwrite them in storage. Every append includes the log's end, even if it has no entries, and a change of term
    /// always causes an append, so the entries are released in the end.
    /// </remarks>
    public void AppendCompleted(ulong id)
    {
        Invariant.Check(id > _completedAppendId && id <= _lastAppendId, $"append {id} of {_lastAppendId} completed");
        _completedAppendId = id;
        _core.DefersHeartbeats &= id < _received.AnswerId;
        while (_appends.TryPeek(out var append) && append.Id <= id)
        {
            _appends.Dequeue();
            Complete(append);
        }

        CheckOrder();
    }

    /// <summary>Reports that entries are applied, up to and including those of an id.</summary>
    public void ApplyCompleted(ulong id)
    {
        Invariant.Check(id > _completedApplyId && id <= _lastApplyId, $"apply {id} of {_lastApplyId} completed");
        _completedApplyId = id;
        while (_applies.TryPeek(out var apply) && apply.Id <= id)
        {
            _applies.Dequeue();
            _core.AppliedTo(apply.LastIndex, apply.EncodedBytes);
        }

        CheckOrder();
    }

    /// <summary>Reports that storage has read entries from disk that it could not return before.</summary>
    public void EntriesFetched() => _core.SendFetched();

    /// <summary>The last entry that another member is known to have; zero unless this member leads.</summary>
    public LogIndex MatchOf(MemberId id) =>
        Role == RaftRole.Leader && _core.Tracker.Progress.TryGet(id, out var progress) ? progress.Match : LogIndex.Zero;

    /// <summary>Whether this leader must read its disk before it can send a member what that lacks.</summary>
    public bool NeedsDiskFor(MemberId id) => _core.Tracker.Progress.TryGet(id, out var progress)
        && (progress.State == Tracker.ProgressState.Snapshot || (!progress.IsPaused && progress.Next <= AppliedIndex));

    /// <summary>The last entry that any other voter is known to have; zero unless this member leads.</summary>
    public LogIndex FurthestMatch()
    {
        var (members, furthest) = (_core.Tracker.Progress, LogIndex.Zero);
        for (var i = 0; Role == RaftRole.Leader && i < members.Count; i++)
        {
            if (members.IdAt(i) != Id && !members.At(i).IsLearner)
            {
                furthest = LogIndex.Max(furthest, members.At(i).Match);
            }
        }

        return furthest;
    }

    /// <summary>Returns the state of this member and, if it leads, the progress of the others. Allocates.</summary>
    public RaftStatus Status() => RaftStatus.Of(_core);

    /// <summary>
    /// Releases the entries that an append made durable. Separate, so that test scenarios can deliver it by itself.
    /// </summary>
    internal void ReleaseStable(StorageAppend append)
    {
        if (append.Term == _core.Term && append.StableTo != default)
        {
            _core.Log.Unstable.StableTo(append.StableTo);
        }
        else if (append.StableTo != default)
        {
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} [term: {Term}] ignored entry appends from a MsgStorageAppendResp message with lower term "
                + $"[term: {append.Term}]");
        }

        if (append.Snapshot is not null)
        {
            _core.SnapshotStored(append.Snapshot.Metadata.Index);
        }
    }

    // A leader that runs etcd repeats its probe, with all entries, for each answer to a heartbeat. After the first
    // repeat, those answers wait for the disk as well, as they always do in etcd.
    private void NoteEntries((Term, LogIndex) position)
    {
        _core.DefersHeartbeats = position == _received.Position && _completedAppendId < _received.AnswerId;
        _received = _core.DefersHeartbeats ? _received : (position, _lastAppendId + 1);
    }

    private StepResult ProposeConfChange(EntryType type, byte[] data, ReadOnlyMemory<byte> context)
    {
        Entry[] entries = [new Entry(Term.Zero, LogIndex.Zero, type, data)];
        return _core.Step(new Message { Type = MessageType.Prop, From = Id, Entries = entries, Context = context });
    }

    private void Complete(StorageAppend append)
    {
        // Handle the member's own acknowledgements first: they look at entries that are dropped from memory afterwards.
        for (var i = 0; i < append.Responses.Count; i++)
        {
            if (append.Responses[i].To == Id)
            {
                _core.Step(append.Responses[i]);
            }
        }

        // Several appends can name the same last entry, and the first has released it.
        if (append.Snapshot is not null || append.StableTo.Index >= _core.Log.Unstable.Offset)
        {
            ReleaseStable(append);
        }
    }

    private IReadOnlyList<Message> PeerMessages(IReadOnlyList<Message> messages)
    {
        var own = 0;
        for (var i = 0; i < messages.Count; i++)
        {
            own += messages[i].To == Id ? 1 : 0;
        }

        if (own == 0 || own == messages.Count)
        {
            return own == 0 ? messages : [];
        }

        var peer = new List<Message>(messages.Count - own);
        for (var i = 0; i < messages.Count; i++)
        {
            if (messages[i].To != Id)
            {
                peer.Add(messages[i]);
            }
        }

        return peer;
    }

    private void CheckOrder()
    {
        var log = _core.Log;
        Invariant.Check(log.Applied <= log.Applying, $"applied {log.Applied} passed applying {log.Applying}");
        Invariant.Check(log.Applying <= log.Committed, $"applying {log.Applying} passed committed {log.Committed}");
        Invariant.Check(log.Committed <= log.LastIndex, $"committed {log.Committed} passed last {log.LastIndex}");
    }
}
