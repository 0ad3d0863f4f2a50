using System.Globalization;
using Netcd.Base;
using Netcd.Base.Metrics;
using Netcd.Raft;
using Netcd.Scheduling;
using Netcd.Server.Auth;
using Netcd.Server.Boot;
using Netcd.Server.Compaction;
using Netcd.Server.Corruption;
using Netcd.Server.Leasing;
using Netcd.Server.Loops;
using Netcd.Server.Membership;
using Netcd.Server.Peers;
using Netcd.Server.Requests;
using Netcd.Server.Snapshots;
using Netcd.Server.Versions;
using Netcd.Server.Waiting;
using Netcd.Store.Auth;
using Netcd.Store.Leases;
using Netcd.Store.Mvcc;
using Netcd.Store.Watch;
using Netcd.Wal;
using Netcd.Wal.Snapshots;

namespace Netcd.Server;

/// <summary>
/// One running member: three loops (raft, applier, housekeeping) over a log and a store. <see cref="Open"/> creates it,
/// <see cref="Start"/> starts the loops, and <see cref="Dispose"/> ends it. If the process is killed instead, nothing
/// that was acknowledged is lost.
/// </summary>
public sealed partial class Member : IMember, IRaftLoopHost, IDisposable
{
    private readonly MemberOptions _options;
    private readonly BootResult _boot;
    private readonly MemberParts _parts;
    private readonly WriteAheadLog _log;
    private readonly SnapshotKeeper _snapshotKeeper;
    private readonly MemberStatus _status = new();
    private readonly PendingTable _pending = new(MemberLimits.PendingRequestsMax, MemberLimits.PendingBytesMax);
    private readonly AppliedWaiters _waiters = new();
    private readonly RequestIds _ids;
    private readonly RaftNode _node;
    private readonly RaftLoop _raft;
    private readonly Applier _applier;
    private readonly Housekeeper _housekeeper = new();
    private readonly Housekeeper _logReader = new();
    private readonly StoreWorker _storeWorker;
    private readonly StoreLog _storeLog;
    private readonly PublicationMonitor _publication;
    private readonly LeaseExpirer _leaseKeeper;
    private readonly MemberPeers _peers;
    private readonly PeerRoster? _roster;
    private readonly ClusterHost _cluster;
    private readonly LeaderLookup _leaders;
    private readonly LeaseService _leases;
    private readonly VersionMonitor _versions;
    private readonly OldestEtcdMonitor _oldestEtcd;
    private readonly CorruptionChecker _corruption;
    private readonly RequestExpiry _expiry;
    private readonly ReconfigurationCheck _reconfiguration;
    private readonly List<RepeatedWork> _repeated = [];
    private readonly List<Action> _flushes = [];
    private readonly List<Thread> _threads = [];
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ITimer? _timer;
    private volatile bool _stopping;
    private bool _disposed;

    private Func<string?, CancellationToken, Task<Refusal>>? _promotionJudge;

