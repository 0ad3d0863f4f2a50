using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.Log;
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
    private readonly MemberStatus _status;
    private readonly LinearizableReads _reads;
    private readonly PeerIntake _intake;
    private readonly PeerOutbox? _outbox;
    private readonly LogWriter _logWriter;
    private readonly IRaftLoopHost _host;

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
        _status = status;
        _reads = reads;
        _intake = intake;
        _outbox = outbox;
        _logWriter = logWriter;
        _forwarded = new ForwardedProposals(pending, lostAfterTicks: options.RequestTimeoutTicks / 3);
        _proposals = new Proposer(node, pending, _forwarded, options.ProposalsFailed);
        _changes = new ChangeProposer(node, pending, _forwarded, host);
        _peerProposals = new PeerProposer(node, intake, host, options.Time, options.PeerProposalWaitMax);
        logWriter.Begin(node.CommitIndex, node.LastIndex);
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
    /// holding entries back until these are applied, it may have to campaign afterwards, or proposals may be
    /// waiting for them.
    /// </summary>
    internal void PostApplied(in RaftInput input, LogIndex applied)
    {
        if (_inbox.PostQuietly(input)
            && (_status.Committed > applied || _status.Leader.IsNone || _status.HasWaitingProposals))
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
            Handle(input);
        }

        _inputs.Clear();
        do
        {
            // Proposals that waited for a leader must not have to wait for the next input as well.
            _hasNewLeader = false;
            Propose();
            _reads.Ask(_node);
            ProcessReady();
        }
        while (_hasNewLeader);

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
        _proposals.Prune();
        _host.Ticked(_ticks);
    }

    private void Propose()
    {
        _peerProposals.Propose();
        _changes.Propose(_ticks);
        _proposals.Propose(_ticks);
        _status.HasWaitingProposals = _proposals.IsWaiting || _changes.IsWaiting || _peerProposals.IsWaiting;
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

    private void UpdateSoleLeader() => _status.SetSoleLeader(
        _node.Role == RaftRole.Leader && IsOnlyVoter() ? _node.Term : Term.Zero,
        _node.LastIndex,
        hasLearners: _node.ConfState.Learners.Count > 0);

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
        if (_reads.TakeAnswered() | _forwarded.TakeAnswered() | _proposals.TakeAnswered())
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

        var written = 0UL;
        if (ready.Append is { } append)
        {
            _appends.Enqueue(append);
            _logWriter.Add(append);
        }

        var isWritten = _logWriter.CommitsChange && TryWriteLog(out written);
        if (ready.Messages.Count > 0)
        {
            _retention.Sending(ready.Messages);
            _outbox?.Send(ready.Messages);
        }

        if (ready.Apply is { } apply && !TryApplyHere(apply))
        {
            _host.Apply(apply);
        }

        if (isWritten)
        {
            CompleteAppends(written);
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
