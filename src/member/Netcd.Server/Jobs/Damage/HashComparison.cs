using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Scheduling;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Shared;
using Netcd.State.Directory.Files;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;

namespace Netcd.Server.Jobs.Damage;

/// <summary>
/// Compares this member's keys with those of the voters: by the hash of each compaction, and by a new hash if the
/// checksums began with data from elsewhere. A majority that agrees with the member confirms its data, and one that
/// agrees against it sends it into quarantine. One comparison runs at a time.
/// </summary>
/// <remarks>
/// Members with unconfirmed data may have copied it from each other, and releases of etcd apply a few requests
/// differently (docs/formats/mixed-clusters.md). So only confirmed members outvote a confirmed one, and unconfirmed
/// ones confirm nobody against it. Beside etcd 3.4, they outvote nobody at all.
/// </remarks>
internal sealed class HashComparison(MemberCore core, MvccStore store, PeerPrograms programs)
{
    private const int CompactionAttemptsMax = 6;
    private const int DoublingsMax = 10;

    private readonly PeerHashes _peers = new(core);
    private int _isRunning;

    // The newest compaction that was seen, and the attempts to compare it.
    private (long Revision, int Attempts) _compaction = (-1, 0);

    // The backend that is to be confirmed, its revision when that was noticed, and the attempts so far.
    private (Backend? Backend, long Revision, int Attempts, long At) _unconfirmed;

    // The backend that a majority has agreed with.
    private Backend? _agreed;

    private enum Verdict
    {
        Agreed,
        Outvoted,

        // Too few peers answer.
        Unknown,

        // Another attempt may well decide it.
        Open,
    }

    /// <summary>The time between two calls of <see cref="CompareIfDueAsync"/>.</summary>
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
        core.Lifetime.Run(() => OneAtATimeAsync(async () =>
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

    internal Task CompareIfDueAsync() => OneAtATimeAsync(async () =>
    {
        var (backend, time) = (store.Backend, core.Options.Time);
        if (core.State.IsOnlyVoter)
        {
            return;
        }

        if (!backend.IsConfirmed && _unconfirmed.Backend != backend)
        {
            _unconfirmed = (backend, store.CurrentRevision, 0, time.GetTimestamp());
        }

        await CompareCompactionAsync(backend);

        // Each attempt makes all members read their databases.
        var pause = Interval * ((1 << Math.Min(_unconfirmed.Attempts, DoublingsMax)) - 1);
        if (!backend.IsConfirmed && time.GetElapsedTime(_unconfirmed.At) >= pause && await MayLearnMoreAsync(backend))
        {
            await CompareNewestAsync(hashed: null);
            _unconfirmed = _unconfirmed with { Attempts = _unconfirmed.Attempts + 1, At = time.GetTimestamp() };
        }
    }, ended: null);

    // Once a majority has agreed, another hash only helps if it can confirm the data.
    private async Task<bool> MayLearnMoreAsync(Backend backend)
    {
        var voters = core.Cluster.Configuration.Voters;
        return _agreed != backend
            || (await programs.SoundPeersAsync(core.Status.Leader, member => voters.Contains(member.Id)) is var peers
                && (peers.Exists(static peer => peer.IsConfirmed)
                    || (voters.Count > 1 && peers.Count == voters.Count(id => id != core.Id))));
    }

    private async Task OneAtATimeAsync(Func<Task> work, Action? ended)
    {
        var hasTurn = Interlocked.Exchange(ref _isRunning, 1) == 0;
        try
        {
            if (hasTurn)
            {
                await work();
            }
        }
        finally
        {
            if (hasTurn)
            {
                Volatile.Write(ref _isRunning, 0);
            }

            ended?.Invoke();
        }
    }

    // The peers may not have finished a new compaction. So one call notes it, and the next compares it.
    private async Task CompareCompactionAsync(Backend backend)
    {
        var hashes = store.ComparableHashes();
        if (_compaction.Attempts < CompactionAttemptsMax && _compaction.Revision > 0
            && hashes.FirstOrDefault(hash => hash.Revision == _compaction.Revision) is { Revision: > 0 } own)
        {
            var confirms = own.Revision >= _unconfirmed.Revision;
            var verdict = await VoteAsync(backend, own, _peers.OfCompactionAsync, confirms);

            // A compaction hashes records without checking them, so several members can agree on the same damage.
            // Only a new hash, which is checked against the seal, can outvote this member.
            if (verdict == Verdict.Outvoted)
            {
                verdict = await CompareNewestAsync(hashed: null);
            }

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
        var own = await store.HashKeyValuesAsync(0);
        hashed?.Invoke();

        // As in etcd, the stored hash of a compaction at revision 0 hides the newest one.
        var verdict = own is { Status: StoreStatus.Ok, Hash.Revision: > 0 }
            ? await VoteAsync(backend, own.Hash, _peers.AtRevisionAsync, confirms: true, own.IsAmbiguous)
            : Verdict.Unknown;
        if (verdict == Verdict.Outvoted)
        {
            core.Damage.Report(new CorruptionException("bucket key", $"{DamageMark.OutvotedText} {own.Hash.Revision}"));
        }

        return verdict;
    }

    private async Task<Verdict> VoteAsync(
        Backend backend,
        KeyValueHash own,
        Func<ClusterMember, KeyValueHash, Task<PeerHashes.Answer>> ask,
        bool confirms,
        bool isAmbiguous = false)
    {
        var voters = core.Cluster.Configuration.Voters;
        var peers = await programs.SoundPeersAsync(core.Status.Leader, member => voters.Contains(member.Id));
        var count = new HashCount(own.Hash, voters.Count, isVoter: voters.Contains(core.Id), peers);
        var trustsUnconfirmed = !(core.NeedsEtcd34 || ServerVersion.IsLower(core.Cluster.Version, "3.5.0"));

        // etcd applies no write while it computes a hash, so the peers are asked one at a time.
        foreach (var (peer, isConfirmed) in peers.Where(peer => peer.IsConfirmed || !backend.IsConfirmed))
        {
            if (count.IsOutvoted || (count.HasMajority && (count.MayConfirm || backend.IsConfirmed || !isConfirmed)))
            {
                break;
            }

            var mayOutvote = !isAmbiguous && (isConfirmed || trustsUnconfirmed);
            count.Add(await ask(peer, own), isConfirmed, mayOutvote);
        }

        return backend != store.Backend || core.State.IsStopping
            ? Verdict.Unknown
            : Conclude(backend, count, own.Revision, confirms);
    }

    private Verdict Conclude(Backend backend, HashCount count, long revision, bool confirms)
    {
        // The only voter goes on with damaged records, so its learner may have the only sound copy.
        if (count is { IsOutvoted: true, Quorum: 1 })
        {
            LogDispute("the only voter has another hash than this learner");
            return Verdict.Unknown;
        }

        if (count.IsOutvoted)
        {
            return Verdict.Outvoted;
        }

        if (count is { HasMajority: true, IsDisputed: true } && !backend.IsConfirmed)
        {
            LogDispute("a member with confirmed data has another hash than this one");
        }
        else if (count.MayConfirm && confirms)
        {
            backend.Confirm();
        }

        if (!count.HasMajority)
        {
            return count.IsOpen ? Verdict.Open : Verdict.Unknown;
        }

        if (confirms && !backend.IsConfirmed)
        {
            _agreed = backend;
        }

        return Verdict.Agreed;

        void LogDispute(string what) =>
            core.Log(RaftLogLevel.Error, $"{what}; keep both data directories", ("revision", revision));
    }
}