    private Member(MemberOptions options, BootResult boot)
    {
        _options = options;
        _boot = boot;
        _parts = boot.Parts;
        _log = boot.Log;
        var snapshots = SnapshotsOf(options, boot);
        _snapshotKeeper = new SnapshotKeeper(options, boot, snapshots, _housekeeper);
        _ids = new RequestIds(boot.MemberId, options.Time.GetUtcNow());
        _node = boot.CreateNode(options);
        _ticksToAdvance = options.InitialElectionTickAdvance && options.Transport is not null
            ? (ulong)Math.Max(0, options.ElectionTicks - 2)
            : 0;
        var loopOptions = RaftLoopOptions.Of(options);
        var reads = new LinearizableReads(
            _ids, _waiters, MemberLimits.UpkeepRoundTicks, loopOptions.RequestTimeoutTicks, Metrics, options.Time,
            options.TickInterval, options.Log);
        var intake = new PeerIntake();
        _peers = new MemberPeers(this, intake, options.Log);
        PeerOutbox? outbox = null;
        if (options.Transport is { } transport)
        {
            outbox = new PeerOutbox(transport, IsRemoved, RequestSnapshot);
            _roster = new PeerRoster(transport, boot.MemberId);
        }

        Received = new ReceivedDatabases(options.Disk, boot.Layout.Snapshots, options.Log, options.Time, Metrics);
        var logWriter = new LogWriter(
            boot.Log,
            _status,
            _snapshotKeeper.SaveLeaders,
            outbox,
            () => _housekeeper.PostOnce(PrepareLog),
            options.Time,
            Metrics.LogSyncSeconds,
            options.Log);
        _raft = NewRaftLoop(loopOptions, reads, intake, outbox, logWriter);
        var installer = new SnapshotInstaller(_parts, options, boot.Layout, snapshots, Fail);
        var watch = new SlowApplyMonitor(
            options.Time, options.ApplyWarning, Metrics, _parts.Store, boot.ClusterId, boot.MemberId, options.Log);
        _applier = new Applier(boot, _pending, _waiters, installer, this, watch);
        _leaseKeeper = new LeaseExpirer(
            _parts.Lessor, _status, options.LeaseCheckpoints, ProposeAsLeader, Metrics.LeasesExpired);
        _storeLog = new StoreLog(options.Log, _parts.Store);
        _publication = new PublicationMonitor(boot.MemberId, options.RequestTimeout, options.Time, options.Log);
        _storeWorker = new StoreWorker(_parts.Store, options.Time, Fail)
        {
            CommitSeconds = Metrics.BackendCommitSeconds,
            Compacted = _storeLog.Compacted,
        };
        Watchers = new WatchHub(
            _parts.Store, options.Watch with { ClusterId = boot.ClusterId, MemberId = boot.MemberId }, options.Time);
        _parts.Store.Watchers = Watchers;
        _cluster = new ClusterHost(this);
        _leaders = new LeaderLookup(_cluster, options.Time, options.ElectionTimeout, options.RequestTimeout);
        _leases = new LeaseService(_cluster, Lessor, options.PeerClient, _leaders);
        var isKnown = Release.TryParse(options.MaxClusterVersion, out var highest);
        Invariant.Check(isKnown, $"'{options.MaxClusterVersion}' is not a cluster version");
        _versions = new VersionMonitor(
            _cluster, options.PeerClient, highest, options.RequestTimeout, options.Time, options.Log);
        _oldestEtcd = new OldestEtcdMonitor(
            _cluster, options.PeerClient, () => _parts.Checks.OldestEtcd, _cluster.ProposeOldestEtcdAsync,
            options.RequestTimeout, options.Time);
        _corruption = new CorruptionChecker(_cluster, options.RequestTimeout, options.Log);
        var health = new PeerHealth(Id, options.Transport);
        _expiry = new RequestExpiry(this, _pending, _waiters, _raft.Stall, health);
        _reconfiguration = new ReconfigurationCheck(health, options.Time);
        PeerService = new PeerService(this, _cluster, _leases);
    }

    /// <summary>Answers the requests that arrive on the peer routes.</summary>
    public IPeerService PeerService { get; }

    /// <summary>Completes when this member has published itself through the log and can serve.</summary>
    public Task Ready => _ready.Task;

    /// <inheritdoc/>
    public ulong ClusterId => _boot.ClusterId;

    /// <inheritdoc/>
    public MemberId Id => _boot.MemberId;

    /// <inheritdoc/>
    public Term Term => _status.Term;

    /// <inheritdoc/>
    public MemberId Leader => _status.Leader;

    /// <inheritdoc/>
    public LogIndex CommittedIndex => _status.Committed;

    /// <inheritdoc/>
    public LogIndex AppliedIndex => _waiters.Applied;

    /// <inheritdoc/>
    public bool IsLearner => _parts.Cluster.IsLearner(Id);

    /// <inheritdoc/>
    public bool IsCapable => _parts.Cluster.Version.Length > 0;

    /// <inheritdoc/>
    public string ClusterVersion => _parts.Cluster.Version;

    /// <inheritdoc/>
    public string StorageVersion => StoredVersion.Detect(_parts.Store);

    /// <inheritdoc/>
    public IReadOnlyList<ClusterMember> Members => _parts.Cluster.Members;

