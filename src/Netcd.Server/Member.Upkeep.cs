using Netcd.Base;
using Netcd.Base.Protobuf;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Apply;
using Netcd.Server.Loops;
using Netcd.Server.Peers;
using Netcd.Server.Requests;
using Netcd.Server.Snapshots;
using Netcd.Server.Versions;
using Netcd.Server.Waiting;
using Netcd.Store.Auth;
using Netcd.Store.Storage;

namespace Netcd.Server;

/// <content>Reactions to the loops: publishing, versions, leases, timeouts, snapshots, purging.</content>
public sealed partial class Member
{
    // Raft loop only: ticks to skip once the other members are connected; 0 if that is done, or not wanted.
    private ulong _ticksToAdvance;

    // Held while the lessor becomes the primary or stops being it.
    private readonly Lock _leadershipGate = new();

    private readonly Budget _snapshotRequests = new(MemberLimits.SnapshotRequestsMax, long.MaxValue);

    // Applier only.
    private bool _hasDroppedV2Key;

    // Housekeeper only.
    private bool _published;
    private bool _publishing;

    internal MemberOptions Options => _options;

    internal MemberStatus Status => _status;

    internal AppliedWaiters Waiters => _waiters;

    internal RaftLoop Raft => _raft;

    internal ReceivedDatabases Received { get; }

    internal IReadOnlyList<string> AdvertisedPeerUrls => _options.AdvertisePeerUrls;

    /// <summary>
    /// Whether all loops sleep, and how much was posted to them: see <see cref="LoopInbox{T}.Activity"/>.
    /// </summary>
    internal (bool IsIdle, long Posts) Activity
    {
        get
        {
            var raft = _raft.Activity;
            var applier = _applier.Activity;
            var housekeeper = _housekeeper.Activity;
            var logReader = _logReader.Activity;
            return (
                raft.IsIdle && applier.IsIdle && housekeeper.IsIdle && logReader.IsIdle,
                raft.Posts + applier.Posts + housekeeper.Posts + logReader.Posts);
        }
    }

    internal bool IsRemoved(MemberId id) => _parts.Cluster.IsRemoved(id);

    /// <summary>Sends the answers that waiters collected on the calling thread, unless the member has failed.</summary>
    internal void FlushAnswers()
    {
        if (_status.Failure is null)
        {
            FlushAll();
        }
    }

    void IRaftLoopHost.FlushAnswers() => FlushAnswers();

    void IRaftLoopHost.Apply(StorageApply batch) => _applier.Post(batch);

    bool IRaftLoopHost.TryApplyHere(StorageApply batch) => _applier.TryApplyHere(batch);

    void IRaftLoopHost.InstallSnapshot(Snapshot snapshot) => _applier.Post(snapshot);

    void IRaftLoopHost.ConfChangeInForce(ConfState configuration, bool isOvertaken) =>
        _applier.Post(configuration, isOvertaken);

    /// <summary>Raft loop: a follower needs a snapshot. The applier makes it, of the state it has by then.</summary>
    internal void RequestSnapshot(Message message)
    {
        if (_snapshotRequests.TryTake(0))
        {
            _applier.Post(message);
        }
        else
        {
            _peers.ReportSnapshot(message.To, SnapshotDelivery.Failed);
        }
    }

    /// <summary>Called by the applier.</summary>
    internal void SendSnapshot(OutgoingSnapshot snapshot)
    {
        _snapshotRequests.Return(0);
        Log(
            RaftLogLevel.Information,
            "sending merged snapshot",
            ("to", snapshot.Message.To),
            ("snapshot-index", snapshot.Database.ConsistentIndex.Value),
            ("bytes", snapshot.Database.LengthBytes));
        if (_options.Transport is { } transport && !_stopping)
        {
            transport.SendSnapshot(snapshot);
        }
        else
        {
            snapshot.Dispose();
        }
    }

    /// <summary>Applier: another database has replaced the old one. Readers of the old one finish with it.</summary>
    internal void SnapshotInstalled(SnapshotMetadata metadata, Backend old)
    {
        _snapshotKeeper.Installed(metadata.Index);
        Watchers.Reset(_parts.Store.CurrentRevision);
        _roster?.Become(_parts.Cluster.Members);
        _storeWorker.Wake();
        Log(RaftLogLevel.Information, "applied snapshot", ("snapshot-index", metadata.Index.Value));
        _housekeeper.Post(old.Dispose);
        _housekeeper.PostOnce(PublishedBySnapshot);
        _housekeeper.PostOnce(SettleVersions);
    }

