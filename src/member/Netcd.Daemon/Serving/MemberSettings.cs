using System.Globalization;
using Netcd.Base;
using Netcd.Bbolt;
using Netcd.Daemon.Discovery;
using Netcd.Disk;
using Netcd.Server;
using Netcd.Server.Jobs.Joining;
using Netcd.Server.Loops;
using Netcd.Server.Loops.Peers;
using Netcd.State.Machine;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.Store.Watch;
using Netcd.Tls.Dialing;

namespace Netcd.Daemon.Serving;

/// <summary>Opens a member according to the flags.</summary>
internal static class MemberSettings
{
    // More than ten thousand years, but less than the maximum of a TimeSpan.
    private const long RetentionHoursMax = 100_000_000;

    /// <summary>
    /// Determines the initial members, which may take until others answer, and opens the member's data.
    /// </summary>
    /// <param name="options">The flags.</param>
    /// <param name="transport">Connects to other members; null for a member that stays alone.</param>
    /// <param name="peerClient">Sends requests to other members; null if <paramref name="transport"/> is null.</param>
    /// <param name="peerTls">The TLS of connections to other members; null without it.</param>
    /// <param name="log">Receives the member's log lines.</param>
    /// <param name="observer">Is told of applied requests; null for none.</param>
    /// <param name="logger">Receives log lines from before the member is opened.</param>
    /// <param name="owner">The program in which the member runs.</param>
    /// <param name="cancellation">Cancels the start.</param>
    /// <exception cref="StartException">The flags or the data do not allow a start.</exception>
    public static async Task<Member> OpenAsync(
        DaemonOptions options,
        IPeerTransport? transport,
        IPeerClient? peerClient,
        TlsClient? peerTls,
        MemberLog log,
        IRequestObserver? observer,
        ILogger logger,
        MemberOwner owner,
        CancellationToken cancellation)
    {
        var data = Path.GetFullPath(options.DataDirectory);
        var wal = options.WalDirectory is { Length: > 0 } directory ? Path.GetFullPath(directory) : null;
        try
        {
            var member = owner.Adjust(Describe(options, data, wal)) with
            {
                Transport = transport,
                PeerClient = peerClient,
                Log = log,
                RequestObserver = observer,
                OnFatal = owner.Fatal,
                OnRemoved = owner.Removed,
                OnReopen = owner.Reopen,
            };
            while (true)
            {
                await DatabaseWait.RunAsync(member, cancellation);
                var first = DataDirectoryCheck.HasLog(wal ?? Path.Combine(data, "member", "wal"))
                    ? FirstMembers.OfRestart(options, logger)
                    : await FirstMembers.FindAsync(options, logger, cancellation);
                peerTls?.ServerName = first.ServerName;
                member = member with { InitialCluster = first.Members, InitialClusterToken = first.Token };
                try
                {
                    var formation = await new FormationPlanner(member, first.Service).DecideAsync(cancellation);
                    return Member.Open(member with { Formation = formation });
                }
                catch (DatabaseLockedException)
                {
                    // Another process has locked the database in the meantime, so check again what it has changed.
                }
            }
        }
        catch (DiscoveryException problem)
        {
            throw new StartException($"failed to join discovery cluster ({problem.Message})", problem);
        }
        catch (Exception problem) when (problem is MemberStartException or IOException or UnauthorizedAccessException
            or CorruptionException)
        {
            throw new StartException(problem.Message, problem);
        }
    }

