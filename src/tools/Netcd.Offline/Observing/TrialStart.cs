using Netcd.Base;
using Netcd.Doctor.Observed;
using Netcd.Doctor.Stopped;
using Netcd.Offline.Reading;
using Netcd.State.Directory.Boot;
using Netcd.State.Directory.Files;
using Netcd.State.Directory.Flags;
using Netcd.State.Machine.Requests;
using Netcd.Wal;

namespace Netcd.Offline.Observing;

/// <summary>
/// Runs <see cref="MemberBoot"/> itself on a disk that keeps all changes in memory, and applies the committed entries.
/// So whatever a real start with default flags refuses in the files is refused here too.
/// </summary>
internal static class TrialStart
{
    /// <param name="seen">Names the directories.</param>
    /// <param name="progress">Receives the progress of loading the database.</param>
    /// <param name="database">The file that the start uses: <c>db</c>, or one that it has received.</param>
    internal static DirectoryObservations Run(
        DirectoryObservations seen, OfflineProgress? progress, out string database)
    {
        seen = Run(seen, dropsV2Keys: false, progress, out database);

        // A flag overcomes this refusal, so the operator must also know what comes after it.
        return seen.Obstacles is [{ Kind: ObstacleKind.V2Keys }]
            ? Run(seen, dropsV2Keys: true, progress, out database)
            : seen;
    }

    private static DirectoryObservations Run(
        DirectoryObservations seen, bool dropsV2Keys, OfflineProgress? progress, out string database)
    {
        var layout = new DataLayout(seen.DataDirectory, seen.WalDirectory);
        var log = new TrialLog();
        using var disk = new TrialDisk((done, total) => progress?.Invoke("loading the database", done, total));
        var options = DirectoryOptions.ForCopy(disk, layout) with
        {
            WalDirectory = seen.WalDirectory,
            IsNewCluster = false,
            DropsV2Keys = dropsV2Keys,
            Log = log,
        };
        try
        {
            seen = Start(seen, options, layout);
        }
        catch (Exception problem) when (StartErrors.Classify(problem, layout) is { } obstacle)
        {
            var isMisplaced = obstacle.Kind == ObstacleKind.MissingLog && WriteAheadLog.Exists(disk, layout.DefaultWal);
            seen = seen with
            {
                Obstacles =
                    [.. seen.Obstacles, isMisplaced ? obstacle with { Kind = ObstacleKind.MisplacedLog } : obstacle],
            };
        }

        var isOutdated = log.LostEntries == LogLoss.ReportedReason;
        database = log.ReceivedDatabase ?? layout.Database;
        return seen with
        {
            SkippedSnapshots = log.SkippedSnapshots,
            VoterDifferences = log.VoterDifferences,
            HasTornWrite = log.HasRepairedLog,
            WrongLengths = log.WrongLengths,
            LostEntries = isOutdated ? null : log.LostEntries,
            Obstacles = isOutdated
                ? [.. seen.Obstacles, new StartObstacle(ObstacleKind.Outdated, LogLoss.ReportedReason)]
                : seen.Obstacles,
        };
    }

    private static DirectoryObservations Start(DirectoryObservations seen, DirectoryOptions options, DataLayout layout)
    {
        layout.Prepare(options.Disk);
        if (!WriteAheadLog.Exists(options.Disk, layout.Wal))
        {
            // If this passes, a start would create a new member from its flags.
            MissingLog.Check(options.Disk, layout);
            var message = $"{layout.Wal} has no log, and the database has applied no entry.";
            return seen with { Obstacles = [new StartObstacle(ObstacleKind.MissingLog, message)] };
        }

        // Only a scan finds damage.
        var boot = new MemberBoot(options with { CheckpointFromBytes = -1 }).Run();
        using var log = boot.Log;
        using var backend = boot.Parts.Backend;
        try
        {
            return CatchUp(seen, boot);
        }
        catch (Exception problem)
        {
            // Prevent further commits, because an entry may have been applied only in part.
            backend.Poison(problem);
            throw;
        }
    }

    private static DirectoryObservations CatchUp(DirectoryObservations seen, BootResult boot)
    {
        var (parts, storage) = (boot.Parts, boot.Storage);
        var (size, inUse) = (parts.Backend.SizeBytes, parts.Backend.SizeInUseBytes);
        var next = parts.Backend.ConsistentIndex.Next;
        if (next <= storage.LastIndex)
        {
            Invariant.Check(storage.TryGetEntries(next, storage.LastIndex.Next, ulong.MaxValue, out var entries));
            new LogCatchUp(parts, boot.MemberId).Run(entries.ToArray(), storage.InitialHardState.Commit);
        }

        return seen with
        {
            Members = StoredFacts.Listed(parts.Cluster.Members),
            ClusterVersion = parts.Cluster.Version,
            Started = new StartedState
            {
                Revision = parts.Store.CurrentRevision,
                SizeBytes = size,
                InUseBytes = inUse,
                Alarms = [.. parts.Alarms.All.Select(static one => new RaisedAlarm(NameOf(one.Type), $"{one.Member}"))],
                IsRemoved = parts.Cluster.IsRemoved(boot.MemberId),
                IsOnlyVoter = parts.Cluster.Configuration.Voters.SequenceEqual([boot.MemberId]),
                DowngradeTarget = parts.Cluster.DowngradeTarget,
            },
        };
    }

    internal static string NameOf(AlarmType type) => type switch
    {
        AlarmType.NoSpace => RaisedAlarm.NoSpace,
        AlarmType.Corrupt => RaisedAlarm.Corrupt,
        _ => $"{type}",
    };
}
