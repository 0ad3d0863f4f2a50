using Netcd.Base.Records;
using Netcd.Raft.ConfChanges;
using Netcd.Raft.Elections;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Reads;
using Netcd.Raft.Tracker;

namespace Netcd.Raft;

/// <summary>
/// The algorithm: term, vote, role, and what each input does to them. This part holds the state and its transitions;
/// <c>RaftCore.Leader.cs</c> has the behaviour of a leader, <c>RaftCore.Follower.cs</c> that of followers and
/// candidates. Model: etcd-io/raft raft.go. Comments name the sections of the paper and the thesis that rules come
/// from.
/// </summary>
internal sealed partial class RaftCore
{
    /// <summary>
    /// Context of a vote request that comes from a leadership transfer, and therefore overrides leases.
    /// </summary>
    private static readonly byte[] TransferContext = "CampaignTransfer"u8.ToArray();

    private readonly RaftOptions _options;
    private readonly Prng _random;
    private readonly RaftLogLines _logger;
    private readonly FailOver _failOver;

    // The only leader seen in this term; kept when it is lost. Invariant: a term has at most one leader.
    private MemberId _leaderOfTerm;

    // In ticks, since a leader was last heard from or, on the leader, since its last quorum check.
    private int _electionElapsed;

    // Drawn again at each change of role, because different timeouts are what ends split votes (paper, section 5.2).
    private int _randomizedElectionTicks;

    // While entries are lost: since which tick the leader counts on acknowledgements from before the start; 0 if it
    // does not.
    private ulong _overestimatedSince;
    private (LogIndex Index, ulong Tick) _lastRejection;

    // Ticks since the start.
    private ulong _ticks = 1;

    // Leader only. Index of the newest conf change that may be unapplied. The next one is rejected until it is applied.
    private LogIndex _pendingConfIndex;

    // Pre-candidate only. The votes for this term, if this member was its candidate until the election timed out.
    private Dictionary<MemberId, bool>? _ballot;

    private RaftReadQueue _reads = new();
    private List<Message> _postponedReads = [];

    public RaftCore(RaftOptions options, ILogStorage storage, Prng random, RaftLogLines logger)
    {
        _options = options;
        _random = random;
        _logger = logger;
        LostEntries = options.LostEntries;
        _failOver = new FailOver(options.ElectionTicks);
        Tracker = new ProgressTracker(options.InflightMessagesMax, options.InflightBytesMax);
        Log = new RaftLog(storage, options.MessageSizeBytesMax, logger);

        var confState = storage.InitialConfState;
        var restored = ConfChanger.TryRestore(Tracker, Log.LastIndex, confState, out var changer, out var problem);
        Invariant.Check(restored, $"unable to restore config: {problem}");
        SwitchToConfig(changer);

        var hardState = storage.InitialHardState;
        if (!hardState.IsEmpty)
        {
            Log.LoadCommit(hardState.Commit);
            Term = hardState.Term;
            Vote = hardState.Vote;
        }

        if (options.Applied > LogIndex.Zero)
        {
            Log.AppliedTo(options.Applied, 0);
        }

        BecomeFollower(Term, MemberId.None);
        var last = Log.LastEntryId;
        _logger.Write(
            RaftLogLevel.Information,
            $"newRaft {Id} [peers: [{string.Join(',', Tracker.Config.Voters.Union().List)}], term: {Term}, commit: "
            + $"{Log.Committed}, applied: {Log.Applied}, lastindex: {last.Index}, lastterm: {last.Term}]");
    }

    public MemberId Id => _options.Id;

    public Term Term { get; private set; }

    public MemberId Vote { get; private set; }

    public RaftRole Role { get; private set; }

    public MemberId Leader { get; private set; }

    /// <summary>The member that is to take over the leadership; none unless a transfer is in progress.</summary>
    public MemberId Transferee { get; private set; }

    public RaftLog Log { get; }

    public ProgressTracker Tracker { get; }

    /// <summary>
    /// Index of the last snapshot received from a leader. The configuration in force is at least as new.
    /// </summary>
    public LogIndex RestoredIndex { get; private set; }

    /// <summary>What the log had before the start; null if nothing was lost, or a leader has sent it again.</summary>
    public LostEntries? LostEntries { get; private set; }

