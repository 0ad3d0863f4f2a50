using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Scheduling;
using Netcd.Server.CatchUp;
using Netcd.Server.Peers;
using Netcd.Server.Proposals;
using Netcd.Server.Shared;
using Netcd.Server.Snapshots;
using Netcd.Server.Waiting;

namespace Netcd.Server.Loops;

/// <summary>
/// Owns the Raft state machine. A round takes all posted inputs, passes on Raft's output, and writes the log. Each
/// write is a step of its own, and no input is taken until the round is over.
/// </summary>
internal sealed class RaftLoop : ILoop
{
    private readonly LoopInbox<RaftInput> _inbox;
    private readonly RaftNode _node;
    private readonly MemoryLogStorage _storage;
    private readonly MemberStatus _status;
    private readonly LinearizableReads _reads;
    private readonly PeerIntake _intake;
    private readonly PeerOutbox? _outbox;
    private readonly LogWriter _logWriter;
    private readonly IApplier _applier;
    private readonly IRaftObserver _observer;
    private readonly Action _flushAnswers;

    // Appends to be written, oldest first. Their entries are added to the storage once they are durable.
    private readonly Queue<StorageAppend> _appends = new();

    private readonly LogRetention _retention;
    private readonly ForwardedProposals _forwarded;
    private readonly Proposer _proposals;
    private readonly ChangeProposer _changes;
    private readonly PeerProposer _peerProposals;
    private List<RaftInput> _inputs = [];
    private LogIndex _snapshotIndex;
    private ulong _ticks;
    private ulong _flushedAt;
    private bool _hasNewLeader;
    private bool _hasTicked;
    private Phase _phase;

    // Set for as long as the log lacks entries that it has lost.
    private Action? _logCompleted;

    // What the loop waits for while it sleeps.
    private (int Reads, int Patience) _turn;

    // Output that commits a change of members, and waits for the write.
    private Ready? _held;

    internal RaftLoop(
        RaftNode node,
        MemoryLogStorage storage,
        LogRetention retention,
        RaftLoopOptions options,
        LinearizableReads reads,
        LogWriter logWriter,
        RaftLinks links)
    {
        (_inbox, _status, var pending, _intake, _outbox, _applier, _observer, var rules, _flushAnswers) = links;
        _node = node;
        _logCompleted = node.LacksLostEntries ? links.LogCompleted : null;
        _storage = storage;
        _retention = retention;
        _reads = reads;
        _logWriter = logWriter;
        _forwarded = new ForwardedProposals(pending, lostAfterTicks: options.RequestTimeoutTicks / 3);
        _proposals = new Proposer(node, pending, _forwarded, options.ProposalsFailed);
        _changes = new ChangeProposer(node, pending, _forwarded, rules);
        _peerProposals = new PeerProposer(node, _intake, rules, options.Time, options.PeerProposalWaitMax);
        Invariant.Check(storage.LastIndex == node.LastIndex, $"raft starts with entries that are not durable");
        logWriter.Begin(node.CommitIndex, node.LastIndex);
        Stall = new StallGuard(_inbox, reads, pending);
        _snapshotIndex = storage.FirstIndex.Previous;
        _status.Term = node.Term;
        _status.Committed = node.CommitIndex;
        ShowLastEntry();
    }

    private enum Phase
    {
        Starting,
        Waiting,
        Writing,
        Flushing,
    }

    internal string State => Stall.IsWriting ? $"writing the log or applying; {_inbox.State}" : _inbox.State;

    internal StallGuard Stall { get; }

    /// <summary>For checks between two steps. Not thread safe.</summary>
    internal RaftNode Node => _node;

    /// <summary>For checks between two steps: whether the next step writes the log.</summary>
    internal bool IsWriting => _phase == Phase.Writing;

    public NextStep Step()
    {
        switch (_phase)
        {
            case Phase.Starting:
                // There may be nothing to apply that would cause this later.
                CampaignIfAlone();
                break;
            case Phase.Waiting:
                if (!_inbox.TryTakeAll(ref _inputs, _turn.Reads, _turn.Patience, out var hasWaited, out var rest))
                {
                    return rest;
                }

                HandleInputs(hasWaited);
                break;
            case Phase.Writing:
                Write();
                break;
            case Phase.Flushing:
                _logWriter.Flush();
                Stall.EndWrite();
                break;
        }

        var next = Advance();
        CheckIndexes();
        return next;
    }