    internal static MemberOptions Describe(DaemonOptions options, string data, string? wal) => new()
    {
        Name = options.Name,
        DataDirectory = data,
        WalDirectory = wal,
        IsNewCluster = options.InitialClusterState == "new",
        StartMarksDirectory = options.StartMarksDirectory is { Length: > 0 } marks
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(marks))
            : null,
        ForceNewCluster = options.ForceNewCluster,
        AdvertiseClientUrls = [.. options.AdvertiseClientUrls.Select(url => url.Text)],
        AdvertisePeerUrls = [.. options.AdvertisePeerUrls.Select(url => url.Text)],
        TickInterval = options.HeartbeatInterval,
        ElectionTicks = (int)(options.ElectionTimeout / options.HeartbeatInterval),
        PreVote = options.PreVote,
        LeaderPriority = options.LeaderPriority,
        InitialElectionTickAdvance = options.InitialElectionTickAdvance,
        SnapshotCount = options.SnapshotCount,
        SnapshotCatchUpEntries = (ulong)options.SnapshotCatchUpEntries,
        CatchUpEntriesOnDisk = options.CatchUpEntriesOnDisk,
        SnapshotFilesMax = (int)Math.Min(options.SnapshotFilesMax, int.MaxValue),
        WalFilesMax = (int)Math.Min(options.WalFilesMax, int.MaxValue),
        QuotaBytes = options.QuotaBytes,
        RequestBytesMax = options.MaxRequestBytes,
        LearnersMax = (int)Math.Clamp(options.LearnersMax, int.MinValue, int.MaxValue),
        StrictReconfigCheck = options.StrictReconfigCheck,
        MaxClusterVersion = options.MaxClusterVersion + ".0",
        DropsV2Keys = options.V2Deprecation == "write-only-skip-check",
        Corruption = new CorruptionOptions
        {
            ChecksAtStart = options.Gates["InitialCorruptCheck"],
            CheckInterval = options.CorruptionCheckInterval,
            ChecksCompactions = options.Gates["CompactHashCheck"],
            CompactionCheckInterval = options.CompactionHashCheckInterval,
        },
        DowngradeCheckInterval = options.DowngradeCheckInterval,
        SimpleTokenLifetime = options.SimpleTokenLifetime,
        LeaseCheckpoints = options.Gates["LeaseCheckpoint"],
        LeaseCheckpointsPersist = options.Gates["LeaseCheckpointPersist"],
        PrioritizesRevocations = options.Gates["PriorityRequest"],
        AutoCompaction = AutoCompaction(options),
        AutoDefragment = options.AutoDefragment,
        ApplyWarning = options.ApplyWarning,
        DefragmentAtStartBytes = options.DefragmentAtStartBytes,
        CheckpointFromBytes = options.CheckpointFromBytes,
        ScrubInterval = options.ScrubInterval,
        RepairsDatabase = options.RepairsDatabase,
        Disk = options.NoSync ? new UnsyncedDisk(RealDisk.Instance) : RealDisk.Instance,
        Backend = new BackendOptions
        {
            QuotaBytes = options.QuotaBytes,
            CommitInterval = options.BackendCommitInterval,
            DirtyRevisionsMax = options.BackendCommitRevisions,
            NoSync = options.NoSync,
            LocksMemory = options.LocksMemory,
        },
        Store = new StoreOptions
        {
            // etcd always keeps these hashes; HashKV at a compacted revision answers from them.
            CompactionHashEnabled = true,
            CompactionSlicePause = options.CompactionPause,
            CompactionSliceRecords = options.CompactionBatchRecords,
        },
        Watch = new WatchHubOptions
        {
            FragmentLimitBytes = options.MaxMessageBytes,
            ProgressInterval = options.WatchProgressInterval,
        },
    };

    // The retention has already been validated. It is a number of hours or revisions, or a duration, whose nanoseconds
    // then are the number of revisions (parseCompactionRetention in server/embed/etcd.go).
    internal static AutoCompactionOptions AutoCompaction(DaemonOptions options)
    {
        var text = options.AutoCompactionRetention;
        var isRevisions = options.AutoCompactionMode == "revision";
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && number >= 0)
        {
            return isRevisions
                ? new AutoCompactionOptions { Revisions = number }
                : new AutoCompactionOptions { Period = TimeSpan.FromHours(Math.Min(number, RetentionHoursMax)) };
        }

        return !GoDuration.TryParse(text, out var period) ? new AutoCompactionOptions()
            : isRevisions && GoDuration.TryParseNanoseconds(text, out var revisions)
                ? new AutoCompactionOptions { Revisions = revisions }
                : new AutoCompactionOptions { Period = period };
    }
}
