using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Snapshots;
using Netcd.State.Directory.Damage;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Damage;

/// <summary>
/// For a member in quarantine: fetches a peer's database, has its hash confirmed, and asks for the member to be opened
/// again, which installs it (<see cref="RepairFiles"/>). If no peer can help, it checks its own database again
/// (<see cref="DatabaseRecheck"/>), and logs a <see cref="RepairAdvice"/>. The upkeep starts an attempt half an
/// election timeout after the last.
/// </summary>
internal sealed class DatabaseRepair(
    MemberCore core, RequestIntake intake, PeerPrograms programs, Housekeeper housekeeper, Func<Task> reopen)
{
    // Each transfer makes two peers read their databases, so the pause after a failed one doubles.
    private const int DoublingsMax = 9;

    private readonly RepairWitnesses _witnesses = new(core, programs);
    private readonly IWorkLane _disk = core.Options.Runtime.NewLane("repair", 1, WorkLanes.BoundedByCallers);

    // Whether a peer that may become the source was repairing another member at the last attempt.
    private bool _isSourceBusy;
    private (int Count, long At) _transfers;
    private bool _isDone;
    private bool _hasSeenLeader;
    private DatabaseRecheck? _recheck;
    private (RepairObstacle Obstacle, string Advice) _logged;

    // A disk that damages a second database so soon needs an operator.
    private static TimeSpan QuietTime => TimeSpan.FromDays(1);

    private bool HasDamageReturned =>
        core.Damage.Mark is { RepairedAt: { } repaired } mark && mark.FoundAt - repaired < QuietTime;

    // The obstacle that no attempt can overcome.
    private RepairObstacle LastingObstacle => core.Options.RepairsDatabase switch
    {
        false => RepairObstacle.Off,
        _ when HasDamageReturned => RepairObstacle.Returned,
        _ => RepairObstacle.None,
    };

    private bool IsBackingOff => _transfers.Count > 0 && core.Options.Time.GetElapsedTime(_transfers.At)
        < core.Options.ElectionTimeout * (1 << Math.Min(_transfers.Count - 1, DoublingsMax));

    /// <summary>Call it at the start, so that no report promises a repair that is not going to be tried.</summary>
    internal void ShowLastingObstacle() => core.Damage.Obstacle = LastingObstacle;

    internal async Task TryRepairAsync()
    {
        _recheck ??= new DatabaseRecheck(core, housekeeper.Log, _disk);
        if (_isDone)
        {
            return;
        }

        var isFetched = false;
        if (!IsBackingOff)
        {
            var hasLog = await HasLogAsync();
            var peers = await programs.SoundPeersAsync(core.Status.Leader);
            if (hasLog && YieldsToSnapshot(peers.Exists(peer => peer.Member.Id == core.Status.Leader)))
            {
                return;
            }

            isFetched = await TryFetchAsync(hasLog, peers);
        }

        if (isFetched || await IsSoundAgainAsync(_recheck))
        {
            (_isDone, core.Damage.Obstacle) = (true, RepairObstacle.None);
            await reopen();
        }
    }

    // A snapshot would delete the entries that follow the old database. So none is saved during the check, or after it
    // has succeeded.
    private async Task<bool> IsSoundAgainAsync(DatabaseRecheck recheck)
    {
        housekeeper.Snapshots.IsHeld = true;
        var isSound = await recheck.TryAsync();
        housekeeper.Snapshots.IsHeld = isSound;
        return isSound;
    }

    // A kubelet may restart the member every few minutes, each time during a transfer or a check, and the log would
    // grow for ever. So if the first leader after a start is sound, a snapshot that is due comes first. A later leader
    // does not count: it may be the first to return after a fault of all disks, and this member may be about to follow.
    private bool YieldsToSnapshot(bool isLeaderSound)
    {
        var isFirst = !_hasSeenLeader;
        _hasSeenLeader = true;
        return isFirst && isLeaderSound && housekeeper.Snapshots.CountEarlierSegments();
    }

    private async Task<bool> TryFetchAsync(bool hasLog, List<(ClusterMember Member, bool IsConfirmed)> peers)
    {
        var (obstacle, detail) = (LastingObstacle, "");
        if (obstacle == RepairObstacle.None)
        {
            (obstacle, detail) = hasLog ? await FetchAsync(peers) : (RepairObstacle.Log, "");
        }

        if (obstacle == RepairObstacle.None)
        {
            return true;
        }

        if (obstacle == RepairObstacle.Peers && _isSourceBusy)
        {
            return false;
        }

        // The sound members may be behind a leader in quarantine, which can send them no snapshot. So they count only
        // if one of them leads.
        var sound = peers.ConvertAll(static peer => peer.Member.Id);
        var advice = RepairAdvice.For(obstacle, core, hasLog && sound.Contains(core.Status.Leader) ? sound : []);
        if ((obstacle, advice) != _logged && !core.State.IsStopping)
        {
            (core.Damage.Obstacle, _logged) = (obstacle, (obstacle, advice));
            core.Log(
                RaftLogLevel.Error,
                "this member stays in quarantine",
                ("reason", RepairText.Reason(obstacle) + (detail.Length > 0 ? $": {detail}" : "")),
                ("advice", advice));
        }

        return false;
    }

    private async Task<(RepairObstacle Obstacle, string Detail)> FetchAsync(
        List<(ClusterMember Member, bool IsConfirmed)> peers)
    {
        // Nobody can vouch for the only sound peer, so it is a source only if its own data is confirmed.
        var sources = peers is [{ IsConfirmed: false }] ? [] : peers.ConvertAll(static peer => peer.Member);
        var result = (Obstacle: RepairObstacle.Peers, Detail: "");
        (housekeeper.Snapshots.IsHeld, _isSourceBusy) = (true, false);
        try
        {
            // Another source after each failure.
            for (var i = 0; i < sources.Count && result.Obstacle == RepairObstacle.Peers; i++)
            {
                result = await FetchAsync(sources[(i + _transfers.Count) % sources.Count], peers) ?? result;
            }
        }
        finally
        {
            housekeeper.Snapshots.IsHeld = result.Obstacle == RepairObstacle.None;
        }

        if (result.Detail.Length > 0)
        {
            _transfers = (_transfers.Count + 1, core.Options.Time.GetTimestamp());
        }

        return result;
    }

    // Null if the source offers nothing.
    private async Task<(RepairObstacle Obstacle, string Detail)?> FetchAsync(
        ClusterMember source, List<(ClusterMember Member, bool IsConfirmed)> peers)
    {
        var (options, applied) = (core.Options, core.Waiters.Applied);
        (DatabaseOffer Offer, FetchedDatabase File, Task<(uint?, bool)[]> Opinions)? fetch = null;
        (RepairObstacle, string)? refusal = null;
        try
        {
            var free = await _disk.RunAsync(
                () => (options.Disk.FreeBytes(core.Layout.Snapshots), options.Disk.FreeBytes(core.Layout.Wal)));
            if (options.PeerClient is { } client)
            {
                foreach (var url in source.PeerUrls.TakeWhile(_ => fetch is null))
                {
                    _isSourceBusy |= await client.FetchDatabaseAsync(url, offer => Accept(offer, free));
                }
            }

            return fetch is var (offer, file, opinions) ? await FinishAsync(source, offer, file, opinions) : refusal;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or CorruptionException)
        {
            var isOurs = problem is not CorruptionException;
            return (isOurs ? RepairObstacle.Disk : RepairObstacle.Peers, problem.Message);
        }
        finally
        {
            await OnDiskAsync(() => Delete(fetch?.File));
        }

        IncomingSnapshot? Accept(DatabaseOffer offer, (long Database, long Log) free)
        {
            // The log needs room for a segment too, unless its own disk has plenty.
            var needed = DefragmentRule.RoomBytes(offer.Bytes, options.Wal.SegmentSizeBytes);
            if (free.Log >= needed)
            {
                needed = DefragmentRule.RoomBytes(offer.Bytes, segmentBytes: 0);
            }

            if (free.Database < needed)
            {
                refusal = (RepairObstacle.Disk, $"{free.Database} bytes are free, and {needed} are needed");
                return null;
            }

            if (offer.Index < applied)
            {
                refusal = (RepairObstacle.Peers, $"member {source.Id} is behind");
                return null;
            }

            // After a compaction, the peers can no longer hash this revision. So they are asked before the transfer.
            var like = new KeyValueHash(0, offer.CompactRevision, offer.Revision);
            var opinions = _witnesses.AskAsync(source, peers, like);
            fetch = (offer, new FetchedDatabase(options.Disk, core.Layout, offer), opinions);
            core.Log(RaftLogLevel.Information, "fetching a database", ("from", source.Id), ("bytes", offer.Bytes));
            return fetch.Value.File;
        }
    }

    private async Task<(RepairObstacle Obstacle, string Detail)> FinishAsync(
        ClusterMember source, DatabaseOffer offer, FetchedDatabase file, Task<(uint?, bool)[]> opinions)
    {
        if (file.DiskFailure is { } failure)
        {
            throw failure;
        }

        await OnDiskAsync(file.Complete);
        if (file.Hash is not { } hash || !RepairWitnesses.Accept(hash.Hash, await opinions))
        {
            return (RepairObstacle.Peers, $"no other member confirms the database of member {source.Id}");
        }

        // If the database were ahead of the log, the next start would conclude that the log has lost entries.
        if (!await HasLogAsync() || core.Waiters.Applied < offer.Index)
        {
            return (RepairObstacle.Log, $"the log has not reached entry {offer.Index}");
        }

        await OnDiskAsync(file.Keep);
        return (RepairObstacle.None, "");
    }

    // A leader has all committed entries, even if it cannot commit another before it is repaired.
    private async Task<bool> HasLogAsync() =>
        await intake.ReadIndexAsync() == Refusal.None || core.Status.Leader == core.Id;

    private Task<bool> OnDiskAsync(Action work) => _disk.RunAsync(() =>
    {
        work();
        return true;
    });

    private static void Delete(FetchedDatabase? file)
    {
        try
        {
            file?.Dispose();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The next attempt overwrites it.
        }
    }
}
