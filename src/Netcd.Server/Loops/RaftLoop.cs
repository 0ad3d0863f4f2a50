using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Server.Peers;
using Netcd.Server.Snapshots;
using Netcd.Server.Waiting;

namespace Netcd.Server.Loops;

/// <summary>
/// Owns the Raft state machine: takes all posted inputs, steps them, and passes on the output. Runs on a thread of its
/// own.
/// </summary>
internal sealed class RaftLoop
{
    private readonly LoopInbox<RaftInput> _inbox = new();
    private readonly RaftNode _node;
    private readonly MemoryLogStorage _storage;
    private readonly RaftLoopOptions _options;
    private readonly MemberStatus _status;
    private readonly PendingTable _pending;
    private readonly LinearizableReads _reads;
    private readonly PeerIntake _intake;
    private readonly PeerOutbox? _outbox;
    private readonly LogWriter _logWriter;
    private readonly IRaftLoopHost _host;

    // Appends to be written, oldest first. Their entries are added to the storage once they are durable.
    private readonly Queue<StorageAppend> _appends = new();

    // Proposals that raft did not accept (no leader, a transfer, a conf change while another is unapplied). They are
    // tried again when that may have changed.
    private readonly Queue<RaftInput> _deferred = new();

    // Proposals of other members that raft did not accept, with the tick at which nobody waits for them any more.
    private readonly Queue<(RaftInput Input, ulong Deadline)> _deferredOfPeers = new();
    private readonly LogRetention _retention;
    private readonly ForwardedProposals _forwarded;
    private readonly List<ReadOnlyMemory<byte>> _batch = [];
    private readonly List<RaftInput> _batchInputs = [];
    private readonly List<RaftInput> _batchOfLeader = [];
    private List<RaftInput> _inputs = [];
    private LogIndex _snapshotIndex;
    private ulong _ticks;
    private ulong _flushedAt;
    private bool _hasNewLeader;
    private bool _hasTicked;

    internal RaftLoop(
        RaftNode node,
        MemoryLogStorage storage,
        LogRetention retention,
        RaftLoopOptions options,
        MemberStatus status,
        PendingTable pending,
        LinearizableReads reads,
        PeerIntake intake,
        PeerOutbox? outbox,
        LogWriter logWriter,
        IRaftLoopHost host)
    {
        _node = node;
        _storage = storage;
        _retention = retention;
        _options = options;
        _status = status;
        _pending = pending;
        _reads = reads;
        _intake = intake;
        _outbox = outbox;
        _logWriter = logWriter;
        _forwarded = new ForwardedProposals(pending);
        Stall = new StallGuard(_inbox, reads, pending);
        _host = host;
        _snapshotIndex = storage.FirstIndex.Previous;
        _status.Term = node.Term;
        _status.Committed = node.CommitIndex;
    }

    internal (bool IsIdle, long Posts) Activity => _inbox.Activity;

    internal string State => Stall.IsWriting ? $"writing the log or applying; {_inbox.State}" : _inbox.State;

    internal StallGuard Stall { get; }

    internal bool Post(in RaftInput input) => _inbox.Post(input);

    /// <summary>
    /// Posts a read, which may have to wait for others: see <see cref="LinearizableReads.NextTurn"/>.
    /// </summary>
    internal bool PostRead(IReadWaiter waiter) =>
        _inbox.PostPatiently(RaftInput.Read(waiter));

    /// <summary>
    /// Notes applied entries. Usually nobody waits for that, so the loop is not woken, with three exceptions: it may be
    /// holding entries back until these are applied, it may have to campaign afterwards, or a conf change may be
    /// waiting.
    /// </summary>
    internal void PostApplied(in RaftInput input, LogIndex applied)
    {
        if (_inbox.PostQuietly(input)
            && (_status.Committed > applied || _status.Leader.IsNone || _status.HasWaitingChange))
        {
            _inbox.Wake();
        }
    }

    internal void Run()
    {
        Stall.Enter();
        try
        {
            // There may be nothing to apply that would cause this later.
            CampaignIfAlone();
            ProcessReady();
            while (TakeInputs())
            {
                Handle();
            }
        }
        finally
        {
            Stall.Exit();
        }
    }

    internal void Close() => _inbox.Close();

    private bool TakeInputs()
    {
        var (reads, patience) = _reads.NextTurn();
        if (!_inbox.TakeAll(ref _inputs, reads, patience, out var hasWaited))
        {
            return false;
        }

        if (hasWaited)
        {
            _reads.EndGathering();
        }

        return true;
    }

