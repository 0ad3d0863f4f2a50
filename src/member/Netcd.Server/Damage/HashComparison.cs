using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Raft;
using Netcd.Scheduling;
using Netcd.Server.Peers;
using Netcd.Server.Shared;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;

namespace Netcd.Server.Damage;

/// <summary>
/// Compares this member's keys with those of the voters: by the hash of each compaction, and by a new hash if the
/// checksums began with data from elsewhere. A majority that agrees with the member confirms its data, and one that
/// agrees against it sends it into quarantine. One comparison runs at a time.
/// </summary>
/// <remarks>
/// Releases of etcd apply a few requests differently (docs/formats/mixed-clusters.md). So members of etcd outvote
/// nobody whose checksums vouch for its data, and those of 3.4 outvote nobody at all.
/// </remarks>
internal sealed class HashComparison(MemberCore core, MvccStore store, PeerPrograms programs)
{
    private const int CompactionAttemptsMax = 6;
    private const int DoublingsMax = 10;

    private readonly PeerHashes _peers = new(core);
    private int _isRunning;

    // The newest compaction that a look has seen, and the attempts to compare it.
    private (long Revision, int Attempts) _compaction = (-1, 0);

    // The backend that is to be confirmed, its revision when that was noticed, and the attempts so far.
    private (Backend? Backend, long Revision, int Attempts, long At) _unconfirmed;

    private enum Verdict
    {
        Confirmed,
        Outvoted,

        // Too few peers answer.
        Unknown,

        // Another attempt may well decide it.
        Open,
    }

    /// <summary>The time between two calls of <see cref="LookAsync"/>.</summary>
    internal TimeSpan Interval => Knob.Of(5, least: 1, "HashLookTimeouts") * core.Options.ElectionTimeout;

    /// <summary>Whether the member has yet to compare its data.</summary>
    internal bool IsNeeded => !store.Backend.IsConfirmed && !core.State.IsOnlyVoter;

    /// <summary>
    /// Compares before the member serves. It ends early if the peers take much longer than this member: one that has a
    /// quorum must not wait for more.
    /// </summary>
    internal async Task AtStartAsync()
    {
        var time = core.Options.Time;
        var began = time.GetTimestamp();
        var patience = new Completion<bool>();
        ITimer? timer = null;
        core.Log(RaftLogLevel.Information, "the database has no checksums yet; comparing it with the other members");
        core.Lifetime.Run(() => AloneAsync(async () =>
        {
            while (await CompareNewestAsync(Hashed) == Verdict.Open && !patience.Task.IsCompleted)
            {
                await Task.Delay(core.Options.TickInterval, time);
            }
        }, ended: () => patience.TrySetResult(true)));
        await patience.Task;
        timer?.Dispose();

        void Hashed() => timer ??= time.CreateTimer(
            _ => patience.TrySetResult(false),
            null,
            (2 * core.Options.ElectionTimeout) + (3 * time.GetElapsedTime(began)),
            Timeout.InfiniteTimeSpan);
    }

    internal Task LookAsync() => AloneAsync(async () =>
    {
        var (backend, time) = (store.Backend, core.Options.Time);
        if (!backend.IsConfirmed && _unconfirmed.Backend != backend)
        {
            _unconfirmed = (backend, store.CurrentRevision, 0, time.GetTimestamp());
        }

        await CompareCompactionAsync(backend);

        // Each attempt makes all members read their databases.
        var pause = Interval * ((1 << Math.Min(_unconfirmed.Attempts, DoublingsMax)) - 1);
        if (!backend.IsConfirmed && time.GetElapsedTime(_unconfirmed.At) >= pause)
        {
            await CompareNewestAsync(hashed: null);
            _unconfirmed = _unconfirmed with { Attempts = _unconfirmed.Attempts + 1, At = time.GetTimestamp() };
        }
    }, ended: null);

    private async Task AloneAsync(Func<Task> work, Action? ended)
    {
        var hasTurn = Interlocked.Exchange(ref _isRunning, 1) == 0;
        try
        {
            await (hasTurn ? work() : Task.CompletedTask);
        }
        finally
        {
            _isRunning = hasTurn ? 0 : _isRunning;
            ended?.Invoke();
        }
    }