    /// <summary>Called by the log reader.</summary>
    private void EntriesFetched(FetchedEntries entries) =>
        _raft.Post(RaftInput.EntriesFetched(entries));

    void IRaftLoopHost.LeaderChanged(MemberId before, MemberId leader, bool isLeader, Term term)
    {
        Watchers.RaftTerm = term;
        if (!isLeader)
        {
            lock (_leadershipGate)
            {
                _parts.Lessor.Demote();
            }
        }

        if (leader != before)
        {
            Log(RaftLogLevel.Information, LeaderLine.Of(Id, before, leader, term));
            _leaders.LeaderChanged();
        }

        if (leader != before && !leader.IsNone)
        {
            Metrics.LeaderChanges.Increment();
            _status.LeaderSince = _options.Time.GetTimestamp();
            _housekeeper.PostOnce(Publish);
        }
    }

    void IRaftLoopHost.Ticked(ulong ticks)
    {
        NoteTick();
        if (_ticksToAdvance > 0)
        {
            AdvanceTicksIfConnected(ticks);
        }

        _housekeeper.PostOnce(_leaseKeeper.Work);
        if (ticks % MemberLimits.UpkeepRoundTicks == 0)
        {
            _housekeeper.PostOnce(PrepareLog);
        }

        if (ticks % MemberLimits.VersionRoundTicks == 0)
        {
            _housekeeper.PostOnce(Publish);
            _housekeeper.PostOnce(SettleVersions);
        }

        if (ticks % MemberLimits.PurgeRoundTicks == 0)
        {
            _housekeeper.PostOnce(_snapshotKeeper.Purge);
        }
    }

    // A member that has just started cannot have heard from a leader long ago. Once the others are connected and have
    // had two ticks to announce a leader, it need not wait for the whole first election timeout. Source: adjustTicks of
    // etcd's server.go.
    private void AdvanceTicksIfConnected(ulong ticks)
    {
        var active = 0;
        foreach (var member in Members)
        {
            active += member.Id != Id && _options.Transport?.ActiveSince(member.Id) is not null ? 1 : 0;
        }

        if (_status.Leader.IsNone && active > 1)
        {
            _raft.Post(RaftInput.AdvanceTicks(_ticksToAdvance));
            Log(
                RaftLogLevel.Information,
                "initialized peer connections; fast-forwarding election ticks",
                ("local-member-id", Id),
                ("forward-ticks", _ticksToAdvance),
                ("active-remote-members", active));
        }

        var isOver = active > 1 || !_status.Leader.IsNone
            || ticks * _options.TickInterval.TotalSeconds > MemberLimits.TickAdvanceWait.TotalSeconds;
        _ticksToAdvance = isOver ? 0 : _ticksToAdvance;
    }

    // A leader that ticks late sends its heartbeats late, and may lose its followers. Upstream counts each heartbeat
    // that is sent more than two intervals after the previous one (server/etcdserver/raft.go, processMessages).
    private void NoteTick()
    {
        var last = _status.LastTick;
        var now = _options.Time.GetTimestamp();
        _status.LastTick = now;
        var others = Members.Count - 1;
        if (last != 0 && others > 0 && _status.Leader == Id
            && _options.Time.GetElapsedTime(last, now) is var passed && passed > 2 * _options.TickInterval)
        {
            Metrics.HeartbeatsLate.Add(others);
            Log(
                RaftLogLevel.Warning,
                "leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow "
                + "disk",
                ("heartbeat-interval", _options.TickInterval),
                ("expected-duration", 2 * _options.TickInterval),
                ("exceeded-duration", passed - (2 * _options.TickInterval)));
        }
    }

    /// <summary>Applier: all entries of earlier terms are applied.</summary>
    internal void TermStarted(Term term)
    {
        _raft.Post(RaftInput.TermStarted(term));
        lock (_leadershipGate)
        {
            // Otherwise the lessor would be promoted after the raft loop has demoted it.
            if (_status.Leader != Id || _status.Term != term)
            {
                return;
            }

            // A leader that was cut off renews leases for up to two election timeouts after it last heard from a
            // quorum, and another one can be elected at once: ADR 4. The only voter knows that there is no other
            // leader.
            var isAlone = _status.SoleLeaderTerm == term;
            _parts.Lessor.Promote(isAlone ? _options.ElectionTimeout : 2 * _options.ElectionTimeout);
        }

        _housekeeper.PostOnce(SettleVersions);
    }