    private void Handle()
    {
        _hasTicked = false;
        foreach (ref readonly var input in CollectionsMarshal.AsSpan(_inputs))
        {
            if (input.Kind == RaftInputKind.Proposal)
            {
                _batch.Add(input.Data);
                _batchInputs.Add(input);
            }
            else
            {
                Handle(input);
            }
        }

        _inputs.Clear();
        ProposeBatch();
        _reads.Ask(_node);
        ProcessReady();
        while (_hasNewLeader)
        {
            // Retry now: proposals that waited for a leader must not have to wait for the next input as well.
            _hasNewLeader = false;
            RetryDeferred();
            ProposeBatch();
            _reads.Ask(_node);
            ProcessReady();
        }

        FlushAnswers();
        if (_ticks - _flushedAt >= MemberLimits.UpkeepRoundTicks)
        {
            _flushedAt = _ticks;
            FlushLog();
        }
    }

    private void Handle(in RaftInput input)
    {
        switch (input.Kind)
        {
            case RaftInputKind.ConfChangeProposal:
                ProposeConfChange(input);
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
            case RaftInputKind.LeaderProposal:
                _batchOfLeader.Add(input);
                break;
            case RaftInputKind.Message:
                _intake.Return(input);
                _node.Step(input.Message);
                break;
            case RaftInputKind.PeerProposal:
                ProposeOfPeer(input, _ticks + _options.RequestTimeoutTicks);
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
                _storage.AddFetched(input.FetchedEntries.Range, input.FetchedEntries.Entries);
                _node.EntriesFetched();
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
        RetryDeferred();
        _host.Ticked(_ticks);
    }

    // A message is accepted completely or not at all, in the order in which it was posted. A leader accepts everything
    // at once; for forwarding, the size of a message is limited.
    private void ProposeBatch()
    {
        var first = 0;
        while (first < _batch.Count)
        {
            var count = _node.Role == RaftRole.Leader ? _batch.Count - first : CountToForward(first);
            if (_node.Propose(CollectionsMarshal.AsSpan(_batch).Slice(first, count)) == StepResult.ProposalDropped)
            {
                for (var i = first; i < first + count; i++)
                {
                    _deferred.Enqueue(_batchInputs[i]);
                }
            }
            else if (_node.Role != RaftRole.Leader)
            {
                _forwarded.Add(_node.Leader, _node.Term, CollectionsMarshal.AsSpan(_batchInputs).Slice(first, count));
            }

            first += count;
        }

        _batch.Clear();
        _batchInputs.Clear();
        if (_batchOfLeader.Count > 0)
        {
            ProposeAsLeader();
        }
    }

    private int CountToForward(int first)
    {
        var count = 1;
        var bytes = _batch[first].Length;
        while (first + count < _batch.Count && bytes + _batch[first + count].Length <= MemberLimits.ForwardedBytesMax)
        {
            bytes += _batch[first + count].Length;
            count++;
        }

        return count;
    }

    // Adds rejected proposals to the next batch if somebody still waits for them.
    private void RetryDeferred()
    {
        for (var count = _deferred.Count; count > 0; count--)
        {
            var input = _deferred.Dequeue();
            if (!_pending.Contains(input.RequestId))
            {
                continue;
            }

            if (input.Kind == RaftInputKind.Proposal)
            {
                _batch.Add(input.Data);
                _batchInputs.Add(input);
            }
            else
            {
                ProposeConfChange(input);
            }
        }

        for (var count = _deferredOfPeers.Count; count > 0; count--)
        {
            var (input, deadline) = _deferredOfPeers.Dequeue();
            ProposeOfPeer(input, deadline);
        }
    }

    // While another change is unapplied, raft would replace a change with an empty entry, and its caller would wait in
    // vain. This could even happen to the caller of the first change, if it proposes another one before this loop knows
    // that the first is applied.
    private void ProposeConfChange(in RaftInput input)
    {
        if (_node.HasUnappliedChange)
        {
            _status.HasWaitingChange = true;
            _deferred.Enqueue(input);
        }
        else if (_node.ProposeConfChange(input.ConfChange) == StepResult.ProposalDropped)
        {
            _deferred.Enqueue(input);
        }
        else if (_node.Role != RaftRole.Leader)
        {
            _forwarded.Add(_node.Leader, _node.Term, [input]);
        }
    }

    private void ProposeOfPeer(in RaftInput input, ulong deadline)
    {
        var message = input.Message;
        if (_node.HasUnappliedChange && _ticks < deadline && HasChange(message))
        {
            _status.HasWaitingChange = true;
            _deferredOfPeers.Enqueue((input, deadline));
        }
        else if (_node.Step(message) == StepResult.ProposalDropped && _ticks < deadline)
        {
            _deferredOfPeers.Enqueue((input, deadline));
        }
        else
        {
            _intake.Return(input);
        }
    }

    private static bool HasChange(Message proposal)
    {
        foreach (ref readonly var entry in proposal.Entries.Span)
        {
            if (entry.Type != EntryType.Normal)
            {
                return true;
            }
        }

        return false;
    }

    // Proposes requests that only the leader of one term may make. If they were forwarded to another leader, they could
    // undo what it has promised since.
    private void ProposeAsLeader()
    {
        foreach (var input in _batchOfLeader)
        {
            if (_node.Role == RaftRole.Leader && _node.Term == input.Term)
            {
                _batch.Add(input.Data);
                _batchInputs.Add(input);
            }
            else
            {
                RefuseAsLeader(input);
            }
        }

        if (_batch.Count > 0 && _node.Propose(CollectionsMarshal.AsSpan(_batch)) == StepResult.ProposalDropped)
        {
            _batchInputs.ForEach(input => RefuseAsLeader(input));
        }

        _batchOfLeader.Clear();
        _batch.Clear();
        _batchInputs.Clear();
    }

    private void RefuseAsLeader(in RaftInput input)
    {
        if (_pending.TryTake(input.RequestId, out var request))
        {
            request.Waiter.Refused(Refusal.NotLeader);
        }
    }

    private void CompleteAppends(ulong id)
    {
        while (_appends.TryPeek(out var append) && append.Id <= id)
        {
            _appends.Dequeue();
            if (append.Snapshot is { } snapshot)
            {
                Invariant.Check(_storage.ApplySnapshot(snapshot), $"snapshot {snapshot.Metadata.Index} is not newer");
                _snapshotIndex = snapshot.Metadata.Index;
                _host.InstallSnapshot(snapshot);
            }

            _storage.Append(append.Entries);
        }

        _node.AppendCompleted(id);
    }

    private void CompleteApply(ulong id, SnapshotSource? source)
    {
        _node.ApplyCompleted(id);
        if (source is not null && _storage.CreateSnapshot(source.Index, source.ConfState, source.Data))
        {
            _snapshotIndex = source.Index;
        }

        if (_status.HasWaitingChange && !_node.HasUnappliedChange)
        {
            _status.HasWaitingChange = false;
            RetryDeferred();
        }

        _retention.Compact(_node, _snapshotIndex);
        CampaignIfAlone();
    }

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
        var change = request.Refusal == Refusal.None
            ? request.Change.Change
            : request.Change.Change with { MemberId = MemberId.None };
        var configuration = _node.ApplyConfChange(change);
        UpdateSoleLeader();
        _host.ConfChangeInForce(configuration, _node.IsOvertaken(request.Index));
    }

