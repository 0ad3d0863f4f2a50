using Netcd.Base;
using Netcd.Scheduling;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.Server.Loops.Proposals;
using Netcd.Server.Loops.Shared;
using Netcd.Server.Loops.Snapshots;
using Netcd.State.Directory.Damage;
using Netcd.State.Machine;
using Netcd.Store.Mvcc;

namespace Netcd.Server.Jobs.Damage;

/// <summary>
/// For a member in quarantine: fetches a peer's database, has its hash confirmed, and asks for the member to be opened
/// again, which installs it (<see cref="RepairFiles"/>). If that is not possible, it takes a <see cref="SecondLook"/>
/// at its own. One look runs at a time.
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
    private SecondLook? _secondLook;
    private (RepairObstacle Obstacle, string Advice) _logged;

    // A disk that damages a second database so soon needs an operator.
    private static TimeSpan QuietTime => TimeSpan.FromDays(1);

    private bool HasReturned =>
        core.Damage.Mark is { RepairedAt: { } repaired } mark && mark.FoundAt - repaired < QuietTime;

    private RepairObstacle Ban => !core.Options.RepairsDatabase ? RepairObstacle.Off
        : HasReturned ? RepairObstacle.Returned
        : RepairObstacle.None;

    private bool IsResting => _transfers.Count > 0 && core.Options.Time.GetElapsedTime(_transfers.At)
        < core.Options.ElectionTimeout * (1 << Math.Min(_transfers.Count - 1, DoublingsMax));

    /// <summary>Call it at the start, so that no report promises a repair that is not going to be tried.</summary>
    internal void ShowBan() => core.Damage.Obstacle = Ban;

    internal async Task LookAsync()
    {
        _secondLook ??= new SecondLook(core, housekeeper.Log, _disk);
        if (_isDone)
        {
            return;
        }

        if (IsResting ? await IsSoundAgainAsync(_secondLook) : await TryAsync() || await IsSoundAgainAsync(_secondLook))
        {
            (_isDone, core.Damage.Obstacle) = (true, RepairObstacle.None);
            await reopen();
        }
    }

    // A snapshot would take the log away that follows the database.
    private async Task<bool> IsSoundAgainAsync(SecondLook look)
    {
        housekeeper.Snapshots.IsHeld = true;
        return housekeeper.Snapshots.IsHeld = await look.TryAsync();
    }

    private async Task<bool> TryAsync()
    {
        var hasLog = await HasLogAsync();
        var peers = await programs.SoundPeersAsync(core.Status.Leader);
        var (obstacle, detail) = Ban != RepairObstacle.None ? (Ban, "")
            : hasLog ? await FetchAsync(peers)
            : (RepairObstacle.Log, "");
        if (obstacle == RepairObstacle.None)
        {
            return true;
        }

        if (obstacle == RepairObstacle.Peers && _isSourceBusy)
        {
            return false;
        }

        // Only a sound leader shows that a sound member has the newest data. One in quarantine can send no snapshot.
        var sound = peers.ConvertAll(static one => one.Member.Id);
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
        // A source without a witness must have confirmed data.
        var sources = peers is [{ IsConfirmed: false }] ? [] : peers.ConvertAll(static one => one.Member);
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
            foreach (var url in options.PeerClient is null ? [] : source.PeerUrls.TakeWhile(_ => fetch is null))
            {
                var client = options.PeerClient!; // Checked above.
                _isSourceBusy |= await client.FetchDatabaseAsync(url, offer => Accept(offer, free));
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
            await _disk.RunAsync(() => Delete(fetch?.File));
        }

        IncomingSnapshot? Accept(DatabaseOffer offer, (long Database, long Log) free)
        {
            // The log may have a disk of its own.
            var needed = DefragmentRule.RoomBytes(offer.Bytes, options.Wal.SegmentSizeBytes);
            needed = free.Log >= needed ? DefragmentRule.RoomBytes(offer.Bytes, segmentBytes: 0) : needed;
            refusal = free.Database < needed
                ? (RepairObstacle.Disk, $"{free.Database} bytes are free, and {needed} are needed")
                : offer.Index < applied ? (RepairObstacle.Peers, $"member {source.Id} is behind")
                : null;
            if (refusal is not null)
            {
                return null;
            }

            // At once, because a compaction during the transfer would end the chance to compare.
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

        await _disk.RunAsync(() => Run(file.Complete));
        if (file.Hash is not { } hash || !RepairWitnesses.Accept(hash.Hash, await opinions))
        {
            return (RepairObstacle.Peers, $"no other member confirms the database of member {source.Id}");
        }

        // The log must have every entry that the database has, or the next start would take it for damaged.
        if (!await HasLogAsync() || core.Waiters.Applied < offer.Index)
        {
            return (RepairObstacle.Log, $"the log has not reached entry {offer.Index}");
        }

        await _disk.RunAsync(() => Run(file.Keep));
        return (RepairObstacle.None, "");
    }

    // A leader has all committed entries, even if it cannot commit another before it is repaired.
    private async Task<bool> HasLogAsync() =>
        await intake.ReadIndexAsync() == Refusal.None || core.Status.Leader == core.Id;

    private static bool Run(Action work)
    {
        work();
        return true;
    }

    private static bool Delete(FetchedDatabase? file)
    {
        try
        {
            return Run(() => file?.Dispose());
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The next attempt overwrites it.
            return false;
        }
    }
}
