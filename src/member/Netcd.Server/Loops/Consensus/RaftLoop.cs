using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Raft;
using Netcd.Raft.Elections;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Scheduling;
using Netcd.Server.Loops.Applying;
using Netcd.Server.Loops.Leading;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Persisting;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Waiting;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Membership;

namespace Netcd.Server.Loops.Consensus;

/// <summary>
/// Owns the Raft state machine. A round takes all posted inputs, and passes on Raft's output. The log loop writes what
/// must become durable, while this loop goes on. In the cases of <see cref="MayGoOn"/> and
/// <see cref="PendingWrites.PostFresh"/>, this loop writes instead, and takes no input until that is done (ADR 5).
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
    private readonly PendingWrites _writes;
    private readonly IApplier _applier;
    private readonly IRaftObserver _observer;
    private readonly Action _flushAnswers;
    private readonly Action<LostEntries, LogIndex>? _logLost;

    // Appends that have just become durable, on their way into the storage.
    private readonly List<StorageAppend> _durable = [];
    private readonly LogRetention _retention;
    private readonly ForwardedProposals _forwarded;
    private readonly Proposer _proposals;
    private readonly ChangeProposer _changes;
    private readonly PeerProposer _peerProposals;
    private readonly ProposalPace _pace;
    private readonly HandOver? _handOver;
    private readonly LeaderProgram? _leaderProgram;
    private readonly TimeSpan _electionTimeout;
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
        PendingWrites writes,
        RaftLinks links)
    {
        (_inbox, _status, var pending, _intake, _outbox, _applier, _observer, var rules, _flushAnswers) = links;
        _node = node;
        _logCompleted = node.LacksLostEntries ? links.LogCompleted : null;
        _logLost = links.LogLost;
        _storage = storage;
        _retention = retention;
        _reads = reads;
        _writes = writes;
        _forwarded = new ForwardedProposals(pending, lostAfterTicks: options.RequestTimeoutTicks / 3);
        _proposals = new Proposer(node, pending, _forwarded, options.ProposalsFailed);
        _changes = new ChangeProposer(node, pending, _forwarded, rules);
        _peerProposals = new PeerProposer(node, _intake, rules, options.Time, options.ElectionTimeout);
        _electionTimeout = options.ElectionTimeout;
        _pace = new ProposalPace(writes, options.Time);
        _handOver = links.HandOver;
        _leaderProgram = links.LeaderProgram;
        Invariant.Check(storage.LastIndex == node.LastIndex, $"raft starts with entries that are not durable");
        writes.Begin(node.CommitIndex, node.LastIndex);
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
        StandingStill,
        Writing,
        Flushing,
    }

    internal string State => Stall.IsWriting ? $"waiting for the disk; {_inbox.State}" : _inbox.State;

    internal StallGuard Stall { get; }

    /// <summary>For checks between two steps. Not thread safe.</summary>
    internal RaftNode Node => _node;

    /// <summary>For checks between two steps.</summary>
    internal PendingWrites Writes => _writes;

    // Whether Raft may go on during a write. The only voter has nothing to do meanwhile, and saves two hand-overs. A
    // candidate could win with the votes of others, lose its own in a crash, and lead the same term again. A log that
    // has lost entries counts as complete only when it is durable.
    private bool MayGoOn => _outbox is not null && _status.SoleLeaderTerm == Term.Zero
        && _node.Role is RaftRole.Leader or RaftRole.Follower && _logCompleted is null;

    // A leader that runs etcd takes every answer to a heartbeat as proof that the follower can write.
    private bool MisleadsEtcd => _writes.IsOverdue && _node.Role != RaftRole.Leader && _leaderProgram?.IsEtcd() == true;

    private bool HasWaitingProposals => _proposals.IsWaiting || _changes.IsWaiting || _peerProposals.IsWaiting;

    public NextStep Step()
    {
        switch (_phase)
        {
            case Phase.Starting:
                // There may be nothing to apply that would cause this later.
                CampaignIfAlone();
                break;
            case Phase.Waiting:
                if (!_inbox.TryTakeAll(
                    ref _inputs, _turn.Reads, _turn.Patience, out var hasWaited, out var rest, _pace.IsHolding))
                {
                    return rest;
                }

                HandleInputs(hasWaited);
                break;
            case Phase.StandingStill:
                if (!_writes.HasCompleted)
                {
                    return _writes.Loop.HasFailed ? NextStep.Ended : NextStep.Idle;
                }

                Stall.EndWrite();
                _proposals.Prune();
                CollectWrites();
                break;
            case Phase.Writing:
                Write();
                break;
            case Phase.Flushing:
                _writes.FlushHere();
                Stall.EndWrite();
                break;
        }

        var next = Advance();
        CheckIndexes();
        return next;
    }

    private void HandleInputs(bool hasWaited)
    {
        Invariant.Check(!_writes.HasFresh && _held is null, $"inputs are taken before the round is written");
        Invariant.Check(!_writes.IsFull, $"inputs are taken while {_writes.Bytes} bytes wait for the disk");
        if (hasWaited)
        {
            _reads.EndGathering();
        }

        CollectWrites();
        _hasTicked &= _writes.IsBusy && _node.Role != RaftRole.Leader;
        foreach (ref readonly var input in CollectionsMarshal.AsSpan(_inputs))
        {
            Handle(input);
        }

        _inputs.Clear();
        Propose();
    }

    // Passes on Raft's output up to the next write of this loop, or to the end of the round.
    private NextStep Advance()
    {
        while (_held is null && (_node.HasReady || (_hasNewLeader && !_writes.HasFresh)))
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

        if (_writes.IsBusy && (_writes.HasFresh || _writes.IsFull || MisleadsEtcd))
        {
            _writes.Loop.Note(LogLoop.Interest.StandsStill);
            return BeginWrite(Phase.StandingStill, NextStep.Again);
        }

        if (_writes.HasFresh)
        {
            return BeginWrite(Phase.Writing, _writes.HasSyncAhead ? NextStep.Disk : NextStep.Again);
        }

        if (_ticks - _flushedAt >= MemberLimits.UpkeepRoundTicks && _writes.NeedsFlush)
        {
            _flushedAt = _ticks;
            if (!MayGoOn || !_writes.TryPostFlush())
            {
                return BeginWrite(Phase.Flushing, NextStep.Disk);
            }
        }

        PrepareToSleep();
        return NextStep.Again;
    }

    private NextStep BeginWrite(Phase phase, NextStep next)
    {
        _phase = phase;
        Stall.BeginWrite();
        return next;
    }

    private void PrepareToSleep()
    {
        _phase = Phase.Waiting;
        _turn = _pace.IsHolding ? _pace.Limit(_reads.NextTurn())
            : _proposals.HasMore || _peerProposals.HasMore ? (0, 0)
            : _reads.NextTurn();
        if (_writes.IsBusy)
        {
            // Usually a write ends before another member has the entries, and that member's message wakes this loop.
            var isAwaited = _pace.IsHolding || !MayGoOn || _writes.IsOverdue
                || LogIndex.Max(_node.FurthestMatch(), _node.CommitIndex) > _node.DurableIndex;
            _writes.Loop.Note(isAwaited ? LogLoop.Interest.Now : LogLoop.Interest.Later);
        }
    }

    private void Write()
    {
        _writes.WriteHere(_durable);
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

        CompleteAppends();
    }

    private void CollectWrites()
    {
        if (_writes.HasCompleted)
        {
            _writes.Collect(_durable);
            _hasTicked = false;
            CompleteAppends();
        }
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
            _writes.HasFresh || _writes.IsBusy || (_storage.LastIndex == last && _node.DurableIndex == last),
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
            case RaftInputKind.Written:
                // It has woken the loop, which collects the writes before all inputs.
                break;
            case RaftInputKind.ApplyConfChange:
                Apply(input.ValidatedChange);
                break;
            case RaftInputKind.Message:
                _intake.Return(input);
                Receive(input.Message);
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
            case RaftInputKind.LookAtLead:
                _handOver?.Look(_writes);
                break;
            case RaftInputKind.Status:
                input.StatusResult.TrySetResult(_node.Status());
                break;
        }
    }

    private void Receive(Message message)
    {
        // A follower that runs etcd would pass its health check, although nothing can be written.
        if (message.Type == MessageType.ReadIndex && _writes.IsCommitOverdue(_node.CommitIndex))
        {
            return;
        }

        if (_node.Step(message) == StepResult.LogLost && _node.LostEntries is { } lost)
        {
            _logLost?.Invoke(lost, _node.LastIndex);
        }
        else if (message.Type == MessageType.AppResp)
        {
            _handOver?.Race.Written(message.From, _node.MatchOf(message.From));
        }
    }

    // Ticks that passed while this loop stood still all arrive at once. For raft they count as one: the heartbeats from
    // that time are still to be handled, and a member that counted all ticks first would campaign against a healthy
    // leader. A follower's ticks during one write also count as one, so that it does not campaign with a hung disk.
    private void Tick()
    {
        _ticks++;
        if (!_hasTicked)
        {
            _hasTicked = true;
            _node.Tick();
            _handOver?.Look(_writes);
        }

        _writes.Tick(_electionTimeout, isAllCommitted: _node.CommitIndex == _node.LastIndex);
        Withhold(_status.Erased);
        _retention.Tick(_node, _snapshotIndex, _ticks);
        _reads.Tick();
        _forwarded.Prune();
        _proposals.Prune();
        _observer.Ticked(_ticks);
    }

    private void Propose()
    {
        _hasNewLeader = false;
        if (_pace.Admits(HasWaitingProposals, isLeader: _node.Role == RaftRole.Leader))
        {
            _peerProposals.Propose();
            _changes.Propose(_ticks);
            _proposals.Propose(_ticks);
        }

        _status.HasWaitingProposals = HasWaitingProposals;
        _reads.SetStalled(_writes.IsOverdue || _writes.IsCommitOverdue(_node.CommitIndex));
        _reads.Ask(_node);
    }

    private void CompleteAppends()
    {
        if (_durable.Count == 0)
        {
            return;
        }

        foreach (var append in _durable)
        {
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

        _node.AppendCompleted(_durable[^1].Id);
        _durable.Clear();
        ShowLastEntry();
        _handOver?.Race.Written(_node.Id, _node.DurableIndex);
    }

    private void CompleteApply(ulong id, SnapshotSource? source)
    {
        _node.ApplyCompleted(id);
        Invariant.Check(source is null || source.Index <= _node.AppliedIndex, $"a snapshot is ahead of its batch");
        if (source is not null && _storage.CreateSnapshot(source.Index, source.ConfState, source.Data))
        {
            _snapshotIndex = source.Index;
        }

        Withhold(_status.Withheld);
        _retention.Compact(_node, _snapshotIndex);
        CampaignIfAlone();
    }

    private void Withhold(LogIndex last)
    {
        if (last >= _storage.FirstIndex && last <= _node.AppliedIndex)
        {
            RequireSnapshot(last);
            _storage.Compact(last);
        }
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
                _status.Revocations.Note(append.Entries.Span, _node.AppliedIndex);
            }

            if (_status.SoleLeaderTerm == Term.Zero)
            {
                _handOver?.Race.Appended(append);
            }

            _writes.Add(append);
            if (MayGoOn)
            {
                _writes.PostFresh();
            }
        }

        if (_writes.CommitsChange)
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
        Invariant.Check(!_writes.CommitsChange, $"a change of members is passed on before its commit is synced");
        Invariant.Check(
            ready.Apply is not { Entries.Span: [.., var last] }
            || (_storage.TryGetTerm(last.Index, out var term) && term == last.Term),
            $"entries are applied before they are durable");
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

    // If this loop has entries to write, the applier's thread works while this one waits for the disk. Applying may
    // read the database file, so it can hang like a write.
    private bool TryApplyHere(StorageApply batch)
    {
        if (_writes.HasSyncAhead)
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
        if (state.Role == RaftRole.Leader)
        {
            _status.Revocations.Clear();
            _writes.RestartCommitWait();
        }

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
