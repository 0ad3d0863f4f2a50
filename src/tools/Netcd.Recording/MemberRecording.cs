using Netcd.Backup.Format;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Live;
using Netcd.Proto.Mvcc;
using Netcd.Recording.Proving;

namespace Netcd.Recording;

/// <summary>
/// Records a timeline from one member, for as long as one watch lasts. One loop handles all news, so only it touches
/// the timeline. A snapshot counts only if that watch has lasted from before it until its revision.
/// </summary>
internal sealed class MemberRecording(
    RecorderParts parts, EtcdClient member, TimelineWriter timeline, Continuation continuation) : IAsyncDisposable
{
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    // Go's servers send past changes within 100 ms.
    private static readonly TimeSpan AnchorWait = TimeSpan.FromSeconds(2);

    private readonly MemberFeeds _feeds = new(
        member, parts.Clock, new ClusterMoment(timeline.Revision, timeline.Position.Current));
    private readonly RevisionJoiner _joiner = new(timeline, continuation, parts);
    private readonly TimeProvider _time = parts.Clock.Time;

    // Polls whose revision the watch has not reached yet. A stall ends the recording, which limits them.
    private readonly Queue<ClusterMoment> _ahead = new();
    private readonly HashSet<long> _askedLeases = [];
    private IReadOnlyDictionary<long, long> _leases = new Dictionary<long, long>();
    private Task<TakenSnapshot>? _download;
    private Task<HistoryProof?>? _proof;

    // The last check of the member, until the timeline takes it.
    private ClusterNews.Checked? _check;
    private string? _access;
    private long _watchedBytes;
    private long _watchedAt;
    private bool _isAnchored;
    private long _cutAt;
    private long _progressAt;
    private long _polledRevision;

    // The revision that a single run must reach; null while a complete list of leases is on its way.
    private long? _goal;
    private bool _hasTriedSnapshot;

    /// <summary>Whether the member has answered, so that a failure is an interruption.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Whether the member has sent a snapshot of a damaged database.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>
    /// Records until it fails or is canceled. It returns from a single run that has caught up. A watch in fragments
    /// also returns then, so that a plain one can follow, and so does one of a damaged member.
    /// </summary>
    /// <exception cref="EtcdException">The member failed or refused.</exception>
    /// <exception cref="BrokenHistoryException">The cluster does not continue the timeline.</exception>
    public async Task RunAsync(EndpointPages pages, bool inFragments, Action begun, CancellationToken cancellation)
    {
        var state = await _feeds.OpenAsync(_joiner.Start, inFragments, cancellation);
        if (state.Contradicts(timeline.Position) is { } reason)
        {
            throw new BrokenHistoryException(reason);
        }

        _polledRevision = state.Latest.Revision;
        var fragmentsUntil = inFragments && !parts.Options.IsOnce ? state.Latest.Revision : long.MaxValue;
        _watchedAt = _cutAt = _progressAt = _time.GetTimestamp();
        _feeds.Poll(pages, parts.Options);
        await foreach (var news in _feeds.ReadAllAsync(cancellation))
        {
            Handle(news);
            if (_check is var (status, access) && IsAnchored())
            {
                timeline.Note(status);
                (_check, _access) = (null, access.Mark);

                // A header holds only the last seam and the last change of users.
                if (timeline.Note(access, parts.Clock) || (!HasBegun && continuation is Continuation.Unproven))
                {
                    await CutAsync(cancellation);
                }
            }

            if (!HasBegun && _access is not null)
            {
                HasBegun = true;
                begun();
            }

            if (timeline.IsFull
                || (news is ClusterNews.Tick && _time.GetElapsedTime(_cutAt) >= parts.Options.CutInterval))
            {
                await CutAsync(cancellation);
            }

            if (news is ClusterNews.Tick
                && (await TickAsync(cancellation) || (timeline.Revision > fragmentsUntil && _download is null)))
            {
                return;
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (!_isAnchored)
        {
            timeline.DropLeases();
        }

        await _feeds.DisposeAsync();
        if (_download is not null)
        {
            await ((Task)_download).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (_download.IsCompletedSuccessfully ? await _download : null)?.Dispose();
        }
    }

    // A revision may have no changes to compare: the first one, one that a restore made, or one that was compacted.
    private bool IsAnchored()
    {
        _isAnchored = _isAnchored || _joiner.IsAnchored || (!_joiner.IsRereading
            && (continuation is Continuation.Proven || (!timeline.HasMark && continuation is Continuation.Unchecked)
                || _time.GetElapsedTime(_watchedAt) > AnchorWait));
        if (_isAnchored)
        {
            _joiner.Continue();
        }

        return _isAnchored;
    }

    private void Handle(ClusterNews news)
    {
        switch (news)
        {
            case ClusterNews.Watched(var response, var time):
                _joiner.Add(response, time);
                _progressAt = _time.GetTimestamp();
                foreach (var change in response.Events)
                {
                    AskAboutLease(change.Kv);
                }

                _feeds.Leases.Wake();
                break;
            case ClusterNews.Polled poll:
                Handle(poll);
                break;
            case ClusterNews.Checked check:
                _check = check;
                break;
            case ClusterNews.Tick when _feeds.WatchedBytes is var bytes && bytes != _watchedBytes:
                // On a slow link, one message can take minutes.
                _watchedBytes = bytes;
                _watchedAt = _progressAt = _time.GetTimestamp();
                break;
            case ClusterNews.LeaseAnswered(var lease):
                timeline.Add(lease);
                break;
        }

        while (_ahead.TryPeek(out var polled) && polled.Revision <= timeline.Revision && IsAnchored())
        {
            timeline.Confirm(_ahead.Dequeue().Time);
        }
    }

    // A client can revoke a lease and grant its ID again between two lists.
    private void AskAboutLease(KeyValue key)
    {
        var isKnown = _leases.ContainsKey(key.Lease);
        if (key.Lease == 0 || (isKnown && key.Version > 1) || !_askedLeases.Add(key.Lease))
        {
            return;
        }

        if (isKnown)
        {
            _feeds.Leases.Doubt(key.Lease);
        }
        else
        {
            _feeds.Leases.Ask(key.Lease);
        }
    }

    private void Handle(ClusterNews.Polled poll)
    {
        // A proxy keeps the watch open when the cluster behind it is replaced.
        if (poll.ClusterId != timeline.Position.ClusterId || poll.Latest.Revision < _polledRevision)
        {
            throw new BrokenHistoryException("the cluster was replaced behind the endpoint");
        }

        _progressAt = _ahead.Count == 0 ? _time.GetTimestamp() : _progressAt;
        _polledRevision = poll.Latest.Revision;
        _ahead.Enqueue(poll.Latest);
        _leases = poll.Leases;
        _askedLeases.Clear();
        if (poll.Change is { } change)
        {
            timeline.Add(change);
            _goal = change.IsComplete ? change.Until.Revision : _goal;
        }
    }

    private async Task CutAsync(CancellationToken cancellation)
    {
        // What was collected before the comparison may be from another history, or from the time of other users.
        if (_access is not null)
        {
            var start = _cutAt = _time.GetTimestamp();
            await timeline.CutAsync(isLast: false, cancellation);

            // Waiting for the store is no stall of the watch.
            _progressAt += _time.GetTimestamp() - start;
        }
    }

    // Returns whether this recording is complete.
    private async Task<bool> TickAsync(CancellationToken cancellation)
    {
        if (parts.Clock.HasGoneBack)
        {
            throw new BrokenHistoryException("the clock of this machine was set back");
        }

        if ((_ahead.Count > 0 || _joiner.IsRereading) && _time.GetElapsedTime(_progressAt) > StallTimeout)
        {
            throw new EtcdException(StatusCode.Unavailable, "the member has newer revisions, but its watch sends none");
        }

        await parts.Snapshots.CollectAsync(timeline);
        if (_download is { IsCompleted: true } download)
        {
            await AdoptAsync(download, cancellation);
        }

        if (IsDamaged && !parts.Options.IsOnce)
        {
            return true;
        }

        if (_proof is { IsCompleted: true })
        {
            if (await _proof is { } proof)
            {
                timeline.Add(proof);
            }

            _proof = null;
        }

        if (_access is null || _goal is null || _download is not null)
        {
            return false;
        }

        if (!(parts.Options.IsOnce && _hasTriedSnapshot)
            && parts.Snapshots.Reason(timeline, _access) is { } reason)
        {
            if (!parts.Snapshots.IsPaused)
            {
                parts.Report.Info($"Taking a full snapshot, because {reason}");
                _download = TakenSnapshot.DownloadAsync(member, _access, parts.Clock, parts.Report, _feeds.Ended);
            }

            return false;
        }

        // A single run ends with a hash, which the next one compares.
        var isDone = parts.Options.IsOnce && timeline.Revision >= _goal && !parts.Snapshots.IsBusy;
        if (_proof is null && !IsDamaged
            && (parts.Options.IsOnce ? isDone && parts.Hashes.TakeLastTurn(timeline) : parts.Hashes.IsDue(timeline)))
        {
            timeline.AwaitProof();
            var position = timeline.Position;
            _proof = _feeds.CallAloneAsync(stop => parts.Hashes.AskAsync(member, position, stop));
        }

        return isDone && _proof is null;
    }

    private async Task AdoptAsync(Task<TakenSnapshot> download, CancellationToken cancellation)
    {
        try
        {
            var taken = await download;
            if (taken.Revision > timeline.Revision)
            {
                return;
            }

            // Behind a proxy, it may come from a member that is further behind than the timeline reaches back.
            if (taken.Revision < (timeline.Snapshot?.Name.Revision ?? timeline.Start))
            {
                taken.Dispose();
                throw new IOException($"the member sent the old revision {taken.Revision}");
            }

            await CutAsync(cancellation);
            parts.Snapshots.Store(timeline, taken);

            // A lease in the snapshot may have begun and ended between two lists.
            _feeds.Leases.WantAll();
            (_download, _goal, _hasTriedSnapshot) = (null, null, true);
        }
        catch (Exception problem) when (problem is IOException or EtcdException)
        {
            (_download, _hasTriedSnapshot, IsDamaged) = (null, true, problem is DamagedDatabaseException);
            parts.Snapshots.Failed(problem);
        }
    }
}