    /// <inheritdoc/>
    public IReadOnlyCollection<MemberId> RemovedMembers => _parts.Cluster.Removed;

    /// <inheritdoc/>
    public IReadOnlyList<Alarm> Alarms => _parts.Alarms.All;

    /// <inheritdoc/>
    public AuthState Auth => _parts.Auth.State;

    /// <inheritdoc/>
    public SimpleTokens Tokens => _parts.Tokens;

    /// <inheritdoc/>
    public string DowngradeTarget => _parts.Cluster.DowngradeTarget;

    /// <inheritdoc/>
    public Lessor Lessor => _parts.Lessor;

    /// <inheritdoc/>
    public WatchHub Watchers { get; }

    /// <summary>The store, for reads, hashes and history. Writes go through <see cref="Propose"/> only.</summary>
    public MvccStore Store => _parts.Store;

    /// <inheritdoc/>
    public IRuntime Runtime => _options.Runtime;

    /// <inheritdoc/>
    public MemberMetrics Metrics => _options.Metrics;

    /// <inheritdoc/>
    public int ProposalsPending => _pending.Count;

    /// <inheritdoc/>
    public Quota Quota => _parts.Quota;

    /// <inheritdoc/>
    public bool MustJudge => _parts.Checks.AreReduced;

    /// <summary>The failure that stopped the member, if there was one.</summary>
    public Exception? Failure => _status.Failure;

