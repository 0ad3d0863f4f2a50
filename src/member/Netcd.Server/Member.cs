using System.Globalization;
using Netcd.Base;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Scheduling;
using Netcd.Server.Jobs.Changes;
using Netcd.Server.Jobs.Compaction;
using Netcd.Server.Jobs.Damage;
using Netcd.Server.Jobs.Defragmenting;
using Netcd.Server.Jobs.Erasing;
using Netcd.Server.Jobs.Leasing;
using Netcd.Server.Jobs.Upkeep;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Applying;
using Netcd.Server.Loops.Consensus;
using Netcd.Server.Loops.Leading;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Persisting;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.SlowRequests;
using Netcd.Server.Loops.Snapshots;
using Netcd.Server.Loops.Waiting;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Damage;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.States;
using Netcd.State.Machine.Apply;
using Netcd.State.Machine.Auth;
using Netcd.State.Machine.KeyValues;
using Netcd.State.Machine.Membership;
using Netcd.State.Machine.Requests;
using Netcd.State.Machine.Versions;
using Netcd.Store.Auth;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Watch;
using Netcd.Wal;

namespace Netcd.Server;

/// <summary>
/// One running member. It wires the parts together, starts and stops their loops, and shows them to the API; no part
/// refers back to it. ARCHITECTURE.md lists the loops. <see cref="Open"/> creates a member, <see cref="Start"/> starts
/// it, and <see cref="Dispose"/> ends it. If the process is killed instead, nothing that was acknowledged is lost.
/// </summary>
public sealed class Member : IMember, IDisposable
{
    private readonly MemberCore _core;
    private readonly BootResult _boot;
    private readonly RequestIntake _intake;
    private readonly LeaseService _leases;
    private readonly LeasePrimacy _primacy;
    private readonly StrictMembers _strictMembers;
    private readonly Leaving _leaving;
    private readonly LeaderTransfer _transfer;
    private readonly PeerRoster? _roster;
    private readonly PeerIntake _peerIntake = new();
    private readonly RaftLoop _raft;
    private readonly StateMachine _state;
    private readonly Applier _applier;
    private readonly MemberUpkeep _upkeep;
    private readonly Housekeeper _housekeeper;
    private readonly ChoreLoop _logReader;
    private readonly StoreWorker _storeWorker;
    private readonly RequestExpiry _expiry;
    private ITimer? _ticks;
    private bool _isDisposed;

    private Member(MemberOptions options, BootResult boot)
    {
        var (store, lifetime) = (boot.Parts.Store, boot.Lifetime);
        (_boot, Parts) = (boot, boot.Parts);
        _core = new MemberCore(options, boot);
        _intake = new RequestIntake(_core, () => Auth, Parts.Alarms.Has);
        _leaving = new Leaving(_core);
        _roster = options.Transport is { } transport ? new PeerRoster(transport, Id) : null;
        _storeWorker = new StoreWorker(store, options.Time, lifetime.Fail)
        {
            CommitSeconds = Metrics.BackendCommitSeconds,
            Compacted = new StoreLog(options.Log, store).Compacted,
        };
        Watchers = new WatchHub(store, options.Watch with { ClusterId = ClusterId, MemberId = Id }, options.Time);
        store.Watchers = Watchers;

        var cluster = new ClusterHost(_core, _intake, store.HashKeyValuesAsync, store.ComparableHashes);
        var leaders = new LeaderLookup(cluster, options.Time, options.ElectionTimeout, options.RequestTimeout);
        _primacy = new LeasePrimacy(_core, Lessor);
        _housekeeper = new Housekeeper(_core, boot, OnForcedSnapshotSaved);
        _logReader = new ChoreLoop("log reader", options.Runtime, lifetime.Fail, waitsForDisk: true);
        _upkeep = new MemberUpkeep(_core, _intake, cluster, _housekeeper, Parts);
        (_state, _applier) = NewApplier();
        var peers = new PeerPrograms(cluster, options.PeerClient, options.ElectionTimeout, options.Time);
        var node = RaftNodes.Create(options, boot);
        HandOver = new HandOver(_core, node, _intake, peers);
        _transfer = new LeaderTransfer(_core, HandOver);
        _raft = NewRaftLoop(node, peers, new RaftObserver(_core, _primacy, leaders, _upkeep, _housekeeper));
        _core.Raft.Owner = options.Runtime.NewLoop("raft", _raft, lifetime.Fail);
        _expiry = new RequestExpiry(_core, _raft.Stall);
        var proof = new LeadershipProof(cluster, options.Time, options.ElectionTimeout);
        _leases = new LeaseService(cluster, Lessor, options.PeerClient, leaders, proof);
        _strictMembers = new StrictMembers(cluster, options.PeerClient, options.ElectionTimeout, options.Time);
        Changes = new MemberChanges(_core, _intake, _upkeep.Learners, leaders, peers, () => Auth);
        FreeSpace = new FreeSpace(_core);
        var turns = new DefragmentTurns(cluster, _intake, peers);
        Defragmenter = new MemberDefragmenter(_core, store, Parts.Alarms.Has, turns);
        Eraser = new MemberEraser(_core, store, boot.Log, _intake, _housekeeper, Defragmenter);
        var source = new DatabaseSource(_core, store);
        PeerService = new PeerService(
            _core, cluster, _leases, Changes, Defragmenter, HandOver, source, () => StorageVersion);
    }