    // The first look only notes a new compaction, so that the peers have time to finish theirs.
    private async Task CompareCompactionAsync(Backend backend)
    {
        var hashes = store.ComparableHashes();
        if (_compaction.Attempts < CompactionAttemptsMax && _compaction.Revision > 0
            && hashes.FirstOrDefault(one => one.Revision == _compaction.Revision) is { Revision: > 0 } own)
        {
            var confirms = own.Revision >= _unconfirmed.Revision;
            var verdict = await VoteAsync(backend, own, _peers.OfCompactionAsync, confirms);
            _compaction.Attempts = verdict == Verdict.Open ? _compaction.Attempts + 1 : CompactionAttemptsMax;
        }

        if (hashes is [.., var newest] && newest.Revision != _compaction.Revision)
        {
            _compaction = (newest.Revision, 0);
        }
    }

    private async Task<Verdict> CompareNewestAsync(Action? hashed)
    {
        var backend = store.Backend;
        if (core.State.ToleratesDamage)
        {
            backend.Confirm();
            return Verdict.Confirmed;
        }

        var own = await store.HashKeyValuesAsync(0);
        hashed?.Invoke();

        // As in etcd, the stored hash of a compaction at revision 0 hides the newest one.
        return own is { Status: StoreStatus.Ok, Hash.Revision: > 0 }
            ? await VoteAsync(backend, own.Hash, _peers.AtRevisionAsync, confirms: true, own.IsAmbiguous)
            : Verdict.Unknown;
    }

    private async Task<Verdict> VoteAsync(
        Backend backend,
        KeyValueHash own,
        Func<ClusterMember, KeyValueHash, Task<PeerHashes.Answer>> ask,
        bool confirms,
        bool isAmbiguous = false)
    {
        var voters = core.Cluster.Configuration.Voters;
        var (quorum, agreeing) = ((voters.Count / 2) + 1, voters.Contains(core.Id) ? 1 : 0);
        var (against, isOpen) = (new Dictionary<uint, int>(), false);
        var asked = core.Cluster.Members.Where(one => one.Id != core.Id && voters.Contains(one.Id))
            .Select(peer => BallotAsync(peer, backend.IsConfirmed, () => ask(peer, own))).ToList();
        while (agreeing < quorum && asked.Count > 0 && !against.Values.Any(count => count >= quorum))
        {
            var done = await Task.WhenAny(asked);
            asked.Remove(done);
            var (answer, counts) = await done;
            isOpen |= answer.MayComeLater || (answer.Hash is { } other && other != own.Hash);
            agreeing += answer.Hash == own.Hash ? 1 : 0;
            if (answer.Hash is { } hash && hash != own.Hash && counts && !isAmbiguous)
            {
                against[hash] = against.GetValueOrDefault(hash) + 1;
            }
        }

        if (backend != store.Backend || core.State.IsStopping)
        {
            return Verdict.Unknown;
        }

        // The only voter goes on with damaged records, so its learner may have the only sound copy.
        if (quorum == 1 && against.Count > 0)
        {
            core.Log(
                RaftLogLevel.Error,
                "the only voter has another hash than this learner; keep both data directories",
                ("revision", own.Revision));
            return Verdict.Unknown;
        }

        if (against.Values.Any(count => count >= quorum))
        {
            core.Damage.Report(new CorruptionException(
                "bucket key", $"a majority of the voters has another hash at revision {own.Revision}"));
            return Verdict.Outvoted;
        }

        if (agreeing >= quorum && confirms)
        {
            backend.Confirm();
        }

        return agreeing >= quorum ? Verdict.Confirmed : isOpen ? Verdict.Open : Verdict.Unknown;
    }

    // etcd stops serving while it computes a hash, so it is asked only if its answer matters.
    private async Task<(PeerHashes.Answer Answer, bool Counts)> BallotAsync(
        ClusterMember peer, bool isConfirmed, Func<Task<PeerHashes.Answer>> ask) =>
        await programs.IsNetcdAsync(peer) is { } isNetcd && (isNetcd || !isConfirmed)
            ? (await ask(), isNetcd || !(core.NeedsEtcd34 || ServerVersion.IsLower(core.Cluster.Version, "3.5.0")))
            : default;
}
