using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Quorum;

namespace Netcd.Raft;

/// <summary>The behaviour of followers and candidates: follow, forward, and request and grant votes.</summary>
internal sealed partial class RaftCore
{
    /// <summary>
    /// Handles the report that a member's process is gone. If that member leads, this one forgets it but stays in the
    /// term, so that it may vote before its lease ends, and campaigns. It always starts with a pre-vote: members that
    /// still hear from the leader reject it, and then nothing has changed.
    /// </summary>
    public void ReportDisconnected(MemberId id)
    {
        if (IsLeader)
        {
            HandleLostFollower(id);
            return;
        }

        if (id.IsNone || id != _leaderOfTerm)
        {
            return;
        }

        var wait = PlaceAfter(id) + (_options.CampaignsLast ? Tracker.Progress.Count : 0);
        if (!_failOver.TryBegin(wait))
        {
            return;
        }

        _logger.Write(
            RaftLogLevel.Information,
            $"{Id} lost the connection to leader {id} at term {Term}");
        Leader = MemberId.None;
        if (_failOver.TakeEarly() is { } early && early.Term > Term)
        {
            // Whether or not this member grants the pre-vote, that decides who campaigns next.
            Step(early);
        }
        else if (wait == 0)
        {
            CampaignForLostLeader();
        }
    }

    /// <summary>
    /// Number of voters that campaign before this one when a leader is lost; all members know the same order.
    /// </summary>
    private int PlaceAfter(MemberId lost)
    {
        var place = 0;
        foreach (var id in Tracker.Config.Voters.Union().Ids)
        {
            place += id.Value < Id.Value && id != lost ? 1 : 0;
        }

        return place;
    }

    private void CampaignForLostLeader()
    {
        _failOver.Asked();
        if (IsPromotable)
        {
            Campaign(isPreVote: true, isTransfer: false);
        }
    }

    /// <summary>Handles entries, heartbeats and snapshots of this term, whose sender must be its leader.</summary>
    private StepResult StepFromLeader(Message message)
    {
        if (IsLeader || (!_leaderOfTerm.IsNone && _leaderOfTerm != message.From))
        {
            _logger.Write(
                RaftLogLevel.Error,
                $"{Id} refused a {Name(message.Type)} from {message.From}: {_leaderOfTerm} leads term {Term}");
            return StepResult.Malformed;
        }

        if (Role != RaftRole.Follower)
        {
            BecomeFollower(message.Term, message.From);
        }

        // It has refused a candidate, but the leader is still there.
        if (_options.CampaignsLast && _randomizedElectionTicks == _options.ElectionTicks)
        {
            _randomizedElectionTicks *= 2;
        }

        _electionElapsed = 0;
        FollowLeader(message.From);
        switch (message.Type)
        {
            case MessageType.App:
                HandleAppend(message);
                return StepResult.Accepted;
            case MessageType.Heartbeat:
                return HandleHeartbeat(message);
            default:
                HandleSnapshot(message);
                return StepResult.Accepted;
        }
    }

    private StepResult HandleHeartbeat(Message message)
    {
        if (message.Commit > Log.LastIndex && LostEntries is null or { IsReported: true })
        {
            // A leader sends the commit index only up to the entries that this member has acknowledged.
            LostEntries = new Elections.LostEntries(Term, message.Commit, IsReported: true).With(LostEntries);
            return StepResult.LogLost;
        }

        if (LostEntries is not null)
        {
            // The leader may count on entries that are gone. If they had replaced others, those are back in their
            // place. So only appends, which compare the logs, may commit anything.
            if (IsStuckWithLeader(message.Commit))
            {
                return StepResult.Accepted;
            }
        }
        else
        {
            Log.CommitTo(message.Commit);
        }

        Send(new Message
        {
            Type = MessageType.HeartbeatResp,
            To = message.From,
            From = Id,
            Term = Term,
            Context = message.Context,
        });
        return StepResult.Accepted;
    }