    private void HandleInputs(bool hasWaited)
    {
        Invariant.Check(_appends.Count == 0 && _held is null, $"inputs are taken before the round is written");
        if (hasWaited)
        {
            _reads.EndGathering();
        }

        _hasTicked = false;
        foreach (ref readonly var input in CollectionsMarshal.AsSpan(_inputs))
        {
            Handle(input);
        }

        _inputs.Clear();
        Propose();
    }

    // Passes on Raft's output up to the next write, or to the end of the round.
    private NextStep Advance()
    {
        while (_held is null && (_node.HasReady || (_hasNewLeader && _appends.Count == 0)))
        {
            if (_node.HasReady)
            {
                Process(_node.TakeReady());
            }
            else
            {
                // Proposals that waited for a leader must not have to wait for the next input as well.
                Propose();
            }
        }

        // Answered reads must not wait for the disk.
        if (_reads.TakeAnswered() | _forwarded.TakeAnswered() | _proposals.TakeAnswered())
        {
            _flushAnswers();
        }

        if (_appends.Count > 0)
        {
            _phase = Phase.Writing;
            Stall.BeginWrite();
            return _logWriter.HasSyncAhead || _logWriter.CommitsChange ? NextStep.Disk : NextStep.Again;
        }

        if (_ticks - _flushedAt >= MemberLimits.UpkeepRoundTicks)
        {
            (_phase, _flushedAt) = (Phase.Flushing, _ticks);
            Stall.BeginWrite();
            return NextStep.Disk;
        }

        (_phase, _turn) = (Phase.Waiting, _proposals.HasMore ? (0, 0) : _reads.NextTurn());
        return NextStep.Again;
    }

    private void Write()
    {
        var written = _logWriter.Persist();
        if (_logCompleted is { } completed && !_node.LacksLostEntries)
        {
            _logCompleted = null;
            completed();
        }

        Stall.EndWrite();
        if (_held is { } ready)
        {
            _held = null;
            PassOn(ready);
        }

        CompleteAppends(written);
        ShowLastEntry();
    }

    private void ShowLastEntry()
    {
        Invariant.Check(_storage.TryGetTerm(_storage.LastIndex, out var term), $"the last entry has no term");
        _status.LastEntry = (_storage.LastIndex, term);
    }

    private void CheckIndexes()
    {
        var (applied, committed, last) = (_node.AppliedIndex, _node.CommitIndex, _node.LastIndex);
        Invariant.Check(
            applied <= committed && _snapshotIndex <= committed && committed <= last,
            $"applied {applied}, snapshot {_snapshotIndex}, committed {committed}, last {last}");
        Invariant.Check(_status.Committed <= committed, $"committed {committed}, but {_status.Committed} was shown");
        Invariant.Check(
            _phase == Phase.Writing || _storage.LastIndex == last,
            $"the log ends at {last}, but is durable up to {_storage.LastIndex}, and no write follows");
    }