    public bool NeedsNewLeader =>
        _overestimatedSince != 0 && _ticks - _overestimatedSince >= (ulong)_options.ElectionTicks;

    /// <summary>Messages to send at once.</summary>
    public List<Message> Messages { get; private set; } = [];

    /// <summary>
    /// Messages to send, or to step here, once everything that is unstable now is durable. Votes and acknowledgements
    /// are promises that must survive a crash (thesis, section 3.8).
    /// </summary>
    public List<Message> MessagesAfterAppend { get; private set; } = [];

    /// <summary>Whether answers to heartbeats are among <see cref="MessagesAfterAppend"/>.</summary>
    public bool DefersHeartbeats { get; set; }

    public List<ReadState> ReadStates { get; private set; } = [];

    public SoftState SoftState => new(Leader, Role);

    public HardState HardState => new(Term, Vote, Log.Committed);

    private bool IsLeader => Role == RaftRole.Leader;

    /// <summary>Whether this member is a voter, without a snapshot on its way into storage.</summary>
    private bool IsPromotable =>
        Tracker.Progress.TryGet(Id, out var progress) && !progress.IsLearner && !Log.HasPendingSnapshot;

    /// <summary>Returns the queued messages and read states, and starts new queues.</summary>
    public (IReadOnlyList<Message> Now, IReadOnlyList<Message> AfterAppend, IReadOnlyList<ReadState> Reads) TakeQueues()
    {
        MessageJoiner.Join(Messages);
        MessageJoiner.Join(MessagesAfterAppend);

        // Returned queues never change again. Empty queues are not returned, so that they can be kept.
        IReadOnlyList<Message> now = Messages.Count == 0 ? [] : Messages;
        IReadOnlyList<Message> afterAppend = MessagesAfterAppend.Count == 0 ? [] : MessagesAfterAppend;
        IReadOnlyList<ReadState> reads = ReadStates.Count == 0 ? [] : ReadStates;
        Messages = Messages.Count == 0 ? Messages : [];
        MessagesAfterAppend = MessagesAfterAppend.Count == 0 ? MessagesAfterAppend : [];
        ReadStates = ReadStates.Count == 0 ? ReadStates : [];
        return (now, afterAppend, reads);
    }

    public void Tick()
    {
        _ticks++;
        _electionElapsed++;
        if (IsLeader)
        {
            TickLeader();
        }
        else if (_failOver.Tick())
        {
            CampaignForLostLeader();
        }
        else if (IsPromotable && _electionElapsed >= _randomizedElectionTicks)
        {
            _electionElapsed = 0;
            Campaign();
        }
    }

    /// <summary>Starts an election, unless this member already leads or may not campaign.</summary>
    public void Campaign() => Campaign(_options.PreVote, isTransfer: false);

    /// <summary>For test scenarios that fix the order of elections.</summary>
    public void SetRandomizedElectionTicks(int ticks) => _randomizedElectionTicks = ticks;

    /// <summary>Handles a message that passed its checks, or one from this member to itself.</summary>
    public StepResult Step(Message message)
    {
        if (message.Term > Term)
        {
            if (!TakeHigherTerm(message))
            {
                return StepResult.Accepted;
            }
        }
        else if (message.Term < Term && message.Term != Term.Zero)
        {
            AnswerLowerTerm(message);
            return StepResult.Accepted;
        }

        switch (message.Type)
        {
            case MessageType.Vote:
            case MessageType.PreVote:
                AnswerVoteRequest(message);
                return StepResult.Accepted;
            case MessageType.App:
            case MessageType.Heartbeat:
            case MessageType.Snap:
                return StepFromLeader(message);
            default:
                return Role switch
                {
                    RaftRole.Leader => StepLeader(message),
                    RaftRole.Follower => StepFollower(message),
                    _ => StepCandidate(message),
                };
        }
    }

    /// <summary>Notes that entries up to an index are applied. May propose to end a joint configuration.</summary>
    public void AppliedTo(LogIndex index, ulong encodedBytes)
    {
        Log.AppliedTo(LogIndex.Max(index, Log.Applied), encodedBytes);
        LeaveJointIfDue();
    }

    /// <summary>Notes that a snapshot is in storage. Everything that it covers is applied.</summary>
    public void SnapshotStored(LogIndex index)
    {
        Log.StableSnapshotTo(index);
        AppliedTo(index, 0);
    }

