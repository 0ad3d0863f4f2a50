using Netcd.Base;
using Netcd.Base.Records;
using Netcd.Raft;
using Netcd.Raft.ConfChanges;
using Netcd.Server.Loops;
using Netcd.Server.Membership;
using Netcd.Server.Peers;
using Netcd.Server.Waiting;

namespace Netcd.Server;

/// <content>Changes of membership and leadership, and defragmentation.</content>
public sealed partial class Member
{
    // 1 once this member knows that it was removed.
    private int _isLeaving;
    private ITimer? _leaving;

    /// <inheritdoc/>
    public Task<MemberChange> AddMemberAsync(
        IReadOnlyList<string> peerUrls, bool isLearner, CancellationToken cancellation) => ChangeAsync(async basis =>
    {
        var urls = ClusterIdentity.Sorted(peerUrls);
        var member = new ClusterMember(NewMemberId(urls), string.Empty, urls, [], isLearner);
        if (_options.StrictReconfigCheck
            && _reconfiguration.MayAdd(Members, isLearner) is not Refusal.None and var refusal)
        {
            return Reject("add", refusal);
        }

        var adding = isLearner
            ? TryAddLearnerAsync(member, basis, cancellation)
            : TryChangeAsync(ConfChangeType.AddNode, member.Id, MemberJson.Write(member), basis, cancellation);
        return await adding.ConfigureAwait(false) switch
        {
            { Refusal: Refusal.None } change => change with { Member = member },

            // If this member was behind, it has only now learned that the id was removed.
            { Refusal: Refusal.MemberNotFound } when IsRemoved(member.Id) => null,
            var other => other,
        };
    });

    /// <inheritdoc/>
    public Task<MemberChange> RemoveMemberAsync(
        MemberId id, CancellationToken cancellation) => ChangeAsync(async basis =>
    {
        // Regardless of the flag: the cluster would be lost for good, and an etcd member crashes when it applies this.
        if (basis.Voters is [var only] && only == id)
        {
            Log(RaftLogLevel.Warning, "rejecting member remove request; it is the only voter", "member-id", id);
            return MemberChange.Refused(Refusal.MemberNotEnoughStarted);
        }

        var refusal = _options.StrictReconfigCheck ? _reconfiguration.MayRemove(Members, id) : Refusal.None;
        return refusal != Refusal.None
            ? Reject("remove", refusal)
            : await TryChangeAsync(ConfChangeType.RemoveNode, id, [], basis, cancellation).ConfigureAwait(false);
    });

    /// <inheritdoc/>
    public Task<MemberChange> UpdateMemberAsync(
        MemberId id, IReadOnlyList<string> peerUrls, CancellationToken cancellation) => ChangeAsync(basis =>
    {
        // The other members adopt what this says about learners. Without it, a learner could not be promoted any more.
        var isLearner = basis.Learners.Contains(id);
        var member = new ClusterMember(id, string.Empty, ClusterIdentity.Sorted(peerUrls), [], isLearner);
        return TryChangeAsync(ConfChangeType.UpdateNode, id, MemberJson.Write(member), basis, cancellation);
    });

    /// <inheritdoc/>
    public async Task<MemberChange> PromoteMemberAsync(MemberId id, string? token, CancellationToken cancellation)
    {
        var change = await PromoteHereAsync(id, cancellation).ConfigureAwait(false);
        if (change.Refusal == Refusal.NotLeader)
        {
            await ListAsLearnerAsync(id, cancellation).ConfigureAwait(false);
            return await PromoteAtLeaderAsync(id, token, cancellation).ConfigureAwait(false);
        }

        if (change.Refusal == Refusal.None)
        {
            Metrics.LearnersPromoted.Increment();
        }
        else
        {
            Metrics.AddFailedPromotion(change.Refusal);
        }

        return change;
    }