    private void UpdateSoleLeader() =>
        _status.SoleLeaderTerm = _node.Role == RaftRole.Leader && IsOnlyVoter() ? _node.Term : Term.Zero;

    private bool ProcessReady()
    {
        var any = false;
        do
        {
            while (_node.HasReady)
            {
                any = true;
                Process(_node.TakeReady());
            }

            if (_appends.Count > 0 && TryWriteLog(out var written))
            {
                CompleteAppends(written);
            }
        }
        while (_node.HasReady);

        return any;
    }

    private void FlushAnswers()
    {
        if (_reads.TakeAnswered() | _forwarded.TakeAnswered())
        {
            _host.FlushAnswers();
        }
    }

    private bool TryWriteLog(out ulong written)
    {
        // Answered reads must not wait for the disk.
        FlushAnswers();
        Stall.BeginWrite();
        try
        {
            return _logWriter.TryPersist(out written);
        }
        finally
        {
            Stall.EndWrite();
        }
    }

    private void FlushLog()
    {
        Stall.BeginWrite();
        try
        {
            _logWriter.Flush();
        }
        finally
        {
            Stall.EndWrite();
        }
    }

    private void Process(Ready ready)
    {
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

        if (ready.Messages.Count > 0)
        {
            _retention.Sending(ready.Messages);
            _outbox?.Send(ready.Messages);
        }

        if (ready.Append is { } append)
        {
            _appends.Enqueue(append);
            _logWriter.Add(append);
        }

        if (ready.Apply is { } apply && !TryApplyHere(apply))
        {
            _host.Apply(apply);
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
        try
        {
            return _host.TryApplyHere(batch);
        }
        finally
        {
            Stall.EndWrite();
        }
    }

    private void LeaderChanged(in SoftState state)
    {
        var before = _status.Leader;
        UpdateSoleLeader();
        _status.Leader = state.Leader;
        _host.LeaderChanged(before, state.Leader, isLeader: state.Role == RaftRole.Leader, _node.Term);
        if (state.Leader != before && !state.Leader.IsNone)
        {
            _reads.LeaderChanged(before);
            _hasNewLeader = true;
        }
    }
}