    /// <summary>Answers the requests that arrive on the peer routes.</summary>
    public IPeerService PeerService { get; }

    /// <summary>Completes when this member has published itself through the log and can serve.</summary>
    public Task Ready => State.Ready;

    /// <summary>The failure that stopped the member, if there was one.</summary>
    public Exception? Failure => State.Failure;

    public MemberStateKeeper State => _core.State;

    public FreeSpace FreeSpace { get; }

    public MemberChanges Changes { get; }

    public MemberDefragmenter Defragmenter { get; }

    public MemberEraser Eraser { get; }

    public DamageKeeper Damage => _core.Damage;

    public ulong ClusterId => _core.ClusterId;

    public MemberId Id => _core.Id;

    /// <summary>Raft's current term.</summary>
    public Term Term => _core.Status.Term;

    public Term AppliedTerm => _core.Status.AppliedTerm;

    public MemberId Leader => _core.Status.Leader;

    public LogIndex CommittedIndex => _core.Status.Committed;

    public (LogIndex Index, Term Term) LastEntry => _core.Status.LastEntry;

    public LogIndex AppliedIndex => _core.Waiters.Applied;

    public bool IsLearner => Parts.Cluster.IsLearner(Id);

    public bool IsCapable => Parts.Cluster.Version.Length > 0;

    public string ClusterVersion => Parts.Cluster.Version;

    public string StorageVersion => StoredVersion.Detect(Parts.Store);

    public IReadOnlyList<ClusterMember> Members => Parts.Cluster.Members;

    public IReadOnlyCollection<MemberId> RemovedMembers => Parts.Cluster.Removed;

    public IReadOnlyList<Alarm> Alarms => Parts.Alarms.All;

    public AuthState Auth => Parts.Auth.State;

    public SimpleTokens Tokens => Parts.Tokens;

    public string DowngradeTarget => Parts.Cluster.DowngradeTarget;

    public Lessor Lessor => Parts.Lessor;

    public WatchHub Watchers { get; }

    /// <summary>The store, for reads, hashes and history. Writes go through <see cref="Propose"/> only.</summary>
    public MvccStore Store => Parts.Store;

    public IRuntime Runtime => _core.Options.Runtime;

    public MemberMetrics Metrics => _core.Options.Metrics;

    public int ProposalsPending => _core.Pending.Count;

    public Quota Quota => Parts.Quota;

    public bool MustJudge => Parts.Checks.AreReduced;

    /// <summary>For the checks of tests.</summary>
    internal MemberCore Core => _core;

    internal MemberParts Parts { get; }

    /// <inheritdoc cref="Core"/>
    internal Applier Applier => _applier;

    /// <inheritdoc cref="Core"/>
    internal RequestIntake Intake => _intake;

    internal RaftLoop RaftLoop => _raft;

    internal HandOver HandOver { get; }

    /// <summary>For the checks of tests, between two steps of the raft loop.</summary>
    internal MemoryLogStorage RaftLog => _boot.Storage;

    /// <summary>
    /// Opens or creates the member's data; nothing runs before <see cref="Start"/>. Throws the exceptions of reading
    /// the data: <see cref="MemberStartException"/>, <see cref="CorruptionException"/>, <see cref="IOException"/>.
    /// </summary>
    public static Member Open(MemberOptions options)
    {
        options = options.WithMetrics();
        var member = new Member(options, new MemberBoot(options).Run());
        if (member.Failure is { } early)
        {
            member.Dispose();
            throw new IOException("the backend failed while it was being opened", early);
        }

        member.BeginReacting();
        StartMarks.Of(options)?.Write(member.Id);
        return member;
    }