    /// <inheritdoc/>
    public Task<Refusal> MoveLeaderAsync(MemberId target, CancellationToken cancellation)
    {
        if (_status.Leader != Id)
        {
            return Task.FromResult(Refusal.NotLeader);
        }

        if (!_parts.Cluster.Configuration.Voters.Contains(target))
        {
            return Task.FromResult(Refusal.BadLeaderTransferee);
        }

        return target == Id ? Task.FromResult(Refusal.None) : TransferAsync(target, cancellation);
    }

    /// <summary>
    /// Before a stop, transfers leadership to the voter that this leader has been connected to for the longest time, so
    /// that the cluster can continue at once. Also completes if there is nothing to transfer, or nobody to take over.
    /// Call it while everything is still running. Source: TryTransferLeadershipOnShutdown of etcd's server.go.
    /// </summary>
    public async Task HandOverAsync(CancellationToken cancellation)
    {
        if (_status.Leader != Id || _status.Failure is not null || _stopping)
        {
            Log(
                RaftLogLevel.Information,
                "skipped leadership transfer; local server is not leader",
                ("local-member-id", Id),
                ("current-leader-member-id", _status.Leader));
            return;
        }

        if (!_parts.Cluster.Configuration.Voters.Any(voter => voter != Id))
        {
            Log(
                RaftLogLevel.Information,
                "skipped leadership transfer for single voting member cluster",
                ("local-member-id", Id),
                ("current-leader-member-id", _status.Leader));
            return;
        }

        if (LongestActiveVoter() is not { } transferee)
        {
            Log(RaftLogLevel.Warning, "leadership transfer failed", "error", "etcdserver: unhealthy cluster");
            return;
        }

        await TransferAsync(transferee, cancellation).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task DefragmentAsync(CancellationToken cancellation)
    {
        // Operators compact, then defragment at once, and expect the file to shrink. A compaction works in the
        // background, and whatever it has yet to remove would be copied. The wait is limited, because a long compaction
        // has freed most of the space by then.
        try
        {
            await _parts.Store.WhenCompactedAsync()
                .WaitAsync(_options.RequestTimeout, _options.Time, cancellation)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            Log(
                RaftLogLevel.Information,
                "defragmenting during a compaction",
                "compact-revision",
                _parts.Store.CompactRevision);
        }

        cancellation.ThrowIfCancellationRequested();
        await _storeLog.DefragmentAsync(_boot.Layout.Database, _options.Time).ConfigureAwait(false);
    }

    /// <summary>
    /// Called when this member was removed from the cluster. It continues for a second, so that the others learn of the
    /// change from it; then the process is told to stop it. Source: stopWithDelay of etcd's server.go.
    /// </summary>
    internal void LeaveCluster()
    {
        if (Interlocked.Exchange(ref _isLeaving, 1) != 0)
        {
            return;
        }

        Log(
            RaftLogLevel.Warning,
            "server error",
            "error",
            "the member has been permanently removed from the cluster");
        Log(RaftLogLevel.Warning, "data-dir used by this member must be removed", "path", _options.DataDirectory);
        _leaving = _options.Time.CreateTimer(
            static state => ((MemberOptions)state!).OnRemoved?.Invoke(), // Always the options.
            _options,
            TimeSpan.FromSeconds(1),
            Timeout.InfiniteTimeSpan);
    }

    // An id depends on the second, and is never used again. A script can add, remove and add a member in one second.
    private MemberId NewMemberId(IReadOnlyList<string> urls)
    {
        for (var time = _options.Time.GetUtcNow(); ; time = time.AddSeconds(1))
        {
            var id = ClusterIdentity.MemberIdOf(urls, string.Empty, time);
            if (!IsRemoved(id))
            {
                return id;
            }
        }
    }

    private MemberChange Reject(string change, Refusal refusal)
    {
        var text = ReconfigurationCheck.Explain(change, refusal);
        Log(RaftLogLevel.Warning, text, ("local-member-id", Id), ("error", refusal));
        return MemberChange.Refused(refusal);
    }

    private MemberId? LongestActiveVoter()
    {
        MemberId? longest = null;
        var since = long.MaxValue;
        foreach (var voter in _parts.Cluster.Configuration.Voters)
        {
            if (voter != Id && _options.Transport?.ActiveSince(voter) is { } active && active < since)
            {
                longest = voter;
                since = active;
            }
        }

        return longest;
    }

    private async Task<Refusal> TransferAsync(MemberId target, CancellationToken cancellation)
    {
        var started = _options.Time.GetTimestamp();
        Log(
            RaftLogLevel.Information,
            "leadership transfer starting",
            ("local-member-id", Id),
            ("current-leader-member-id", Id),
            ("transferee-member-id", target));
        _raft.Post(RaftInput.TransferLeader(target));
        while (_status.Leader != target)
        {
            var isLate = cancellation.CanBeCanceled
                ? cancellation.IsCancellationRequested
                : _options.Time.GetElapsedTime(started) > _options.RequestTimeout;
            if (isLate || _stopping)
            {
                Log(
                    RaftLogLevel.Warning,
                    "leadership transfer failed",
                    ("local-member-id", Id),
                    ("error", "etcdserver: request timed out, leader transfer took too long"));
                return Refusal.TimeoutLeaderTransfer;
            }

            await Task.Delay(_options.TickInterval / 10, _options.Time, CancellationToken.None).ConfigureAwait(false);
        }

        Log(
            RaftLogLevel.Information,
            "leadership transfer finished",
            ("local-member-id", Id),
            ("old-leader-member-id", Id),
            ("new-leader-member-id", target),
            ("took", _options.Time.GetElapsedTime(started)));
        return Refusal.None;
    }

    /// <inheritdoc/>
    public void JudgePromotionsBy(Func<string?, CancellationToken, Task<Refusal>> judge) =>
        Volatile.Write(ref _promotionJudge, judge);

    /// <summary>
    /// Like <see cref="PromoteMemberAsync"/>, on behalf of another member that was asked. Anybody who reaches the peer
    /// port may claim to be a member, so the caller is checked again here.
    /// </summary>
    internal async Task<MemberChange> PromoteForPeerAsync(
        MemberId id, string? token, CancellationToken cancellation)
    {
        if (Auth.IsEnabled)
        {
            var refusal = Volatile.Read(ref _promotionJudge) is { } judge
                ? await judge(token, cancellation).ConfigureAwait(false)
                : Refusal.InvalidAuthToken;
            if (refusal != Refusal.None)
            {
                return MemberChange.Refused(refusal);
            }
        }

        return await PromoteMemberAsync(id, token, cancellation).ConfigureAwait(false);
    }

    // An attempt checks a change against the given configuration and the members, and proposes it. It returns null if
    // another change came first: see ChangeBasis.
    private async Task<MemberChange> ChangeAsync(Func<ConfState, Task<MemberChange?>> attempt)
    {
        var started = _options.Time.GetTimestamp();
        while (_options.Time.GetElapsedTime(started) < _options.RequestTimeout)
        {
            if (await attempt(_parts.Cluster.Configuration).ConfigureAwait(false) is { } change)
            {
                return change;
            }

            await _cluster.WaitAppliedAsync().ConfigureAwait(false);
        }

        return MemberChange.Refused(Refusal.Timeout);
    }

    private Task<MemberChange?> TryChangeAsync(
        ConfChangeType type, MemberId id, byte[] context, ConfState basis, CancellationToken cancellation) =>
        TryChangeAsync(type, id, context, ChangeBasis.Of(basis), cancellation);

    private async Task<MemberChange?> TryChangeAsync(
        ConfChangeType type, MemberId id, byte[] context, byte[] basis, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var requestId = NextRequestId();
        var waiter = new ChangeWaiter();
        Refusal? result = AddPending(requestId, waiter, context.Length);
        if (result == Refusal.None)
        {
            var change = new ConfChange { Id = requestId, Type = type, MemberId = id, Context = context };
            Post(RaftInput.ConfChangeProposal(requestId, change, basis));
            try
            {
                result = await waiter.Result.WaitAsync(cancellation).ConfigureAwait(false);
            }
            finally
            {
                // If the caller has given up, a change that still waits is not proposed any more.
                _pending.TryTake(requestId, out _);
            }
        }

        return result is not { } refusal ? null
            : refusal == Refusal.None ? new MemberChange(Refusal.None, null, Members) : MemberChange.Refused(refusal);
    }

    /// <summary>Applier: a committed change is to be put into force in raft, which posts back the result.</summary>
    internal void ApplyConfChange(ConfChangeRequest request) => _raft.Post(RaftInput.ApplyConfChange(request));

    /// <summary>Applier: the change is in force in raft, store and membership.</summary>
    internal void ConfChangeApplied(ConfChangeRequest request)
    {
        if (request.Refusal != Refusal.None)
        {
            return;
        }

        if (request.Change.Id == Id)
        {
            if (request.Change.Type == ConfChangeType.RemoveNode)
            {
                LeaveCluster();
            }

            return;
        }

        // The transport started with the members that an older change led to.
        if (!request.IsFresh)
        {
            return;
        }

        if (request.Change.Type == ConfChangeType.RemoveNode)
        {
            _roster?.Remove(request.Change.Id);
        }
        else if (!request.Change.IsPromotion)
        {
            _roster?.Set(request.Change.Member);
        }
    }

    // Only the leader knows how far a learner is.
    private Task<MemberChange> PromoteHereAsync(MemberId id, CancellationToken cancellation) =>
        ChangeAsync(basis => TryPromoteAsync(id, basis, cancellation));

    private async Task<MemberChange?> TryPromoteAsync(MemberId id, ConfState basis, CancellationToken cancellation)
    {
        var refusal = await _cluster.WaitAppliedAsync().ConfigureAwait(false);
        if (refusal == Refusal.None)
        {
            refusal = LearnerPromotion.Check(await StatusAsync().ConfigureAwait(false), id);
        }

        if (refusal == Refusal.None && _options.StrictReconfigCheck)
        {
            refusal = _reconfiguration.MayPromote(Members);
        }

        if (refusal == Refusal.None)
        {
            await ListAsLearnerAsync(id, cancellation).ConfigureAwait(false);
            return await TryChangeAsync(ConfChangeType.AddNode, id, MemberJson.WritePromotion(id), basis, cancellation)
                .ConfigureAwait(false);
        }

        return refusal == Refusal.NotLeader ? MemberChange.Refused(refusal) : Reject("promote", refusal);
    }

    private Task<MemberChange> PromoteAtLeaderAsync(MemberId id, string? token, CancellationToken cancellation)
    {
        return _leaders.AskAsync(
            (leader, limit) => leader.Id == Id || _options.PeerClient is not { } peers
                ? PromoteHereAsync(id, limit)
                : LeaderLookup.AskUrlsAsync(
                    leader,
                    url => peers.PromoteAsync(url, id, token, limit),
                    IsAnswer,
                    MemberChange.Refused(Refusal.NoLeader)),
            IsAnswer,
            MemberChange.Refused,
            endsWithLeader: false,
            cancellation);

        static bool IsAnswer(MemberChange change) => change.Refusal is Refusal.None or Refusal.LearnerNotReady
            or Refusal.MemberNotFound or Refusal.MemberNotLearner;
    }

    /// <inheritdoc/>
    public async Task<string?> DescribeRaftAsync() =>
        await StatusAsync().ConfigureAwait(false) is { } status ? RaftStatusJson.Of(status) : null;

    // Null if the member stops in the meantime.
    private async Task<RaftStatus?> StatusAsync()
    {
        var status = new TaskCompletionSource<RaftStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!_raft.Post(RaftInput.Status(status)))
        {
            return null;
        }

        try
        {
            return await status.Task.WaitAsync(_options.RequestTimeout, _options.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }
}
