using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Messages;
using Netcd.Raft.Tracker;

namespace Netcd.Raft;

/// <summary>
/// The behaviour of a leader: accept proposals, replicate, commit, confirm reads, transfer leadership.
/// </summary>
/// <remarks>
/// Over 500 lines, so that everything that changes a leader's state is in one place, to be read next to the paper.
/// </remarks>
internal sealed partial class RaftCore
{
    /// <summary>Proposes data of one or more normal entries; all are accepted, or none.</summary>
    public StepResult Propose(ReadOnlySpan<ReadOnlyMemory<byte>> batch)
    {
        Invariant.Check(!batch.IsEmpty, $"{Id} proposed nothing");
        if (!IsLeader)
        {
            var entries = new Entry[batch.Length];
            for (var i = 0; i < batch.Length; i++)
            {
                entries[i] = new Entry(Term.Zero, LogIndex.Zero, EntryType.Normal, batch[i]);
            }

            return Step(new Message { Type = MessageType.Prop, From = Id, Entries = entries });
        }

        if (!CanPropose())
        {
            return StepResult.ProposalDropped;
        }

        Log.Unstable.EnsureRoom(batch.Length);
        var index = Log.LastIndex;
        foreach (var data in batch)
        {
            index = index.Next;
            Log.Unstable.Append(new Entry(Term, index, EntryType.Normal, data));
        }

        AcknowledgeOwn(index);
        BroadcastAppend();
        return StepResult.Accepted;
    }

    private void TickLeader()
    {
        if (_electionElapsed >= _options.ElectionTicks)
        {
            _electionElapsed = 0;
            CheckQuorum();

            // Abandon a transfer that takes longer than an election would, so that proposals are accepted again.
            Transferee = MemberId.None;
        }

        if (IsLeader)
        {
            BroadcastHeartbeat();
        }
    }

    private void CheckQuorum()
    {
        // A voter whose disk is stalled answers heartbeats, but cannot help to commit. It keeps this leader only if no
        // quorum could do without it, because leases can then still be renewed.
        if (!Tracker.IsQuorum(static voter => voter.RecentActive)
            || (!Tracker.IsQuorum(static voter => voter.RecentActive && !voter.IsStalled)
                && Tracker.IsQuorum(static voter => !voter.IsStalled)))
        {
            _logger.Write(
                RaftLogLevel.Warning, $"{Id} stepped down to follower since quorum is not active");
            BecomeFollower(Term, MemberId.None);
        }

        for (var i = 0; i < Tracker.Progress.Count; i++)
        {
            var progress = Tracker.Progress.At(i);
            var isAwaited = progress.Match < Log.LastIndex && progress.State != ProgressState.Snapshot;
            progress.ChecksWithoutWrite = isAwaited ? progress.ChecksWithoutWrite + (progress.RecentActive ? 1 : 0) : 0;
            progress.RecentActive &= Tracker.Progress.IdAt(i) == Id;
        }
    }

    private StepResult StepLeader(Message message)
    {
        switch (message.Type)
        {
            case MessageType.Prop:
                return ProposeEntries(message);
            case MessageType.ReadIndex:
                HandleReadIndex(message);
                return StepResult.Accepted;
        }

        if (!Tracker.Progress.TryGet(message.From, out var progress))
        {
            _logger.Write(RaftLogLevel.Debug, $"{Id} no progress available for {message.From}");
            return StepResult.Accepted;
        }

        switch (message.Type)
        {
            case MessageType.AppResp:
                (progress.RecentActive, progress.ChecksWithoutWrite) = (true, 0);
                if (message.Reject)
                {
                    HandleAppendRejection(message, progress);
                }
                else
                {
                    HandleAppendAcknowledgement(message, progress);
                }

                break;
            case MessageType.HeartbeatResp:
                HandleHeartbeatResponse(message, progress);
                break;
            case MessageType.TransferLeader:
                HandleTransfer(message.From, progress);
                break;
        }

        return StepResult.Accepted;
    }

    /// <summary>
    /// Handles a member that the transport could not reach: messages sent optimistically are likely lost.
    /// </summary>
    public void ReportUnreachable(MemberId id)
    {
        if (IsLeader && Tracker.Progress.TryGet(id, out var progress))
        {
            if (progress.State == ProgressState.Replicate)
            {
                progress.BecomeProbe();
            }

            _logger.Write(
                RaftLogLevel.Debug, $"{Id} failed to send message to {id} because it is unreachable [{progress}]");
        }
    }