    /// <summary>
    /// Opens or creates the member's data; nothing runs before <see cref="Start"/>. Throws the exceptions of reading
    /// the data: <see cref="MemberStartException"/>, <see cref="CorruptionException"/>, <see cref="IOException"/>.
    /// </summary>
    public static Member Open(MemberOptions options)
    {
        options = options.WithMetrics();

        // The member does not exist yet while its data is opened, so a failure in between is kept for it.
        Member? member = null;
        Exception? early = null;
        var boot = new MemberBoot(options, failure =>
        {
            if (Volatile.Read(ref member) is { } opened)
            {
                opened.Fail(failure);
            }
            else
            {
                early = failure;
            }
        }).Run();
        Volatile.Write(ref member, new Member(options, boot));
        if (early is not null)
        {
            member.Dispose();
            throw new IOException("the backend failed while it was being opened", early);
        }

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
        _options.Corruption.ChecksAtStart && _parts.Backend.ConsistentIndex != LogIndex.Zero
            && !(Store.KeyCount == 0 && Store.IsCompacting)
            ? _corruption.IsSoundAtStartAsync()
            : Task.FromResult(true);

    /// <summary>Describes for people what each loop is doing. Does not wait for any of them.</summary>
    public string DescribeLoops() =>
        $"""
        member {Id}, leader {Leader}, term {Term.Value}, committed {CommittedIndex}, applied {AppliedIndex}
        {ProposalsPending} requests wait for their result
        raft: {_raft.State}
        apply: {_applier.State}
        housekeeping: {_housekeeper.State}
        log reader: {_logReader.State}

        """;

    /// <summary>Starts the loops. Waiters may be called from now on.</summary>
    public void Start()
    {
        if (_options.Transport is { } transport)
        {
            _peers.Start(transport, _boot, _roster);
        }

        Log(
            RaftLogLevel.Information,
            "starting etcd server",
            ("local-member-id", Id),
            ("cluster-id", ClusterId.ToString("x", CultureInfo.InvariantCulture)),
            ("local-server-version", ServerVersion.Text),
            ("cluster-version", IsCapable ? Release.Short(ClusterVersion) : "to_be_decided"));
        _storeWorker.Start();
        Watchers.NotifyUpTo(_parts.Store.CurrentRevision);
        Watchers.Start(Fail);
        Run("raft", _raft.Run);
        Run("apply", _applier.Run, MemberLimits.ApplierStackBytes);
        Run("housekeeping", _housekeeper.Run);
        Run("log reader", _logReader.Run);
        _timer = _options.Time.CreateTimer(
            static state => ((RaftLoop)state!).Post(RaftInput.Tick), // The state is passed below.
            _raft,
            _options.TickInterval,
            _options.TickInterval);
        Repeat(_expiry.Interval, () =>
        {
            _expiry.Work();
            return Task.CompletedTask;
        });
        var corruption = _options.Corruption;
        Repeat(_options.DowngradeCheckInterval, _versions.EndDowngradeAsync);
        Repeat(corruption.CheckInterval, () => WhileLeading(_corruption.CheckAsync));
        if (AutoCompactor.Kind(_options.AutoCompaction, _parts.Store.CurrentRevision) is { } kind)
        {
            var compactor = new AutoCompactor(
                kind, () => _parts.Store.CurrentRevision, IsLedByAnother, CompactAsync, _options.Time, _options.Log);
            Repeat(compactor.Interval, compactor.LookAsync);
        }

        Repeat(
            corruption.ChecksCompactions ? corruption.CompactionCheckInterval : TimeSpan.Zero,
            () => WhileLeading(_corruption.CheckCompactionsAsync));
    }

    /// <summary>If there is no leader, starts an election without waiting for the election timeout.</summary>
    public void Campaign() => _raft.Post(RaftInput.Campaign);

    /// <inheritdoc/>
    public void OnBatchAnswered(Action flush) => _flushes.Add(flush);

    /// <inheritdoc/>
    public ulong NextRequestId() => _ids.Next();

    /// <inheritdoc/>
    public Refusal Judge(InternalRequestKind kind, ReadOnlySpan<byte> message, in AuthCaller caller) =>
        _parts.Checks.Judge(kind, message, caller);

    /// <inheritdoc/>
    public void Propose(ulong requestId, ReadOnlyMemory<byte> request, IProposalWaiter waiter)
    {
        if (request.Length > _options.RequestBytesMax)
        {
            waiter.Refused(Refusal.RequestTooLarge);
            return;
        }

        ProposeOwn(requestId, request, waiter);
    }

    /// <summary>
    /// Does the same for the member's own requests. They have no size limit, because it could not serve without them.
    /// </summary>
    internal void ProposeOwn(ulong requestId, ReadOnlyMemory<byte> request, IProposalWaiter waiter)
    {
        var refusal = AddPending(requestId, waiter, request.Length);
        if (refusal != Refusal.None)
        {
            waiter.Refused(refusal);
            return;
        }

        Post(RaftInput.Proposal(requestId, request, waiter));
    }

    /// <inheritdoc/>
    public void RefuseForSpace(IProposalWaiter waiter) => QuotaExceeded(waiter);

    /// <inheritdoc/>
    public bool TryReadIndexNow() => _status.CanReadNow(AppliedIndex);

    /// <inheritdoc/>
    public void ReadIndex(IReadWaiter waiter)
    {
        if (_stopping || !_raft.PostRead(waiter))
        {
            waiter.Refused(Refusal.Stopped);
        }
    }

    /// <inheritdoc/>
    public ValueTask<PeerLeaseRenewal> RenewLeaseAsync(LeaseId lease, CancellationToken cancellation) =>
        _leases.RenewAsync(lease, cancellation);

    /// <inheritdoc/>
    public ValueTask<PeerLeaseTimes> LeaseTimesAsync(LeaseId lease, bool withKeys, CancellationToken cancellation) =>
        _leases.TimesAsync(lease, withKeys, cancellation);

    /// <summary>
    /// Ends everything in order: rejects new requests, refuses waiting ones, syncs and closes the log and the backend.
    /// Blocks until that is done. May be called more than once, but not on one of the member's threads.
    /// </summary>
    public void Dispose()
    {
        if (_disposed)
        {
            return;
        }

        _disposed = true;
        _stopping = true;
        _timer?.Dispose();
        _leaving?.Dispose();
        _repeated.ForEach(work => work.Dispose());
        _raft.Close();
        _applier.Close();
        _housekeeper.Close();
        _logReader.Close();
        foreach (var thread in _threads)
        {
            thread.Join();
        }

        _options.Transport?.Stop();
        RefuseEverything();
        _storeWorker.Dispose();
        Watchers.Dispose();
        CloseFiles();
        _ready.TrySetCanceled();
    }

    private RaftLoop NewRaftLoop(
        RaftLoopOptions loopOptions,
        LinearizableReads reads,
        PeerIntake intake,
        PeerOutbox? outbox,
        LogWriter logWriter)
    {
        var storage = _boot.Storage;
        var segments = new EntryReader(_options.Disk, _boot.Layout.Wal);
        storage.Source = new LogFetcher(_logReader, segments, EntriesFetched, _options.Log);
        var retention = new LogRetention(storage, _log, loopOptions, _snapshotKeeper.Release);
        return new RaftLoop(
            _node, storage, retention, loopOptions, _status, _pending, reads, intake, outbox, logWriter, this);
    }

    private static SnapshotDirectory SnapshotsOf(MemberOptions options, BootResult boot)
    {
        var metrics = options.Metrics;
        return new SnapshotDirectory(
            options.Disk,
            boot.Layout.Snapshots,
            new PhaseTimer(options.Time, metrics.SnapshotEncodeSeconds, null, metrics.SnapshotSyncSeconds));
    }

    private void Repeat(TimeSpan interval, Func<Task> work)
    {
        if (interval > TimeSpan.Zero)
        {
            _repeated.Add(new RepeatedWork(_options.Time, interval, work, FailUnlessStopping));
        }
    }

    private Task WhileLeading(Func<Task> work) => Leader == Id ? work() : Task.CompletedTask;

    private void FailUnlessStopping(Exception failure)
    {
        if (!_stopping)
        {
            Fail(failure);
        }
    }

    // A stack of 0 bytes means the default size.
    private void Run(string name, Action body, int stackBytes = 0)
    {
        var thread = new Thread(
            () =>
            {
                try
                {
                    body();
                }
                catch (Exception failure)
                {
                    Fail(failure);
                }
            },
            stackBytes)
        {
            IsBackground = true,
            Name = name,
        };
        // In this order, because a thread that the system refuses to start cannot be joined.
        thread.Start();
        _threads.Add(thread);
    }

    private Refusal AddPending(ulong requestId, IProposalWaiter waiter, int bytes)
    {
        if (_stopping || _status.Failure is not null)
        {
            return Refusal.Stopped;
        }

        // Read in this order, the difference is never negative.
        var applied = AppliedIndex;
        return CommittedIndex > applied && CommittedIndex - applied > MemberLimits.UnappliedEntriesMax
            ? Refusal.TooManyRequests
            : _pending.TryAdd(requestId, new PendingRequest(waiter, _options.Time.GetTimestamp(), bytes));
    }

    private void Post(in RaftInput input)
    {
        if (!_raft.Post(input) && _pending.TryTake(input.RequestId, out var pending))
        {
            pending.Waiter.Refused(Refusal.Stopped);
        }
    }

    /// <summary>
    /// Stops acknowledging at once. The loops end, and the requests that they hold are not answered as done. The
    /// process is told to end.
    /// </summary>
    private void Fail(Exception failure)
    {
        if (!_status.TryFail(failure))
        {
            return;
        }

        _stopping = true;
        _parts.Backend.Poison(failure);
        _options.Log?.Log(
            RaftLogLevel.Error,
            "fatal error; stopping the member",
            new KeyValuePair<string, object?>("error", failure));
        _raft.Close();
        _applier.Close();
        _housekeeper.Close();
        _logReader.Close();
        _ready.TrySetException(failure);
        _options.OnFatal?.Invoke(failure);
    }

    private void RefuseEverything()
    {
        var requests = new List<PendingRequest>();
        _pending.Close(requests);
        foreach (var request in requests)
        {
            request.Waiter.Refused(Refusal.Stopped);
        }

        _raft.Stall.Close();
        var reads = new List<IReadWaiter>();
        _waiters.TakeAll(reads);
        foreach (var read in reads)
        {
            read.Refused(Refusal.Stopped);
        }

        FlushAll();
    }

    private void CloseFiles()
    {
        try
        {
            _parts.Backend.Dispose();
        }
        finally
        {
            _log.Dispose();
        }
    }

    private void FlushAll()
    {
        foreach (var flush in _flushes)
        {
            flush();
        }
    }
}