    /// <summary>
    /// Puts a committed change into force. A change that does not fit, which no leader accepts into the log, changes
    /// nothing. That is so on every member, because all have the same configuration at the same entry.
    /// </summary>
    public ConfState ApplyConfChange(ConfChangeV2 change)
    {
        var changer = ConfChanger.From(Tracker, Log.LastIndex);
        if (changer.TryApply(change, out var problem))
        {
            return SwitchToConfig(changer);
        }

        _logger.Write(
            RaftLogLevel.Error, $"{Id} ignored conf change {Describe(change)} at config {Tracker.Config}: {problem}");
        return Tracker.Config.ToConfState();
    }

    private bool TakeHigherTerm(Message message)
    {
        if (message.Type is MessageType.Vote or MessageType.PreVote)
        {
            // Grant no vote within an election timeout of hearing from a leader. Otherwise a member that was cut off or
            // removed would disturb a healthy cluster (thesis, section 4.2.3).
            var isTransfer = message.Context.Span.SequenceEqual(TransferContext);
            var inLease = !Leader.IsNone && _electionElapsed < _options.ElectionTicks;
            if (inLease && !isTransfer)
            {
                var last = Log.LastEntryId;
                _logger.Write(
                    RaftLogLevel.Information,
                    $"{Id} [logterm: {last.Term}, index: {last.Index}, vote: {Vote}] ignored {Name(message.Type)} "
                    + $"from {message.From} [logterm: {message.LogTerm}, index: {message.Index}] at term {Term}: "
                    + $"lease is not expired (remaining ticks: {_options.ElectionTicks - _electionElapsed})");
                if (message.Type == MessageType.PreVote)
                {
                    _failOver.KeepEarly(message);
                }

                return false;
            }
        }

        // A pre-vote request has a future term but changes nothing here; if it is granted, the answer has that term.
        if (message.Type == MessageType.PreVote || (message.Type == MessageType.PreVoteResp && !message.Reject))
        {
            return true;
        }

        _logger.Write(
            RaftLogLevel.Information,
            $"{Id} [term: {Term}] received a {Name(message.Type)} message with higher term from {message.From} "
            + $"[term: {message.Term}]");
        var isFromLeader = message.Type is MessageType.App or MessageType.Heartbeat or MessageType.Snap;
        BecomeFollower(message.Term, isFromLeader ? message.From : MemberId.None);
        return true;
    }