    /// <summary>Applier: a member was added, removed or started.</summary>
    internal void MembershipChanged() => _housekeeper.PostOnce(AskOtherMembers);

    private void AskOtherMembers()
    {
        _ = RunAsync(_oldestEtcd.LookAsync);

        // A new cluster has this version until its last member starts, and refuses passwords meanwhile.
        if (Release.TryParse(ClusterVersion, out var version) && version == Release.Lowest)
        {
            _ = RunAsync(_versions.SettleAsync);
        }

        // From 3.6 on, only a learner that is being added is not listed, and its own update is about to follow.
        if (!Release.HasLearnersMax(ClusterVersion))
        {
            _ = RunAsync(ListLearnersOfEtcdAsync);
        }
    }

    /// <summary>Called by the applier.</summary>
    internal void ClusterVersionChanged(string previous, string version)
    {
        // Programs that only know the lower version must not find entries of the higher version in the log.
        if (previous.Length > 0 && ServerVersion.IsLower(version, previous))
        {
            _snapshotKeeper.Force();
        }

        _housekeeper.PostOnce(SettleVersions);
    }

    /// <summary>
    /// Applier: another member has version 2 keys, which this member does not store. It continues without them and soon
    /// saves a snapshot, because a start with a log that writes such keys is refused.
    /// </summary>
    internal void V2KeyDropped(string path)
    {
        _snapshotKeeper.Want();
        if (!_hasDroppedV2Key)
        {
            _hasDroppedV2Key = true;
            Log(
                RaftLogLevel.Warning,
                "dropped a version 2 key; this member does not keep the keys of the version 2 API",
                "path",
                path);
        }
    }

    /// <summary>Called by the applier.</summary>
    internal void WakeStore() => _storeWorker.Wake();

    /// <summary>Applier: raises the alarm through the log, and then refuses the request.</summary>
    internal void QuotaExceeded(IProposalWaiter? waiter)
    {
        if (waiter is not null && _parts.Alarms.Has(AlarmType.NoSpace))
        {
            waiter.Applied(ApplyAnswer.Refused(Refusal.NoSpace));
            return;
        }

        Log(
            RaftLogLevel.Warning,
            "message exceeded backend quota; raising alarm",
            "quota-size-bytes",
            _parts.Quota.LimitBytes);
        RaiseAlarm(Id, AlarmType.NoSpace, _ => waiter?.Applied(ApplyAnswer.Refused(Refusal.NoSpace)));
    }

    /// <summary>Called by the applier.</summary>
    internal bool IsSnapshotDue(LogIndex applied) => _snapshotKeeper.IsDue(applied);

    /// <summary>Called by the applier.</summary>
    internal void BatchApplied(ulong id, SnapshotSource? source)
    {
        if (source is not null && _snapshotKeeper.Made(source))
        {
            _housekeeper.Post(SettleStorageVersion);
        }

        _raft.PostApplied(RaftInput.Applied(id, source), AppliedIndex);
    }

    private void PrepareLog()
    {
        while (!_stopping && _log.PrepareStep())
        {
        }
    }

    // Publishes this member's name and client URLs once after each start, and repeats that until it is applied.
    private void Publish()
    {
        if (_published)
        {
            return;
        }

        _publication.Look();
        if (_publishing || _status.Leader.IsNone)
        {
            return;
        }

        _publishing = true;
        var self = new ClusterMember(Id, _options.Name, [], _options.AdvertiseClientUrls, IsLearner: false);
        var id = NextRequestId();
        var request = MembershipRequests.Publication(id, self, ClusterVersion);
        ProposeOwn(id, request, new CallbackWaiter(refusal => _housekeeper.Post(() =>
        {
            _publishing = false;
            if (refusal == Refusal.None)
            {
                Published();
            }
        })));
    }

    // Entries that a snapshot covers are not applied here, so nothing else would notice that the publication was among
    // them. A joining member would then wait for its timeout before it serves.
    private void PublishedBySnapshot()
    {
        if (_parts.Cluster.TryFind(Id, out var self) && self.Name == _options.Name
            && self.ClientUrls.SequenceEqual(_options.AdvertiseClientUrls))
        {
            Published();
        }
    }