    /// <summary>
    /// If a member has data and must compare it before it serves, checks whether a peer has different data at the same
    /// revision. If this returns false, the member must not start. Call it before <see cref="Start"/>.
    /// </summary>
    /// <remarks>
    /// The hash of a store without keys waits for the end of a compaction, which continues only after the start.
    /// </remarks>
    public Task<bool> IsSoundAtStartAsync() =>
        _core.Options.Corruption.ChecksAtStart && !State.IsQuarantined
        && Store.Backend.ConsistentIndex != LogIndex.Zero && !Store.HashAwaitsCompaction
            ? _upkeep.IsSoundAtStartAsync()
            : Task.FromResult(true);

    /// <summary>
    /// If the member was stopped while it joined, asks the others again which releases they run. It reads their log by
    /// those rules. Call it before <see cref="Start"/>.
    /// </summary>
    public async Task ResumeJoinAsync()
    {
        if (!_core.Options.IsNewCluster && !Members.Any(one => one.Id == Id && one.Name.Length > 0))
        {
            Parts.Checks.FoundAtJoin ??= await _upkeep.FindOldestEtcdAsync();
        }
    }

    /// <summary>Describes for people what each loop is doing. Does not wait for any of them.</summary>
    public string DescribeLoops() =>
        $"""
        member {Id}, leader {Leader}, term {Term.Value}, committed {CommittedIndex}, applied {AppliedIndex}
        {ProposalsPending} requests wait for their result
        raft: {_raft.State}
        log writer: {_raft.Writes.Loop.State}
        apply: {_applier.State}
        upkeep: {_upkeep.Loop.State}
        housekeeping: {_housekeeper.Loop.State}
        log reader: {_logReader.State}

        """;

    /// <summary>Starts the loops. Waiters may be called from now on.</summary>
    public void Start()
    {
        var options = _core.Options;
        if (options.Transport is { } transport)
        {
            var claim = new RemovalClaim(_core, _leaving, () => _intake.ReadIndexAsync());
            new PeerEntrance(_core, _peerIntake, claim, _storeWorker.RequestScrub).Start(transport, _boot.Remotes);
            _roster?.Become(_boot.Peers);
        }

        _core.Log(
            RaftLogLevel.Information,
            "starting etcd server",
            ("local-member-id", Id),
            ("cluster-id", ClusterId.ToString("x", CultureInfo.InvariantCulture)),
            ("local-server-version", ServerVersion.Text),
            ("cluster-version", IsCapable ? Release.Short(ClusterVersion) : "to_be_decided"));
        _storeWorker.Start();
        Watchers.NotifyUpTo(Store.CurrentRevision);
        Watchers.Start(_core.Lifetime.Fail);
        _raft.Writes.Loop.Driver.Start();
        _core.Raft.Owner.Start();
        _applier.Driver.Start();
        _housekeeper.Loop.Start();
        _logReader.Start();
        _upkeep.Start(_expiry, Defragmenter, () => Store.CurrentRevision, ReopenAsync);
        _ticks = options.Time.CreateTimer(_ => Tick(), null, options.TickInterval, options.TickInterval);
    }

    /// <summary>If there is no leader, starts an election without waiting for the election timeout.</summary>
    public void Campaign() => _core.Raft.Post(RaftInput.Campaign);

    public void OnBatchAnswered(Action flush) => _core.OnBatchAnswered(flush);

    public ulong NextRequestId() => _core.Ids.Next();

    public Refusal Judge(
        InternalRequestKind kind, ReadOnlySpan<byte> message, in AuthCaller caller, bool isBrief = false) =>
        Parts.Checks.Judge(kind, message, caller, isBrief);

    public Task<bool> MayLogAnyNameAsync() => _strictMembers.AreAbsentAsync();

    public void Propose(ulong requestId, ReadOnlyMemory<byte> request, IProposalWaiter waiter)
    {
        if (request.Length > _core.Options.RequestBytesMax)
        {
            waiter.Refused(Refusal.RequestTooLarge);
            return;
        }

        _intake.Propose(requestId, request, waiter);
    }

    public void RefuseForSpace(IProposalWaiter waiter) => _intake.RefuseForSpace(waiter);

    public bool TryReadIndexNow() => _core.Status.CanReadNow(AppliedIndex);