    /// <summary>
    /// Handles a member whose process is gone: it is unreachable, and it cannot take over the leadership.
    /// </summary>
    private void HandleLostFollower(MemberId id)
    {
        ReportUnreachable(id);
        if (!id.IsNone && id == Transferee)
        {
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} [term {Term}] abort transferring leadership to {id}: it is disconnected");
            Transferee = MemberId.None;
        }
    }

    /// <summary>
    /// Handles the end of a snapshot's delivery, successful or not. In both cases, appends wait for an answer from the
    /// follower.
    /// </summary>
    public void ReportSnapshot(MemberId id, SnapshotDelivery status)
    {
        if (!IsLeader || !Tracker.Progress.TryGet(id, out var progress) || progress.State != ProgressState.Snapshot)
        {
            return;
        }

        progress.BecomeProbe();
        if (status == SnapshotDelivery.Failed)
        {
            // The follower may have more entries than it has acknowledged, and a leader in quarantine can send no
            // snapshot at all. So probe from the end of the log, as a new leader does.
            progress.Next = Log.LastIndex.Next;
        }

        _logger.Write(
            RaftLogLevel.Debug,
            $"{Id} snapshot {(status == SnapshotDelivery.Failed ? "failed" : "succeeded")}, resumed sending "
            + $"replication messages to {id} [{progress}]");
        progress.IsFlowPaused = true;
    }

    /// <summary>Sends the entries that storage has read for members that lack them.</summary>
    public void SendFetched()
    {
        for (var i = 0; IsLeader && i < Tracker.Progress.Count; i++)
        {
            var id = Tracker.Progress.IdAt(i);
            while (id != Id && TrySendAppend(id, Tracker.Progress.At(i), sendIfEmpty: false))
            {
                // Send as much as there is and as fits into the window.
            }
        }
    }

    private bool CanPropose()
    {
        if (!Tracker.Progress.Contains(Id))
        {
            // This member was removed while it was leading.
            return false;
        }

        if (!Transferee.IsNone)
        {
            _logger.Write(
                RaftLogLevel.Debug,
                $"{Id} [term {Term}] transfer leadership to {Transferee} is in progress; dropping proposal");
        }

        return Transferee.IsNone;
    }

    private StepResult ProposeEntries(Message message)
    {
        Invariant.Check(!message.Entries.IsEmpty, $"{Id} stepped empty MsgProp");
        if (!CanPropose())
        {
            return StepResult.ProposalDropped;
        }

        var entries = message.Entries.ToArray();
        var pendingConfIndex = _pendingConfIndex;
        for (var i = 0; i < entries.Length; i++)
        {
            if (entries[i].Type == EntryType.Normal)
            {
                continue;
            }

            var change = ConfChangeCodec.ReadEntry(entries[i]);
            var refusal = ConfChangeRefusal(change, pendingConfIndex);
            if (refusal is null)
            {
                pendingConfIndex = Log.LastIndex + (ulong)i + 1;
                continue;
            }

            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} ignoring conf change {Describe(change)} at config {Tracker.Config}: {refusal}");
            entries[i] = default;
        }

        AppendEntries(entries);
        _pendingConfIndex = pendingConfIndex;
        BroadcastAppend();
        return StepResult.Accepted;
    }

    /// <summary>
    /// Returns why a conf change may not go into the log now; null if it may. Only one may be in progress.
    /// </summary>
    private string? ConfChangeRefusal(ConfChangeV2 change, LogIndex pendingConfIndex)
    {
        if (pendingConfIndex > Log.Applied)
        {
            return $"possible unapplied conf change at index {pendingConfIndex} (applied to {Log.Applied})";
        }

        var wantsLeaveJoint = change.Changes.Count == 0;
        if (Tracker.Config.IsJoint && !wantsLeaveJoint)
        {
            return "must transition out of joint config first";
        }

        return !Tracker.Config.IsJoint && wantsLeaveJoint ? "not in joint state; refusing empty conf change" : null;
    }

    internal bool HasUnappliedChange => IsLeader && _pendingConfIndex > Log.Applied;

    private void LeaveJointIfDue()
    {
        if (!Tracker.Config.AutoLeave || !IsLeader || Log.Applied < _pendingConfIndex)
        {
            return;
        }

        // During a leadership transfer this is dropped. Then the next applied entry, or the next leader, tries again.
        Entry[] leave = [new Entry(Term.Zero, LogIndex.Zero, EntryType.ConfChangeV2, default)];
        var result = ProposeEntries(new Message { Type = MessageType.Prop, From = Id, Entries = leave });
        if (result == StepResult.Accepted)
        {
            _logger.Write(
                RaftLogLevel.Information,
                $"initiating automatic transition out of joint configuration {Tracker.Config}");
        }
        else
        {
            _logger.Write(
                RaftLogLevel.Debug,
                $"not initiating automatic transition out of joint configuration {Tracker.Config}: raft proposal "
                + $"dropped");
        }
    }

    /// <summary>Appends entries in this term.</summary>
    private void AppendEntries(Span<Entry> entries)
    {
        var index = Log.LastIndex;
        for (var i = 0; i < entries.Length; i++)
        {
            index = index.Next;
            entries[i] = entries[i] with { Term = Term, Index = index };
        }

        Log.Append(entries);
        AcknowledgeOwn(index);
    }

    /// <summary>The leader counts its own entries like a follower's, once they are durable here.</summary>
    private void AcknowledgeOwn(LogIndex index) =>
        Send(new Message { Type = MessageType.AppResp, To = Id, From = Id, Term = Term, Index = index });

    private void HandleAppendRejection(Message message, Progress progress)
    {
        _logger.Write(
            RaftLogLevel.Debug,
            $"{Id} received MsgAppResp(rejected, hint: (index {message.RejectHint}, term {message.LogTerm})) from "
            + $"{message.From} for index {message.Index}");

        // The follower's last entry that could match is (hint, term). In our log, nothing can match after the last
        // entry with a term up to that one, so at most one probe per term of our log is needed.
        var hint = message.LogTerm > Term.Zero
            ? Log.FindConflictByTerm(message.RejectHint, message.LogTerm).Index
            : message.RejectHint;
        if (!progress.TryDecrease(message.Index, hint))
        {
            return;
        }

        _logger.Write(
            RaftLogLevel.Debug, $"{Id} decreased progress of {message.From} to [{progress}]");
        if (progress.State == ProgressState.Replicate)
        {
            progress.BecomeProbe();
        }

        TrySendAppend(message.From, progress, sendIfEmpty: true);
    }

    private void HandleAppendAcknowledgement(Message message, Progress progress)
    {
        if (message.Index > Log.LastIndex)
        {
            _logger.Write(
                RaftLogLevel.Error,
                $"{Id} refused MsgAppResp from {message.From}: index {message.Index} beyond last {Log.LastIndex}");
            return;
        }

        // An answer without news can still end a probe, because the logs may be equal after an unreachable report.
        // One without an index answers a message of an earlier term, and says nothing about the log.
        var endsProbe = progress.Match == message.Index && message.Index > LogIndex.Zero
            && progress.State == ProgressState.Probe;
        if (!progress.TryUpdate(message.Index) && !endsProbe)
        {
            return;
        }

        switch (progress.State)
        {
            case ProgressState.Probe:
                progress.BecomeReplicate();
                break;
            case ProgressState.Snapshot when progress.Match.Next >= Log.FirstIndex:
                // Whichever snapshot it has applied, the log has all entries from here on.
                _logger.Write(
                    RaftLogLevel.Debug,
                    $"{Id} recovered from needing snapshot, resumed sending replication messages to {message.From} "
                    + $"[{progress}]");
                progress.BecomeProbe();
                progress.BecomeReplicate();
                break;
            case ProgressState.Replicate:
                progress.Inflights.FreeUpTo(message.Index);
                break;
        }

        Invariant.Check(progress.Match < progress.Next, $"progress of {message.From}: {progress}");
        if (TryCommit())
        {
            ReleasePostponedReads();
            BroadcastAppend();
        }
        else if (message.From != Id && progress.CanBumpCommit(Log.Committed))
        {
            // Heartbeats also have the commit index, but they come later.
            TrySendAppend(message.From, progress, sendIfEmpty: true);
        }

        if (message.From == Id)
        {
            return;
        }

        while (TrySendAppend(message.From, progress, sendIfEmpty: false))
        {
            // Send as much as fits into the window that just opened.
        }

        if (message.From == Transferee && progress.Match == Log.LastIndex)
        {
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} sent MsgTimeoutNow to {message.From} after received MsgAppResp");
            SendTimeoutNow(message.From);
        }
    }

    private void HandleHeartbeatResponse(Message message, Progress progress)
    {
        progress.RecentActive = true;

        // Each round of reads sends heartbeats too, so there can be thousands of answers in one tick.
        if (progress.ResumedAt != _ticks && (progress.Match < Log.LastIndex || progress.State == ProgressState.Probe))
        {
            progress.ResumedAt = _ticks;
            Resume(message.From, progress);
        }

        if (!message.Context.IsEmpty)
        {
            _reads.Acknowledge(message.From, message.Context.Span);
            AnswerConfirmedReads();
        }
    }

    // Appends that a member has not answered may be lost, or wait for its disk. So their entries are not sent again:
    // the answer to an append without entries shows which it is. If the window is full, its rejection restarts the
    // flow. In state Probe, its acknowledgement does.
    private void Resume(MemberId id, Progress progress)
    {
        var isRepeat = progress is { State: ProgressState.Probe, IsFlowPaused: true };
        progress.IsFlowPaused = false;
        TrySendAppend(id, progress, sendIfEmpty: true, isRepeat);
        progress.IsFlowPaused |= isRepeat && progress.State == ProgressState.Probe;
    }

    private void HandleTransfer(MemberId target, Progress progress)
    {
        if (progress.IsLearner)
        {
            _logger.Write(RaftLogLevel.Debug, $"{Id} is learner. Ignored transferring leadership");
            return;
        }

        if (target == Transferee)
        {
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} [term {Term}] transfer leadership to {target} is in progress, ignores request to same node "
                + $"{target}");
            return;
        }

        if (!Transferee.IsNone)
        {
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} [term {Term}] abort previous transferring leadership to {Transferee}");
            Transferee = MemberId.None;
        }

        if (target == Id)
        {
            _logger.Write(
                RaftLogLevel.Debug, $"{Id} is already leader. Ignored transferring leadership to self");
            return;
        }

        // The transfer must succeed within one election timeout from now.
        _logger.Write(
            RaftLogLevel.Information, $"{Id} [term {Term}] starts to transfer leadership to {target}");
        _electionElapsed = 0;
        Transferee = target;
        if (progress.Match == Log.LastIndex)
        {
            SendTimeoutNow(target);
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} sends MsgTimeoutNow to {target} immediately as {target} already has up-to-date log");
        }
        else
        {
            TrySendAppend(target, progress, sendIfEmpty: true);
        }
    }

    private void HandleReadIndex(Message message)
    {
        // Before its first commit a new leader does not know what is committed (thesis, section 6.4). This is true even
        // for a single voter: its commit index is written lazily, so after a crash it may be lower than one that it
        // answered with.
        if (!HasCommittedInTerm())
        {
            if (_postponedReads.Count < RaftLimits.PostponedReadsMax)
            {
                _postponedReads.Add(message);
            }

            return;
        }

        ConfirmAndAnswerRead(message);
    }

    private void ConfirmAndAnswerRead(Message message)
    {
        // A single voter needs no confirmation, but it must be this member. A leader that was removed continues until
        // it is stopped, and that single voter may have replaced it long ago.
        var isSingleVoter = Tracker.Config.Voters.IsSingleton && Tracker.Config.Incoming.Contains(Id);
        if (isSingleVoter || IsQuorumWith(message.From))
        {
            AnswerRead(message, Log.Committed);
            return;
        }

        if (_reads.Count >= RaftLimits.WaitingReadsMax)
        {
            return;
        }

        _reads.Add(message, Log.Committed);
        _reads.Acknowledge(Id, _reads.HeartbeatContext().Span);
        BroadcastHeartbeat();
    }

    /// <summary>
    /// Whether this leader and the member that reads are a quorum. That member ignores the answer if it has entered a
    /// later term. So an answer that it accepts proves what its answer to a heartbeat would: when the read began,
    /// neither of the two had voted for a successor.
    /// </summary>
    private bool IsQuorumWith(MemberId reader) =>
        reader != Id && !Tracker.Config.IsJoint
        && Tracker.Config.Incoming is { Count: <= 3 } voters && voters.Contains(Id) && voters.Contains(reader);

    private void ReleasePostponedReads()
    {
        if (_postponedReads.Count == 0)
        {
            return;
        }

        Invariant.Check(HasCommittedInTerm());
        var reads = _postponedReads;
        _postponedReads = [];
        foreach (var read in reads)
        {
            ConfirmAndAnswerRead(read);
        }
    }

    private void AnswerConfirmedReads()
    {
        while (_reads.TryTakeConfirmed(Tracker.Config.Voters, out var request, out var index))
        {
            AnswerRead(request, index);
        }
    }

    private void AnswerRead(Message request, LogIndex index)
    {
        if (request.From.IsNone || request.From == Id)
        {
            ReadStates.Add(new ReadState(index, request.Entries.Span[0].Data));
            return;
        }

        Send(new Message
        {
            Type = MessageType.ReadIndexResp,
            To = request.From,
            From = Id,
            Term = Term,
            Index = index,
            Entries = request.Entries,
        });
    }

    private bool HasCommittedInTerm() => Log.TryTerm(Log.Committed, out var term) && term == Term;

    private bool TryCommit()
    {
        var index = Tracker.Committed();
        return Log.TryCommit(new Netcd.Raft.Log.EntryId(Term, index));
    }

    private void BroadcastAppend()
    {
        for (var i = 0; i < Tracker.Progress.Count; i++)
        {
            if (Tracker.Progress.IdAt(i) != Id)
            {
                TrySendAppend(Tracker.Progress.IdAt(i), Tracker.Progress.At(i), sendIfEmpty: true);
            }
        }
    }

    private void BroadcastHeartbeat()
    {
        var context = _reads.HeartbeatContext();
        for (var i = 0; i < Tracker.Progress.Count; i++)
        {
            var id = Tracker.Progress.IdAt(i);
            if (id == Id)
            {
                continue;
            }

            // Send at most the matched index, because the follower sets its commit index without checking its log.
            var commit = LogIndex.Min(Tracker.Progress.At(i).Match, Log.Committed);
            Send(new Message
            {
                Type = MessageType.Heartbeat, To = id, From = Id, Term = Term, Commit = commit, Context = context,
            });
            Tracker.Progress.At(i).SetSentCommit(commit);
        }
    }

    private void SendTimeoutNow(MemberId to) =>
        Send(new Message { Type = MessageType.TimeoutNow, To = to, From = Id, Term = Term });

    /// <summary>
    /// Sends entries that the member lacks, as far as message size and window allow, or a snapshot if they are
    /// compacted. Without entries, the message only has the commit index. False if nothing was sent.
    /// </summary>
    private bool TrySendAppend(MemberId to, Progress progress, bool sendIfEmpty, bool isRepeat = false)
    {
        if (progress.IsPaused)
        {
            return false;
        }

        var previous = progress.Next.Previous;
        if (!Log.TryTerm(previous, out var previousTerm))
        {
            return TrySendSnapshot(to, progress);
        }

        // An acknowledgement of index zero says nothing, so a repeat at the start of the log has one entry.
        var entries = ReadOnlyMemory<Entry>.Empty;
        var isFull = progress.State == ProgressState.Replicate && progress.Inflights.IsFull;
        if (isRepeat ? previous == LogIndex.Zero : !isFull)
        {
            var read = Log.TryEntries(progress.Next, isRepeat ? 1 : _options.MessageSizeBytesMax, out entries);
            if (!read && sendIfEmpty)
            {
                return TrySendSnapshot(to, progress);
            }

            if (read && entries.IsEmpty && progress.Next <= Log.LastIndex)
            {
                // Storage is reading them from disk; they are sent afterwards.
                return false;
            }
        }

        if (entries.IsEmpty && !sendIfEmpty)
        {
            return false;
        }

        Send(new Message
        {
            Type = MessageType.App,
            To = to,
            From = Id,
            Term = Term,
            Index = previous,
            LogTerm = previousTerm,
            Entries = entries,
            Commit = Log.Committed,
        });
        progress.SentEntries(entries.Length, Netcd.Raft.Log.EntrySizes.Payload(entries.Span));
        progress.SetSentCommit(Log.Committed);
        return true;
    }

    private bool TrySendSnapshot(MemberId to, Progress progress)
    {
        if (!progress.RecentActive)
        {
            _logger.Write(
                RaftLogLevel.Debug, $"ignore sending snapshot to {to} since it is not recently active");
            return false;
        }

        if (!Log.TrySnapshot(out var snapshot))
        {
            _logger.Write(
                RaftLogLevel.Debug,
                $"{Id} failed to send snapshot to {to} because snapshot is temporarily unavailable");
            return false;
        }

        Invariant.Check(!snapshot.IsEmpty, $"need non-empty snapshot");
        var metadata = snapshot.Metadata;
        _logger.Write(
            RaftLogLevel.Debug,
            $"{Id} [firstindex: {Log.FirstIndex}, commit: {Log.Committed}] sent snapshot[index: {metadata.Index}, "
            + $"term: {metadata.Term}] to {to} [{progress}]");
        progress.BecomeSnapshot(metadata.Index);
        _logger.Write(
            RaftLogLevel.Debug, $"{Id} paused sending replication messages to {to} [{progress}]");
        Send(new Message { Type = MessageType.Snap, To = to, From = Id, Term = Term, Snapshot = snapshot });
        return true;
    }

    private static string Describe(ConfChangeV2 change)
    {
        var text = $"transition:ConfChangeTransition{change.Transition}";
        foreach (var single in change.Changes)
        {
            text += $" changes:{{type:ConfChange{single.Type} node_id:{single.MemberId.Value}}}";
        }

        return text;
    }
}