    private void AnswerLowerTerm(Message message)
    {
        if (message.Type is MessageType.Heartbeat or MessageType.App)
        {
            // This member's term may have advanced while it was cut off, and with leases and pre-votes nobody would
            // follow it. When the old leader learns the higher term, it steps down and there is an election.
            Send(new Message { Type = MessageType.AppResp, To = message.From, From = Id, Term = Term });
        }
        else if (message.Type == MessageType.PreVote)
        {
            // Without an answer, a mixed cluster could get stuck: a candidate of an old term with a better log must
            // learn the term.
            var last = Log.LastEntryId;
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} [logterm: {last.Term}, index: {last.Index}, vote: {Vote}] rejected {Name(message.Type)} "
                + $"from {message.From} [logterm: {message.LogTerm}, index: {message.Index}] at term {Term}");
            Send(new Message
            {
                Type = MessageType.PreVoteResp, To = message.From, From = Id, Term = Term, Reject = true,
            });
        }
        else
        {
            _logger.Write(
                RaftLogLevel.Information,
                $"{Id} [term: {Term}] ignored a {Name(message.Type)} message with lower term from {message.From} "
                + $"[term: {message.Term}]");
        }
    }

    private void BecomeFollower(Term term, MemberId leader)
    {
        Reset(term);
        FollowLeader(leader);
        Role = RaftRole.Follower;
        _logger.Write(RaftLogLevel.Information, $"{Id} became follower at term {Term}");
    }

    private void BecomeCandidate()
    {
        Invariant.Check(!IsLeader, $"invalid transition [leader -> candidate]");
        Reset(Term.Next);
        Vote = Id;
        Role = RaftRole.Candidate;
        _logger.Write(RaftLogLevel.Information, $"{Id} became candidate at term {Term}");
    }

    /// <summary>Asks for pre-votes first; term and vote stay as they are.</summary>
    private void BecomePreCandidate()
    {
        Invariant.Check(!IsLeader, $"invalid transition [leader -> pre-candidate]");
        _ballot = Role == RaftRole.Candidate ? new(Tracker.Votes) : _ballot;
        Tracker.ResetVotes();
        Leader = MemberId.None;
        Role = RaftRole.PreCandidate;
        _logger.Write(RaftLogLevel.Information, $"{Id} became pre-candidate at term {Term}");
    }

    private void BecomeLeader()
    {
        Invariant.Check(Role == RaftRole.Candidate, $"invalid transition [{Role} -> leader]");
        Invariant.Check(_leaderOfTerm.IsNone, $"{_leaderOfTerm} already leads term {Term}");
        Reset(Term);
        FollowLeader(Id);
        Role = RaftRole.Leader;
        Invariant.Check(Tracker.Progress.TryGet(Id, out var progress), $"leader {Id} is not a member");
        progress.BecomeReplicate();
        progress.RecentActive = true;

        // The tail may contain an unapplied change. Waiting for the whole tail is cheaper than searching it.
        _pendingConfIndex = Log.LastIndex;
        AppendEntries([default]);
        _logger.Write(RaftLogLevel.Information, $"{Id} became leader at term {Term}");
    }

    private void Reset(Term term)
    {
        Invariant.Check(term >= Term, $"term goes back from {Term} to {term}");
        if (Term != term)
        {
            Term = term;
            Vote = MemberId.None;
            _leaderOfTerm = MemberId.None;
            _overestimatedSince = 0;
        }

        Leader = MemberId.None;
        Transferee = MemberId.None;
        _electionElapsed = 0;
        _randomizedElectionTicks = _options.ElectionTicks + _random.Next(_options.ElectionTicks)
            + (_options.CampaignsLast ? _options.ElectionTicks : 0);
        Tracker.ResetVotes();
        _ballot = null;
        var last = Log.LastIndex;
        for (var i = 0; i < Tracker.Progress.Count; i++)
        {
            var isSelf = Tracker.Progress.IdAt(i) == Id;
            Tracker.Progress.At(i).Reset(isSelf ? last : LogIndex.Zero, last.Next);
        }

        _pendingConfIndex = LogIndex.Zero;
        _reads = new RaftReadQueue();
        _postponedReads.Clear();
    }

    private void FollowLeader(MemberId leader)
    {
        Leader = leader;
        if (!leader.IsNone)
        {
            _leaderOfTerm = leader;
            _failOver.End();
        }
    }

    /// <summary>Puts a configuration into force and does what the new quorum requires.</summary>
    private ConfState SwitchToConfig(ConfChanger changer)
    {
        Tracker.Switch(changer.Config, changer.Progress);
        _logger.Write(RaftLogLevel.Information, $"{Id} switched to configuration {Tracker.Config}");
        var state = Tracker.Config.ToConfState();
        if (!IsLeader)
        {
            return state;
        }

        if (!Tracker.Progress.TryGet(Id, out var own) || own.IsLearner)
        {
            // A leader that is removed or demoted leads on, as in etcd.
            return state;
        }

        if (TryCommit())
        {
            BroadcastAppend();
        }
        else
        {
            // Probe new members now instead of at the next heartbeat or proposal.
            for (var i = 0; i < Tracker.Progress.Count; i++)
            {
                if (Tracker.Progress.IdAt(i) != Id)
                {
                    TrySendAppend(Tracker.Progress.IdAt(i), Tracker.Progress.At(i), sendIfEmpty: false);
                }
            }
        }

        AnswerConfirmedReads();
        if (!Transferee.IsNone && !Tracker.Config.Voters.Contains(Transferee))
        {
            Transferee = MemberId.None;
        }

        return state;
    }

    private void Send(Message message)
    {
        var isPromise = message.Type is MessageType.AppResp or MessageType.VoteResp or MessageType.PreVoteResp;
        if (isPromise || (DefersHeartbeats && message.Type == MessageType.HeartbeatResp))
        {
            MessagesAfterAppend.Add(message);
            return;
        }

        Invariant.Check(message.To != Id, $"message should not be self-addressed when sending {message.Type}");
        Messages.Add(message);
    }
}
