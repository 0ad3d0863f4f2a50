using Netcd.Base;
using Netcd.Server.Loops;
using Netcd.Simulation.Faults;
using Netcd.Store.Mvcc;
using Netcd.Store.Storage;
using Netcd.Store.Watch;
using Netcd.Wal;

namespace Netcd.Simulation.Running;

/// <summary>What a seed decides before its run: the size of the cluster, the kinds of faults, the members' settings.</summary>
internal sealed class RunSetup
{
    private static readonly int[] Sizes = [1, 1, 1, 1, 2, 2, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5];

    private static readonly (Theme Theme, int Percent, FaultKind[] Faults)[] ThemeChoices =
    [
        (Theme.CatchUp, 28, [FaultKind.Partition, FaultKind.PowerCut, FaultKind.LoopStall, FaultKind.Messages]),
        (Theme.Members, 15, [FaultKind.Kill, FaultKind.LoopStall, FaultKind.SlowThreads]),
        (Theme.Leases, 12, [FaultKind.Partition, FaultKind.DiskHang]),
        (Theme.Watches, 18, [FaultKind.Partition]),
        (Theme.History, 18, [FaultKind.Kill]),
        (Theme.Users, 14, [FaultKind.Kill]),
        (Theme.Load, 10, []),
        (Theme.Upkeep, 20, [FaultKind.Kill]),
        (Theme.Space, 6, []),
        (Theme.Downgrade, 12, [FaultKind.Kill, FaultKind.PowerCut]),
        (Theme.Disks, 14, [FaultKind.DiskHang, FaultKind.DiskHang, FaultKind.SlowDisk, FaultKind.Partition, FaultKind.PowerCut]),
    ];

    public RunSetup(Prng prng, int? members)
    {
        var themes = ThemeChoices.Where(choice => prng.Percent(choice.Percent)).ToList();
        Themes = [.. themes.Select(static choice => choice.Theme)];
        var drawn = Has(Theme.CatchUp) || Has(Theme.Load) || Has(Theme.Disks) ? prng.Pick([3, 3, 3, 3, 3, 3, 3, 3, 4, 5])
            : Has(Theme.Members) ? prng.Pick([1, 1, 1, 2, 2, 3])
            : prng.Percent(3) ? prng.Next(6, 7) : prng.Pick(Sizes);
        Members = members ?? drawn;
        
        // Members accept most changes only after five seconds, leases last for two or more, and a leader is slow to lower the version.
        Duration = prng.WildTime(
            Has(Theme.Members) || Has(Theme.Leases) || Has(Theme.Downgrade) ? 9_000 : Has(Theme.CatchUp) ? 6_000 : 3_000, 20_000);
        var percent = prng.Percent(Has(Theme.Load) ? 75 : 10) ? 0 : prng.Wild(themes.Count > 0 ? 4 : 15, 70);
        var favored = themes.SelectMany(static choice => choice.Faults).Where(_ => percent > 0 && prng.Percent(80)).ToList();
        Faults = [.. Enum.GetValues<FaultKind>().Where(kind => prng.Percent(percent) || favored.Contains(kind))];
        IsStrained = Faults.Any(static kind => kind is FaultKind.SlowThreads or FaultKind.SlowDisk or FaultKind.TightQueues);
        Options = DrawOptions(prng);
        IsLogging = prng.Percent(5);

        // Some databases cross the threshold, in both directions.
        Options = Options with { CheckpointFromBytes = prng.Percent(35) ? -1 : prng.Percent(75) ? 0 : prng.Wild(16L << 10, 256 << 10) };
        Options = Options with { AutoDefragment = prng.Percent(Has(Theme.Upkeep) ? 60 : 8) ? DrawDefragmentRule(prng) : null };
        HasAccessLog = prng.Percent(30);
        LeaderPriorities = prng.Percent(Has(Theme.Disks) ? 25 : 6) ? [.. Enumerable.Range(0, 5).Select(_ => prng.Next(-2, 2))] : [0];
        DamagesDatabase = Faults.Count > 0 && prng.Percent(40);
        Options = Options with
        {
            ScrubInterval = DamagesDatabase || prng.Percent(20) ? prng.WildTime(2000, 15_000) : Options.ScrubInterval,
            Corruption = DamagesDatabase ? new CorruptionOptions() : Options.Corruption,
        };
        HasKeyLimits = prng.Percent(20);
    }

    public IReadOnlyList<Theme> Themes { get; }

    /// <summary>The number of voters with which the cluster is founded.</summary>
    public int Members { get; }

    /// <summary>How long clients work before the faults end.</summary>
    public TimeSpan Duration { get; }

    /// <summary>The kinds of faults in this run. With none, no request may time out.</summary>
    public IReadOnlyList<FaultKind> Faults { get; }

    /// <summary>Whether members may be too slow, or their queues too short, to serve every request in time.</summary>
    public bool IsStrained { get; }

    /// <summary>The settings that all members share.</summary>
    public MemberOptions Options { get; }

    /// <summary>Whether members build their log lines even if no trace is recorded.</summary>
    public bool IsLogging { get; }

    public bool HasAccessLog { get; }

    /// <summary>Whether members may have --key-limits. Each start draws its own.</summary>
    public bool HasKeyLimits { get; }