    public void ReadIndex(IReadWaiter waiter) => _intake.ReadIndex(waiter);

    public ValueTask<PeerLeaseRenewal> RenewLeaseAsync(LeaseId lease, CancellationToken cancellation) =>
        _leases.RenewAsync(lease, cancellation);

    public ValueTask<PeerLeaseTimes> LeaseTimesAsync(LeaseId lease, bool withKeys, CancellationToken cancellation) =>
        _leases.TimesAsync(lease, withKeys, cancellation);

    public Task<Refusal> MoveLeaderAsync(MemberId target, CancellationToken cancellation) =>
        _transfer.MoveAsync(target, cancellation);

    /// <inheritdoc cref="LeaderTransfer.LeaveAsync"/>
    public Task HandOverAsync(CancellationToken cancellation)
    {
        State.BeginLeaving();
        return _transfer.LeaveAsync(cancellation);
    }

    public Task DefragmentAsync(CancellationToken cancellation) => Defragmenter.RunAsync(cancellation);

    public async Task<string?> DescribeRaftAsync() =>
        await _intake.StatusAsync() is { } status ? RaftStatusJson.Of(status) : null;

    /// <summary>
    /// Makes the next start scan the database if a failure may come from its pages or the index. Thread safe.
    /// </summary>
    public void PrepareExitAfter(Exception failure)
    {
        if (failure.GetBaseException() is not (IOException or UnauthorizedAccessException))
        {
            _storeWorker.DiscardCheckpoints();
        }
    }

    /// <summary>
    /// Ends everything in order: rejects new requests, refuses waiting ones, syncs and closes the log and the backend.
    /// Blocks until that is done. May be called more than once, but not by one of the member's loops.
    /// </summary>
    public void Dispose()
    {
        if (_isDisposed)
        {
            return;
        }

        _isDisposed = true;
        State.Stop();
        _ticks?.Dispose();
        _leaving.Dispose();
        _upkeep.Dispose();
        CloseInboxes();
        _raft.Writes.Loop.Driver.Join();
        _core.Raft.Owner.Join();
        _applier.Driver.Join();
        _upkeep.Loop.Join();
        _housekeeper.Loop.Join();
        _housekeeper.Dispose();
        _logReader.Join();
        _core.Options.Transport?.Stop();
        _expiry.RefuseAll();
        var isOrderly = _ticks is not null && State.MayWriteAtStop;
        _storeWorker.Stop(writesCheckpoint: isOrderly);
        Watchers.Dispose();
        using (_boot.Log)
        using (Parts.Backend)
        {
            if (isOrderly && State.MayWriteAtStop)
            {
                _raft.Writes.FlushHere();
                _housekeeper.Snapshots.SaveAtStop(_state);
            }
        }
    }

    private void Tick()
    {
        // The only voter renews leases without its raft loop, which waits for each sync.
        if (_core.Status.SoleLeaderTerm != Term.Zero)
        {
            _primacy.KeepCounting();
        }

        _core.Raft.Post(RaftInput.Tick);
    }

    private (StateMachine State, Applier Applier) NewApplier()
    {
        var options = _core.Options;
        var watch = new SlowApplyMonitor(
            options.Time, options.ApplyWarning, Metrics, () => Store.CurrentRevision, ClusterId, Id, options.Log);
        var installer = new SnapshotInstaller(
            Parts, options, _core.Layout, _housekeeper.SnapshotFiles, _core.Received, _core.Lifetime.Fail);
        var unreadable = new UnreadableEntries(
            _housekeeper.Snapshots, _core.Status, _boot.Snapshot, _boot.Storage.LastIndex);
        var effects = new EffectHandler(
            _core, Store, _intake, _upkeep, _housekeeper, _storeWorker, Watchers, _primacy, _roster, _leaving,
            unreadable, watch);
        var reports = new ApplyReports(
            watch.Times,
            options.Log is null ? null : new AuthLog(options.Log),
            options.Log is null ? null : new ClusterLog(ClusterId, Id, options.Log),
            options.RequestObserver is null ? null : new WrittenKeys());
        var log = (_boot.Snapshot.Metadata, _boot.Storage.LastIndex);
        var state = new StateMachine(Parts, Id, log, _boot.AmbiguousChanges, options.LearnersMax, reports);
        return (state, new Applier(_core, Parts, state, installer, effects, watch));
    }