    // A leader need not send entries again that it has seen acknowledged, but the next leader will. So after an
    // election timeout without them, this member stops answering, and a leader whose quorum needs it steps down.
    // Otherwise the server asks for a transfer. If none happens, a higher term makes the leader step down.
    private bool IsStuckWithLeader(LogIndex commit)
    {
        _overestimatedSince = commit <= Log.Committed ? 0 : _overestimatedSince == 0 ? _ticks : _overestimatedSince;
        if (!NeedsNewLeader)
        {
            return false;
        }

        if (_ticks - _overestimatedSince >= RaftLimits.NewTermTimeouts * (ulong)_options.ElectionTicks
            || Tracker.Config.Voters.Union().List.All(id => id == Id || id == Leader))
        {
            _logger.Write(RaftLogLevel.Warning, $"{Id} begins a new term, because {Leader} does not send lost entries");
            BecomeFollower(Term.Next, MemberId.None);
        }

        return true;
    }

    private StepResult StepFollower(Message message)
    {
        switch (message.Type)
        {
            case MessageType.Prop:
                return ForwardProposal(message);
            case MessageType.TransferLeader:
                if (Leader.IsNone)
                {
                    _logger.Write(
                        RaftLogLevel.Information,
                        $"{Id} no leader at term {Term}; dropping leader transfer msg");
                    break;
                }

                Send(message with { To = Leader, Term = Term });
                break;
            case MessageType.TimeoutNow:
                _logger.Write(
                    RaftLogLevel.Information,
                    $"{Id} [term {Term}] received MsgTimeoutNow from {message.From} and starts an election to get "
                    + $"leadership.");

                // No pre-vote is needed: the leader itself asked for this, so this member is not cut off.
                Campaign(isPreVote: false, isTransfer: true);
                break;
            case MessageType.ReadIndex:
                if (Leader.IsNone)
                {
                    _logger.Write(
                        RaftLogLevel.Information, $"{Id} no leader at term {Term}; dropping index reading msg");
                    break;
                }

                Send(message with { To = Leader, From = message.From.IsNone ? Id : message.From });
                break;
            case MessageType.ReadIndexResp:
                ReadStates.Add(new ReadState(message.Index, message.Entries.Span[0].Data));
                break;
        }

        return StepResult.Accepted;
    }

    private StepResult ForwardProposal(Message message)
    {
        if (Leader.IsNone)
        {
            _logger.Write(RaftLogLevel.Information, $"{Id} no leader at term {Term}; dropping proposal");
            return StepResult.ProposalDropped;
        }

        Send(message with { To = Leader, From = message.From.IsNone ? Id : message.From });
        return StepResult.Accepted;
    }

    /// <summary>
    /// Candidates and pre-candidates wait for different answers, because stale pre-votes must not count.
    /// </summary>
    private StepResult StepCandidate(Message message)
    {
        var awaited = Role == RaftRole.PreCandidate ? MessageType.PreVoteResp : MessageType.VoteResp;
        if (message.Type == MessageType.Prop)
        {
            _logger.Write(RaftLogLevel.Information, $"{Id} no leader at term {Term}; dropping proposal");
            return StepResult.ProposalDropped;
        }

        if (message.Type == MessageType.TimeoutNow)
        {
            _logger.Write(
                RaftLogLevel.Debug,
                $"{Id} [term {Term} state State{Role}] ignored MsgTimeoutNow from {message.From}");
        }
        else if (message.Type == awaited && !IsOldPreVote(message))
        {
            HandleVote(message);
        }
        else if (message.Type == MessageType.VoteResp && _ballot is { } ballot)
        {
            HandleLateVote(message, ballot);
        }

        return StepResult.Accepted;
    }

    /// <summary>
    /// Whether a pre-vote was granted for this term instead of the next one. For example, this member asks in term 2
    /// and gets no answer, another member's election takes it to term 3, and it asks again: answers to the first
    /// request must not count for the second.
    /// </summary>
    private bool IsOldPreVote(Message message) =>
        message.Type == MessageType.PreVoteResp && !message.Reject && message.Term != Term.Next;