    private void Handle(in RaftInput input)
    {
        switch (input.Kind)
        {
            case RaftInputKind.Proposal or RaftInputKind.LeaderProposal:
                _proposals.Add(input);
                break;
            case RaftInputKind.ConfChangeProposal:
                _changes.Add(input);
                break;
            case RaftInputKind.Read:
                _reads.Add(input.Reader);
                break;
            case RaftInputKind.Tick:
                Tick();
                break;
            case RaftInputKind.Campaign:
                CampaignIfLeaderless();
                break;
            case RaftInputKind.AdvanceTicks:
                for (var i = 0UL; i < input.TickCount; i++)
                {
                    _node.Tick();
                }

                break;
            case RaftInputKind.Applied:
                CompleteApply(input.AppliedBatch, input.SnapshotSource);
                break;
            case RaftInputKind.ApplyConfChange:
                Apply(input.ValidatedChange);
                break;
            case RaftInputKind.Message:
                _intake.Return(input);
                _node.Step(input.Message);
                break;
            case RaftInputKind.PeerProposal:
                _peerProposals.Add(input);
                break;
            case RaftInputKind.Unreachable:
                _node.ReportUnreachable(input.Member);
                break;
            case RaftInputKind.Disconnected:
                _node.ReportDisconnected(input.Member);
                _forwarded.Gone(input.Member);
                break;
            case RaftInputKind.TermStarted:
                _forwarded.TermStarted(input.Term);
                break;
            case RaftInputKind.SnapshotSent:
                _retention.SnapshotSent(input.Member, input.Delivery, _ticks);
                _node.ReportSnapshot(input.Member, input.Delivery);
                break;
            case RaftInputKind.EntriesFetched:
                AddFetched(input.FetchedEntries);
                break;
            case RaftInputKind.TransferLeader:
                _node.TransferLeader(input.Member);
                break;
            case RaftInputKind.Status:
                input.StatusResult.TrySetResult(_node.Status());
                break;
        }
    }

    // Ticks that passed during a sync of the disk all arrive at once. For raft they count as one: the heartbeats from
    // that time are still to be handled, and a member that counted all ticks first would campaign against a healthy
    // leader.
    private void Tick()
    {
        _ticks++;
        if (!_hasTicked)
        {
            _hasTicked = true;
            _node.Tick();
        }

        _retention.Tick(_node, _snapshotIndex, _ticks);
        _reads.Tick();
        _forwarded.Prune();
        _proposals.Prune();
        _observer.Ticked(_ticks);
    }

    private void Propose()
    {
        _hasNewLeader = false;
        _peerProposals.Propose();
        _changes.Propose(_ticks);
        _proposals.Propose(_ticks);
        _status.HasWaitingProposals = _proposals.IsWaiting || _changes.IsWaiting || _peerProposals.IsWaiting;
        _reads.Ask(_node);
    }

    private void CompleteAppends(ulong id)
    {
        while (_appends.TryPeek(out var append) && append.Id <= id)
        {
            _appends.Dequeue();
            if (append.Snapshot is { } snapshot)
            {
                Invariant.Check(snapshot.Metadata.Index > _node.AppliedIndex, $"a snapshot undoes applied entries");
                Failpoint.Hit("raftBeforeApplySnap");
                Invariant.Check(_storage.ApplySnapshot(snapshot), $"snapshot {snapshot.Metadata.Index} is not newer");
                Failpoint.Hit("raftAfterApplySnap");
                _snapshotIndex = snapshot.Metadata.Index;
                _applier.InstallSnapshot(snapshot);
                Failpoint.Hit("raftAfterWALRelease");
            }

            _storage.Append(append.Entries);
        }

        Invariant.Check(_appends.Count == 0, $"{_appends.Count} appends are left after write {id}");
        _node.AppendCompleted(id);
    }

    private void CompleteApply(ulong id, SnapshotSource? source)
    {
        _node.ApplyCompleted(id);
        Invariant.Check(source is null || source.Index <= _node.AppliedIndex, $"a snapshot is ahead of its batch");
        if (source is not null && _storage.CreateSnapshot(source.Index, source.ConfState, source.Data))
        {
            _snapshotIndex = source.Index;
        }

        if (_status.Withheld is var withheld && withheld >= _storage.FirstIndex && withheld <= _node.AppliedIndex)
        {
            RequireSnapshot(withheld);
            _storage.Compact(withheld);
        }

        _retention.Compact(_node, _snapshotIndex);
        CampaignIfAlone();
    }

    private void AddFetched(FetchedEntries fetched)
    {
        if (fetched.Entries.IsEmpty)
        {
            RequireSnapshot(_storage.UnloadedIndex);
        }

        _storage.AddFetched(fetched.Range, fetched.Entries);
        _node.EntriesFetched();
    }

    // A follower may now need a snapshot, and a young log has none. Raft only has to know of one: the applier sends the
    // state that it has.
    private void RequireSnapshot(LogIndex index) => _storage.CreateSnapshot(index, _node.ConfState, data: default);