    /// <summary>Whether a database, or the log of a running member, may be damaged.</summary>
    public bool DamagesDatabase { get; }

    /// <summary>The values of --leader-priority, which the machines take in turn.</summary>
    public IReadOnlyList<int> LeaderPriorities { get; }

    public bool Has(Theme theme) => Themes.Contains(theme);

    public override string ToString() =>
        $"{Members} members for {Duration.TotalSeconds:F1} s; themes: {(Themes.Count == 0 ? "none" : string.Join(", ", Themes))}; "
        + $"faults: {(Faults.Count == 0 ? "none" : string.Join(", ", Faults))}";

    private MemberOptions DrawOptions(Prng prng)
    {
        var segment = prng.Wild(4096L, 512 * 1024);
        var checkpoints = prng.Percent(Has(Theme.Leases) ? 50 : 25);
        var hashes = prng.Percent(70);
        return new MemberOptions
        {
            Name = "",
            DataDirectory = "/data",
            PreVote = prng.Percent(85),
            InitialElectionTickAdvance = prng.Percent(80),
            SnapshotCount = (ulong)prng.Wild(5, 2000),
            SnapshotIntervalMin = prng.WildTime(10, 2000),
            SnapshotCatchUpEntries = (ulong)prng.Wild(1, Has(Theme.CatchUp) ? 8 : 500),
            CatchUpEntriesOnDisk = prng.Percent(Has(Theme.CatchUp) ? 90 : 50) ? 0 : (ulong)prng.Wild(1, 2000),
            RaftLogBytesMax = prng.Wild(2048L, 32 << 20),
            SnapshotFilesMax = prng.Next(1, 5),
            WalFilesMax = prng.Next(1, 5),
            QuotaBytes = Has(Theme.Space) || prng.Percent(5) ? prng.Wild(64L * 1024, Has(Theme.Space) ? 512 * 1024 : 1 << 20) : FlagDefaults.QuotaBytes,
            LearnersMax = prng.Next(1, 3),
            MaxClusterVersion = prng.Next(100) switch { < 50 when !Has(Theme.Downgrade) => "3.5.0", < 70 => "3.6.0", _ => "3.7.0" },
            LeaseCheckpoints = checkpoints,
            LeaseCheckpointsPersist = checkpoints,
            PrioritizesRevocations = prng.Percent(50),
            DefragmentAtStartBytes = prng.Percent(10) ? 1 : 0,
            AutoCompaction = prng.Percent(10) ? new AutoCompactionOptions { Period = prng.WildTime(500, 10_000) }
                : prng.Percent(5) ? new AutoCompactionOptions { Revisions = prng.Wild(1, 100) }
                : new(),
            Corruption = new CorruptionOptions
            {
                ChecksAtStart = prng.Percent(15),
                CheckInterval = prng.Percent(15) ? prng.WildTime(500, 5000) : TimeSpan.Zero,
                ChecksCompactions = hashes && prng.Percent(30),
                CompactionCheckInterval = prng.WildTime(500, 5000),
            },
            Wal = new WalOptions
            {
                SegmentSizeBytes = segment,
                ZeroAheadBytes = prng.Wild(4096L, Math.Min(segment, 32 * 1024)),
                ZeroNextBytes = prng.Wild(1024L, segment),
            },
            Backend = DrawBackend(prng),
            Store = new StoreOptions
            {
                CompactionHashEnabled = hashes,
                CompactionSliceRecords = prng.Wild(1, Has(Theme.History) ? 8 : 200),
                CompactionSlicePause = prng.WildTime(0.1, 50),
            },
            Watch = new WatchHubOptions
            {
                FragmentLimitBytes = prng.Wild(256, prng.Percent(50) ? 2048 : 2 << 20),
                ProgressInterval = prng.WildTime(200, 20_000),
                RecentBytesMax = prng.Wild(1024, 1 << 20),
                BacklogResponsesMax = prng.Wild(1, Has(Theme.Watches) ? 16 : 256),
                BacklogBytesMax = prng.Wild(512, 1 << 20),
                AllBacklogsBytesMax = prng.Wild(4096, 4 << 20),
            },
        };
    }

    // The clocks begin at midnight. A window that begins later closes again, or spans the next midnight.
    private static DefragmentRule DrawDefragmentRule(Prng prng) => new()
    {
        FreePercent = prng.Wild(1, 60),
        FreeBytes = prng.Wild(1L, 64 << 10),
        Interval = prng.WildTime(2000, 10_000),
        Window = prng.Percent(70) ? default : new DailyWindow(prng.WildTime(1000, 8000), prng.WildTime(1000, 16_000)),
    };

    private static BackendOptions DrawBackend(Prng prng)
    {
        var dirty = prng.Wild(2048L, 1 << 20);
        return new BackendOptions
        {
            CommitInterval = prng.WildTime(40, 4000),
            DirtyBytesMax = dirty,
            DirtyBytesLimit = dirty * prng.Wild(1, 16),
            DirtyRevisionsMax = prng.Percent(20) ? prng.Wild(4, 200) : int.MaxValue,
            PinnedCommitsMax = prng.Next(1, 8),
            CopiedOutBytesMax = prng.Wild(1024L, 256 << 20),
        };
    }
}