    /// <summary>
    /// A pre-candidate still has the term, the vote and the log of its campaign, so it can still win that. Otherwise a
    /// voter whose sync takes longer than an election timeout would never vote in time, as in etcd.
    /// </summary>
    private void HandleLateVote(Message message, Dictionary<MemberId, bool> ballot)
    {
        ballot.TryAdd(message.From, !message.Reject);
        if (Tracker.Config.Voters.VoteResult(ballot) == VoteResult.Won)
        {
            _logger.Write(RaftLogLevel.Information, $"{Id} received the last vote for term {Term} after its timeout");
            Role = RaftRole.Candidate;
            BecomeLeader();
            BroadcastAppend();
        }
    }

    private void HandleVote(Message message)
    {
        _logger.Write(
            RaftLogLevel.Information,
            $"{Id} received {Name(message.Type)} {(message.Reject ? "rejection " : string.Empty)}from "
            + $"{message.From} at term {Term}");
        Tracker.RecordVote(message.From, !message.Reject);
        var result = Tracker.TallyVotes(out var granted, out var rejected);
        _logger.Write(
            RaftLogLevel.Information,
            $"{Id} has received {granted} {Name(message.Type)} votes and {rejected} vote rejections");
        switch (result)
        {
            case VoteResult.Won when Role == RaftRole.PreCandidate:
                AskForVotes(isPreVote: false, isTransfer: false);
                break;
            case VoteResult.Won:
                BecomeLeader();
                BroadcastAppend();
                break;
            case VoteResult.Lost:
                // Stay in this member's own term, because the answer to a pre-vote has the future one.
                BecomeFollower(Term, MemberId.None);
                break;
        }
    }

    private void Campaign(bool isPreVote, bool isTransfer)
    {
        if (IsLeader)
        {
            _logger.Write(RaftLogLevel.Debug, $"{Id} ignoring MsgHup because already leader");
            return;
        }

        if (!IsPromotable)
        {
            _logger.Write(RaftLogLevel.Warning, $"{Id} is unpromotable and can not campaign");
            return;
        }

        if (LostEntries is not null)
        {
            // Otherwise it would keep its lease on a leader that is gone, and ignore all candidates.
            Leader = MemberId.None;
            _logger.Write(RaftLogLevel.Error, $"{Id} cannot campaign: it lacks entries that it has acknowledged");
            return;
        }

        if (HasUnappliedConfChange())
        {
            _logger.Write(
                RaftLogLevel.Warning,
                $"{Id} cannot campaign at term {Term} since there are still pending configuration changes to apply");
            return;
        }

        _logger.Write(RaftLogLevel.Information, $"{Id} is starting a new election at term {Term}");
        AskForVotes(isPreVote, isTransfer);
    }