    // The only voter need not wait for an election timeout. Raft itself rejects this while a conf change is unapplied.
    private void CampaignIfAlone()
    {
        if (_node.Leader.IsNone && _node.Role == RaftRole.Follower && _node.AppliedIndex == _node.CommitIndex
            && IsOnlyVoter())
        {
            _node.Campaign();
        }
    }

    private void CampaignIfLeaderless()
    {
        if (_node.Leader.IsNone && _node.Role != RaftRole.Candidate && _node.AppliedIndex == _node.CommitIndex)
        {
            _node.Campaign();
        }
    }

    private bool IsOnlyVoter()
    {
        var configuration = _node.ConfState;
        return configuration.Voters.Count == 1 && configuration.Voters[0] == _node.Id
            && configuration.VotersOutgoing.Count == 0;
    }

    private void Apply(ConfChangeRequest request)
    {
        Invariant.Check(request.Index <= _node.CommitIndex, $"change {request.Index} is not committed");
        Invariant.Check(request.Index > _node.AppliedIndex || _node.IsOvertaken(request.Index));
        var change = request.Refusal == Refusal.None
            ? request.Change.Change
            : request.Change.Change with { MemberId = MemberId.None };
        var configuration = _node.ApplyConfChange(change);
        UpdateSoleLeader();
        _applier.ConfChangeInForce(configuration, _node.IsOvertaken(request.Index));
    }

    private void UpdateSoleLeader() => _status.SetSoleLeader(
        _node.Role == RaftRole.Leader && IsOnlyVoter() ? _node.Term : Term.Zero,
        _node.LastIndex,
        hasLearners: _node.ConfState.Learners.Count > 0);

    private void Process(Ready ready)
    {
        Invariant.Check(_node.Term >= _status.Term, $"term {_node.Term} follows term {_status.Term}");
        _status.Term = _node.Term;
        _status.Committed = _node.CommitIndex;
        if (ready.SoftState is { } state)
        {
            LeaderChanged(state);
        }

        foreach (var read in ready.ReadStates)
        {
            _reads.Answer(BinaryPrimitives.ReadUInt64BigEndian(read.Context.Span), read.Index);
        }

        if (ready.Append is { } append)
        {
            if (_node.Role == RaftRole.Leader)
            {
                _status.Revocations.Note(append.Entries.Span);
            }

            _appends.Enqueue(append);
            _logWriter.Add(append);
        }

        if (_logWriter.CommitsChange)
        {
            _held = ready;
        }
        else
        {
            PassOn(ready);
        }
    }

    private void PassOn(Ready ready)
    {
        Invariant.Check(!_logWriter.CommitsChange, $"a change of members is passed on before its commit is synced");
        Invariant.Check(ready.Apply is null || ready.Apply.Entries.Span[^1].Index <= _storage.LastIndex);
        Failpoint.Hit("raftBeforeLeaderSend", when: _node.Role == RaftRole.Leader);
        if (ready.Messages.Count > 0)
        {
            _retention.Sending(ready.Messages);
            _outbox?.Send(ready.Messages);
        }

        if (ready.Apply is { } apply && !TryApplyHere(apply))
        {
            _applier.Apply(apply);
        }
    }

    // If there are entries to write, the applier's thread works while this one waits for the disk. Applying may read
    // the database file, so it can hang like a write.
    private bool TryApplyHere(StorageApply batch)
    {
        if (_logWriter.HasSyncAhead)
        {
            return false;
        }

        Stall.BeginWrite();
        var isApplied = _applier.TryApplyHere(batch);
        Stall.EndWrite();
        return isApplied;
    }

    private void LeaderChanged(in SoftState state)
    {
        var before = _status.Leader;
        UpdateSoleLeader();
        _status.Leader = state.Leader;
        _observer.LeaderChanged(before, state.Leader, isLeader: state.Role == RaftRole.Leader, _node.Term);
        if (state.Leader != before && !state.Leader.IsNone)
        {
            _reads.LeaderChanged(before);
            _hasNewLeader = true;
        }
    }
}