    private RaftLoop NewRaftLoop(RaftNode node, PeerPrograms peers, RaftObserver observer)
    {
        var (options, snapshots) = (_core.Options, _housekeeper.Snapshots);
        var loopOptions = RaftLoopOptions.Of(options);
        var reads = new LinearizableReads(
            _core.Ids, _core.Waiters, MemberLimits.UpkeepRoundTicks, loopOptions.RequestTimeoutTicks, Metrics,
            options.Time, options.TickInterval, options.Log);
        var outbox = options.Transport is { } transport
            ? new PeerOutbox(transport, Parts.Cluster.IsRemoved, _applier.RequestSnapshot)
            : null;
        var logWriter = new LogWriter(
            _boot.Log, _core.Status, snapshots.SaveLeaders, outbox, _housekeeper.PrepareLog, options.Time,
            Metrics.LogSyncSeconds, options.Backend.LogSyncs, options.Log);
        _boot.Storage.Source = new LogFetcher(
            _logReader,
            new EntryReader(options.Disk, _core.Layout.Wal),
            entries => _core.Raft.Post(RaftInput.EntriesFetched(entries)),
            options.Log)
        {
            Suspected = _upkeep.LogScrub.Request,
        };
        var retention = new LogRetention(_boot.Storage, _boot.Log, loopOptions, snapshots.Release);
        var links = new RaftLinks(
            _core.Raft, _core.Status, _core.Pending, _peerIntake, outbox, _applier, observer, _upkeep.Learners,
            _core.FlushAnswers)
        {
            HandOver = HandOver,
            LeaderProgram = new LeaderProgram(_core, peers),
            LogCompleted = () =>
            {
                _core.Layout.LossMark.Delete(options.Disk);
                State.NoteLogComplete();
            },
            LogLost = (lost, last) =>
            {
                // After a restart, its vote must not elect a leader that lacks those entries either. A restore has
                // given them up on purpose, and its cluster would wait for them for ever.
                if (!_boot.BeginsAtRestore)
                {
                    new LossMark(lost.Term, lost).Write(options.Disk, _core.Layout);
                }

                throw new LostLogException(lost.Index, last, options.Name, ClusterId);
            },
        };
        var logLoop = new LogLoop(logWriter, _core.Raft, options.Runtime, _core.Lifetime.Fail);
        var writes = new PendingWrites(logWriter, logLoop, options.Time);
        return new RaftLoop(node, _boot.Storage, retention, loopOptions, reads, writes, links);
    }

    private void BeginReacting()
    {
        var lastAtStart = _boot.Storage.LastIndex;

        // Only a scrub can tell when the damage is gone. After one that has found it, each compaction causes another.
        State.Open(new StateReactions(
            IsOnlyVoter: () => Parts.Cluster.Configuration.Voters is [var only] && only == Id,
            HasLeader: () => !Leader.IsNone,
            Reached: () => LogIndex.Max(CommittedIndex, lastAtStart),
            DamageNoted: _storeWorker.RequestScrub,
            QuarantineBegun: OnQuarantineBegun,
            Failed: OnFailed));
        Damage.DateRecords();
        if (Damage.Mark is { Database: not null, IsQuarantined: false })
        {
            _storeWorker.RequestScrub();
        }
    }

    private void OnForcedSnapshotSaved() => _upkeep.VersionsMayChange();

    // Raft goes on until the lead is handed over. The loops that write to the database end.
    private void OnQuarantineBegun(CorruptionException damage)
    {
        Parts.Backend.Poison(damage);
        _core.Lifetime.Run(async () =>
        {
            await Task.Yield();
            await ReopenAsync();
        });
    }

    private async Task ReopenAsync()
    {
        if (Leader == Id)
        {
            using var limit = new CancellationTokenSource(2 * _core.Options.ElectionTimeout, _core.Options.Time);
            await _transfer.LeaveAsync(limit.Token);
        }

        _core.Options.OnReopen?.Invoke();
    }

    // The loops end, and the requests that they hold are not answered as done. The process is told to end.
    private void OnFailed(Exception failure)
    {
        Parts.Backend.Poison(failure);
        PrepareExitAfter(failure);
        _core.Log(RaftLogLevel.Error, "fatal error; stopping the member", ("error", failure));
        CloseInboxes();
        _core.Options.OnFatal?.Invoke(failure);
    }

    private void CloseInboxes()
    {
        _core.Raft.Close();
        _raft.Writes.Loop.Close();
        _applier.Close();
        _upkeep.Loop.Close();
        _housekeeper.Loop.Close();
        _logReader.Close();
    }
}