    private void AskForVotes(bool isPreVote, bool isTransfer)
    {
        if (isPreVote)
        {
            BecomePreCandidate();
        }
        else
        {
            BecomeCandidate();
            _failOver.AwaitVotes(_random);
        }

        var type = isPreVote ? MessageType.PreVote : MessageType.Vote;
        var term = isPreVote ? Term.Next : Term;
        var last = Log.LastEntryId;
        foreach (var id in Tracker.Config.Voters.Union().Ids)
        {
            if (id == Id)
            {
                // This member's own vote counts like any other, once it is durable.
                Send(new Message { Type = MessageTypes.VoteResponse(type), To = id, From = Id, Term = term });
                continue;
            }

            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} [logterm: {last.Term}, index: {last.Index}] sent Msg{type} request to {id} at term {Term}");
            Send(new Message
            {
                Type = type,
                To = id,
                From = Id,
                Term = term,
                Index = last.Index,
                LogTerm = last.Term,
                Context = isTransfer ? TransferContext : default,
            });
        }
    }

    /// <summary>Whether a committed conf change is not applied yet, so that its voters may be unknown here.</summary>
    private bool HasUnappliedConfChange()
    {
        var low = Log.Applied.Next;
        while (low <= Log.Committed)
        {
            var read = Log.TrySliceToApply(low, Log.Committed.Next, _options.MessageSizeBytesMax, out var entries);
            Invariant.Check(read && !entries.IsEmpty, $"unapplied entries from {low} are gone");
            foreach (ref readonly var entry in entries.Span)
            {
                if (entry.Type != EntryType.Normal)
                {
                    return true;
                }
            }

            low += (ulong)entries.Length;
        }

        return false;
    }

    private void AnswerVoteRequest(Message message)
    {
        var canVote = Vote == message.From
            || (Vote.IsNone && Leader.IsNone)
            || (message.Type == MessageType.PreVote && message.Term > Term);
        var last = Log.LastEntryId;
        if (IsRivalBehind(message, last))
        {
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} ignored MsgPreVote from {message.From} at term {Term}: this member asks for pre-votes itself, "
                + $"with the same log and a lower id");
            return;
        }

        var granted = canVote && Log.IsUpToDate(new EntryId(message.LogTerm, message.Index))
            && LostEntries?.AreIn(message.LogTerm, message.Index) != false;
        _logger.Write(
            RaftLogLevel.Information,
            $"{Id} [logterm: {last.Term}, index: {last.Index}, vote: {Vote}] {(granted ? "cast" : "rejected")} "
            + $"{Name(message.Type)} {(granted ? "for" : "from")} {message.From} [logterm: {message.LogTerm}, index: "
            + $"{message.Index}] at term {Term}");

        // Learners vote too if asked. One that was promoted may not know it yet, and its vote may be what lets a member
        // that does know win. A granted vote has the request's term, which is ahead of ours for a pre-vote.
        Send(new Message
        {
            Type = MessageTypes.VoteResponse(message.Type),
            To = message.From,
            From = Id,
            Term = granted ? message.Term : Term,
            Reject = !granted,
        });
        // Without pre-votes, a candidate that cannot win would restart the longer wait of this member for ever.
        if (_options.CampaignsLast && !Log.IsUpToDate(new EntryId(message.LogTerm, message.Index)))
        {
            _randomizedElectionTicks = Math.Min(_randomizedElectionTicks, _options.ElectionTicks);
        }

        if (granted && message.Type == MessageType.Vote)
        {
            _electionElapsed = 0;
            Vote = message.From;
            _failOver.AwaitVotes(_random);
        }
        else if (message.Type == MessageType.PreVote && _failOver.IsOn)
        {
            SettleWithRival(granted, isBehind: !Log.IsUpToDate(new EntryId(message.LogTerm, message.Index)));
        }
    }

    /// <summary>
    /// Whether this member should go before a rival. Two members that lost the leader at the same moment would grant
    /// each other the pre-vote and then split the votes. If their logs are equal, the one with the lower id goes first:
    /// the other grants its pre-vote and gets none.
    /// </summary>
    private bool IsRivalBehind(Message message, EntryId last) =>
        _failOver.IsOn && Role == RaftRole.PreCandidate && message.Type == MessageType.PreVote
        && new EntryId(message.LogTerm, message.Index) == last && message.From.Value > Id.Value;

    /// <summary>After answering another member that also lost the leader, decides which of the two continues.</summary>
    private void SettleWithRival(bool granted, bool isBehind)
    {
        if (granted)
        {
            if (Role == RaftRole.PreCandidate)
            {
                BecomeFollower(Term, MemberId.None);
            }

            _failOver.Yield(_random);
        }
        else if (isBehind && Role == RaftRole.Follower)
        {
            CampaignForLostLeader();
        }
    }

    private void HandleAppend(Message message)
    {
        if (message.Index < Log.Committed)
        {
            AcknowledgeAppend(message.From, Log.Committed);
            return;
        }

        var previous = new EntryId(message.LogTerm, message.Index);
        if (Log.TryAppend(previous, message.Entries, message.Commit, out var last))
        {
            NoteMatch(last, message.Commit);
            AcknowledgeAppend(message.From, last);
            return;
        }

        // A leader that counts on lost entries answers each rejection with the same append at once.
        if (LostEntries is not null && _lastRejection == (message.Index, _ticks))
        {
            return;
        }

        _lastRejection = (message.Index, _ticks);
        Log.TryTerm(message.Index, out var ownTerm);
        _logger.Write(
            RaftLogLevel.Debug,
            $"{Id} [logterm: {ownTerm}, index: {message.Index}] rejected MsgApp [logterm: {message.LogTerm}, "
            + $"index: {message.Index}] from {message.From}");

        // The hint is the last position where the logs can agree. If there is a long uncommitted tail of higher terms
        // here, it saves the leader a probe for each of its entries.
        var hint = Log.FindConflictByTerm(LogIndex.Min(message.Index, Log.LastIndex), message.LogTerm);
        Send(new Message
        {
            Type = MessageType.AppResp,
            To = message.From,
            From = Id,
            Term = Term,
            Index = message.Index,
            Reject = true,
            RejectHint = hint.Index,
            LogTerm = hint.Term,
        });
    }

    // A log that reaches the leader's term has everything that earlier leaders have committed, and the commit index
    // covers the rest. A leader that runs etcd 3.5 may send less, although it has seen more acknowledged.
    private void NoteMatch(LogIndex last, LogIndex commit)
    {
        _overestimatedSince = 0;
        if (LostEntries is { } lost && last >= commit && Log.MatchesTerm(new EntryId(Term, last))
            && (lost == Elections.LostEntries.Unknown || lost.AreIn(Term, last)))
        {
            LostEntries = null;
            _logger.Write(RaftLogLevel.Information, $"{Id} has the lost entries of its log again, and votes again");
        }
    }

    private void AcknowledgeAppend(MemberId leader, LogIndex index) =>
        Send(new Message { Type = MessageType.AppResp, To = leader, From = Id, Term = Term, Index = index });

    private void HandleSnapshot(Message message)
    {
        var snapshot = message.Snapshot ?? Snapshot.Empty;
        var restored = TryRestore(snapshot);
        _logger.Write(
            RaftLogLevel.Information,
            $"{Id} [commit: {Log.Committed}] {(restored ? "restored" : "ignored")} snapshot [index: "
            + $"{snapshot.Metadata.Index}, term: {snapshot.Metadata.Term}]");
        Send(new Message
        {
            Type = MessageType.AppResp,
            To = message.From,
            From = Id,
            Term = Term,
            Index = restored ? Log.LastIndex : Log.Committed,
        });
    }

    /// <summary>
    /// Replaces log and configuration with those of a snapshot; false if it is old, known, or not for this member.
    /// </summary>
    private bool TryRestore(Snapshot snapshot)
    {
        var metadata = snapshot.Metadata;
        if (metadata.Index <= Log.Committed)
        {
            return false;
        }

        Invariant.Check(Role == RaftRole.Follower, $"attempted to restore snapshot as {Role}");
        var confState = metadata.ConfState;
        if (!confState.Voters.Contains(Id) && !confState.Learners.Contains(Id)
            && !confState.VotersOutgoing.Contains(Id))
        {
            _logger.Write(
                RaftLogLevel.Warning,
                $"{Id} attempted to restore snapshot but it is not in the ConfState; should never happen");
            return false;
        }

        if (!ConfChanger.TryRestore(Tracker, metadata.Index, confState, out var changer, out var problem))
        {
            _logger.Write(RaftLogLevel.Error, $"{Id} rejected a snapshot with an invalid ConfState: {problem}");
            return false;
        }

        if (Log.MatchesTerm(new EntryId(metadata.Term, metadata.Index)))
        {
            var last = Log.LastEntryId;
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} [commit: {Log.Committed}, lastindex: {last.Index}, lastterm: {last.Term}] fast-forwarded "
                + $"commit to snapshot [index: {metadata.Index}, term: {metadata.Term}]");
            Log.CommitTo(metadata.Index);
            return false;
        }

        Log.Restore(snapshot);
        RestoredIndex = metadata.Index;
        SwitchToConfig(changer);
        _logger.Write(
            RaftLogLevel.Information,
            $"{Id} [commit: {Log.Committed}, lastindex: {metadata.Index}, lastterm: {metadata.Term}] restored "
            + $"snapshot [index: {metadata.Index}, term: {metadata.Term}]");
        return true;
    }

    private static string Name(MessageType type) => "Msg" + type.ToString();
}