    private void Published()
    {
        if (_published)
        {
            return;
        }

        _published = true;
        Log(RaftLogLevel.Information, "published local member to cluster through raft", "local-member-id", Id);
        SettleVersions();
        ReadyIfCapable();
    }

    // The leader determines the cluster version. Each member adjusts its storage version to it.
    private void SettleVersions()
    {
        ReadyIfCapable();
        SettleStorageVersion();
        _ = RunAsync(_versions.SettleAsync);
        _ = RunAsync(_oldestEtcd.LookAsync);
        _ = RunAsync(ListLearnersOfEtcdAsync);
    }

    // If the data has an older version, its log must be readable by an older program.
    private void SettleStorageVersion()
    {
        if (!_snapshotKeeper.IsSavePending
            && StoredVersion.Settle(_parts.Store, _parts.Cluster.Version, _options.Log)
            && DowngradeTarget is { Length: > 0 } target)
        {
            Log(
                RaftLogLevel.Information,
                "The server is ready to downgrade",
                ("target-version", target),
                ("server-version", ServerVersion.Text));
        }
    }

    private async Task RunAsync(Func<Task> work)
    {
        try
        {
            await work().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            FailUnlessStopping(failure);
        }
    }

    private void ReadyIfCapable()
    {
        if (_published && IsCapable)
        {
            _ready.TrySetResult();
        }
    }

    /// <summary>Raises an alarm through the log.</summary>
    internal void RaiseAlarm(MemberId member, AlarmType alarm, Action<Refusal> done)
    {
        var request = new byte[
            ProtoSize.Int64(1, (long)AlarmAction.Activate) + ProtoSize.UInt64(2, member.Value)
            + ProtoSize.Int64(3, (long)alarm)];
        var writer = new ProtoWriter(request);
        writer.Int64(1, (long)AlarmAction.Activate);
        writer.UInt64(2, member.Value);
        writer.Int64(3, (long)alarm);
        ProposeOwn(InternalRequestKind.Alarm, request, done);
    }

    /// <summary>Proposes a request of the member itself and returns the result.</summary>
    internal Task<Refusal> ProposeOwnAsync(InternalRequestKind kind, ReadOnlySpan<byte> request)
    {
        var waiter = new TaskWaiter();
        var id = NextRequestId();
        ProposeOwn(id, InternalRequestEncoder.Encode(kind, request, id, [], 0), waiter);
        return waiter.Result;
    }

    // Until a leader is known, nobody else compacts either. Upstream also pauses only once another member leads.
    private bool IsLedByAnother() => !Leader.IsNone && Leader != Id;

    private Task<Refusal> CompactAsync(long revision)
    {
        var request = new byte[ProtoSize.Int64(1, revision)];
        var writer = new ProtoWriter(request);
        writer.Int64(1, revision);
        return ProposeOwnAsync(InternalRequestKind.Compaction, request);
    }

    private void ProposeOwn(InternalRequestKind kind, ReadOnlySpan<byte> request, Action<Refusal> done)
    {
        var id = NextRequestId();
        ProposeOwn(id, InternalRequestEncoder.Encode(kind, request, id, [], 0), new CallbackWaiter(done));
    }

    private bool ProposeAsLeader(InternalRequestKind kind, byte[] request, Term term, Action<Refusal> done)
    {
        // A lease may have keys of any user, so the leader revokes it with the rights of root.
        var id = NextRequestId();
        var auth = Auth;
        var data = auth.IsEnabled
            ? InternalRequestEncoder.Encode(kind, request, id, AuthUser.Root, auth.Revision)
            : InternalRequestEncoder.Encode(kind, request, id, [], 0);
        if (AddPending(id, new CallbackWaiter(done), data.Length) != Refusal.None)
        {
            return false;
        }

        Post(RaftInput.LeaderProposal(id, data, term));
        return true;
    }

    private void Log(RaftLogLevel level, string message, string field, object value) =>
        _options.Log?.Log(level, message, new KeyValuePair<string, object?>(field, value));

    private void Log(RaftLogLevel level, string message, params ReadOnlySpan<(string Name, object Value)> fields)
    {
        if (_options.Log is not { } log)
        {
            return;
        }

        var pairs = new KeyValuePair<string, object?>[fields.Length];
        for (var i = 0; i < pairs.Length; i++)
        {
            pairs[i] = new KeyValuePair<string, object?>(fields[i].Name, fields[i].Value);
        }

        log.Log(level, message, pairs);
    }
}
