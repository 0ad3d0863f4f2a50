using System.Net.Sockets;
using Netcd.Conformance.Cluster;

namespace Netcd.Conformance.Recovery;

/// <summary>All disturbances of the benchmark.</summary>
internal static class Faults
{
    private const int Kilobyte = 1000;
    private const int Megabyte = 1000 * Kilobyte;

    // Enough for two log segments and a database.
    private const int DiskMegabytes = 400;
    private const int OpenFilesMax = 400;

    private static readonly TimeSpan Short = TimeSpan.FromSeconds(5);

    public static Fault KilledLeader { get; } = new(
        "killed leader",
        cluster => cluster.KillAsync(cluster.Leader),
        cluster => Do(cluster.StartKilled))
    {
        Duration = Short,
    };

    public static Fault FrozenLeader { get; } = new(
        "frozen leader",
        cluster => DisturbedCluster.SignalAsync("STOP", cluster.Leader),
        cluster => DisturbedCluster.SignalAsync("CONT", cluster.Leader))
    {
        Duration = Short,
    };

    public static Fault FrozenMembers { get; } = new(
        "all members frozen",
        cluster => DisturbedCluster.SignalAsync("STOP", cluster.Cluster.Members),
        cluster => DisturbedCluster.SignalAsync("CONT", cluster.Cluster.Members))
    {
        Duration = Short,
    };

    public static Fault HalfProcessor { get; } = new(
        "half a processor",
        cluster => Do(() => cluster.BeginTurns(
            () => DisturbedCluster.SignalAsync("STOP", cluster.Cluster.Members),
            TimeSpan.FromMilliseconds(150),
            () => DisturbedCluster.SignalAsync("CONT", cluster.Cluster.Members),
            TimeSpan.FromMilliseconds(50))),
        cluster => cluster.EndWorkAsync());

    public static Fault UnheardLeader { get; } = new(
        "one-way links: followers receive nothing from the leader",
        cluster => CutAsync(cluster, cluster.Leader, hears: true, isHeard: false),
        cluster => cluster.Network.HealAsync())
    {
        Duration = Short,
    };

    public static Fault DeafLeader { get; } = new(
        "one-way links: the leader receives nothing",
        cluster => CutAsync(cluster, cluster.Leader, hears: false, isHeard: true),
        cluster => cluster.Network.HealAsync())
    {
        Duration = Short,
    };

    public static Fault IsolatedLeader { get; } = new(
        "cut links: isolated leader",
        cluster => CutAsync(cluster, cluster.Leader, hears: false, isHeard: false),
        cluster => cluster.Network.HealAsync());

    public static Fault IsolatedFollower { get; } = new(
        "cut links: isolated follower",
        cluster => CutAsync(cluster, cluster.Followers.First(), hears: false, isHeard: false),
        cluster => cluster.Network.HealAsync());

    public static Fault LossyLinks { get; } = new(
        "lossy links: 10 %",
        cluster => cluster.Network.LoseAsync(10),
        cluster => cluster.Network.HealAsync())
    {
        Duration = TimeSpan.FromSeconds(20),
    };

    public static Fault SlowLink { get; } = new(
        "slow link: 110 kB/s, 2.5 MB behind",
        cluster => cluster.Network.SlowDownAsync(cluster.NumberOf(cluster.Killed.Single()), kilobytesPerSecond: 110),
        cluster => Do(cluster.StartKilled))
    {
        PrepareAsync = cluster => LeaveBehindAsync(cluster, 1250, 2 * Kilobyte),
        Duration = TimeSpan.Zero,
    };

    public static Fault SnapshotUnderLoad { get; } = new(
        "snapshot of 400 MB at 20 MB/s, 7 MB/s of writes",
        async cluster =>
        {
            await cluster.Network.SlowDownAsync(
                cluster.NumberOf(cluster.Killed.Single()), kilobytesPerSecond: 20 * Kilobyte);
            cluster.BeginWork(end => BulkWrites.WriteSteadilyAsync(
                cluster.Leader, Megabyte, TimeSpan.FromSeconds(1) / 7, end));
        },
        cluster => Do(cluster.StartKilled))
    {
        Flags = ["--snapshot-count=100", "--quota-backend-bytes=8000000000"],
        PrepareAsync = async cluster =>
        {
            // More entries than the leader keeps for slow followers.
            await LeaveBehindAsync(cluster, 5300, valueBytes: 10);
            await BulkWrites.WriteAsync(cluster.Leader, 400, Megabyte);
        },
        Duration = TimeSpan.Zero,
    };

    public static Fault SlowDisks { get; } = new(
        "slow disks: a second for each sync",
        cluster => Do(() => cluster.BeginTurns(
            () => Do(() => cluster.Gate.Stall(cluster.Cluster.Members)),
            TimeSpan.FromSeconds(1),
            () => Do(cluster.Gate.ResumeAll),
            TimeSpan.FromMilliseconds(50))),
        cluster => cluster.EndWorkAsync())
    {
        DiskMegabytes = DiskMegabytes,
        StallsDisks = true,
        Duration = TimeSpan.FromSeconds(20),
    };

    public static Fault HangingDiskOfLeader { get; } = new(
        "hanging disk of the leader",
        cluster => Do(() => cluster.Gate.Stall(cluster.Leader)),
        cluster => Do(cluster.Gate.ResumeAll))
    {
        DiskMegabytes = DiskMegabytes,
        StallsDisks = true,
        Duration = TimeSpan.FromSeconds(20),
    };

    public static Fault HangingDiskOfFollower { get; } = new(
        "hanging disk of a follower",
        cluster => Do(() => cluster.Gate.Stall(cluster.Followers.First())),
        cluster => Do(cluster.Gate.ResumeAll))
    {
        DiskMegabytes = DiskMegabytes,
        StallsDisks = true,
        Duration = TimeSpan.FromSeconds(20),
    };

    public static Fault FullDisks { get; } = new(
        "full disks",
        async cluster =>
        {
            await Task.WhenAll(cluster.Disks.Select(disk => Task.Run(() => disk.Fill())));
            cluster.BeginWork(end => BulkWrites.WriteSteadilyAsync(
                cluster.Leader, 50 * Kilobyte, TimeSpan.FromMilliseconds(100), end));
        },
        async cluster =>
        {
            await cluster.EndWorkAsync();
            cluster.Disks.ToList().ForEach(disk => disk.Free());
        })
    {
        DiskMegabytes = DiskMegabytes,

        // After this, the database has free pages, and the log segment has some space left.
        PrepareAsync = async cluster =>
        {
            await BulkWrites.WriteAsync(cluster.Leader, 440, 100 * Kilobyte);
            await cluster.Leader.Client.CompactAsync(
                (await cluster.Leader.Client.StatusAsync()).Header.Revision, physical: true);
        },
    };

    public static Fault FewDescriptors { get; } = new(
        "few descriptors: idle connections up to the limit",
        cluster => Do(() => cluster.BeginWork(end => KeepIdleConnectionsAsync(cluster, end))),
        cluster => cluster.EndWorkAsync())
    {
        Runner = ["prlimit", $"--nofile={OpenFilesMax}"],
    };

    public static IReadOnlyList<Fault> All { get; } =
    [
        KilledLeader, FrozenLeader, FrozenMembers, HalfProcessor, UnheardLeader, DeafLeader, IsolatedLeader,
        IsolatedFollower, LossyLinks, SlowLink, SnapshotUnderLoad, SlowDisks, HangingDiskOfLeader,
        HangingDiskOfFollower, FullDisks, FewDescriptors,
    ];

    private static Task Do(Action action)
    {
        action();
        return Task.CompletedTask;
    }

    private static async Task LeaveBehindAsync(DisturbedCluster cluster, int entries, int valueBytes)
    {
        await cluster.KillAsync(cluster.Followers.First());
        await BulkWrites.WriteAsync(cluster.Leader, entries, valueBytes);
    }

    private static async Task CutAsync(DisturbedCluster cluster, ManagedMember member, bool hears, bool isHeard)
    {
        var one = cluster.NumberOf(member);
        foreach (var other in cluster.Cluster.Members.Where(other => other != member).Select(cluster.NumberOf))
        {
            if (!hears)
            {
                await cluster.Network.CutOneWayAsync(other, one);
            }

            if (!isHeard)
            {
                await cluster.Network.CutOneWayAsync(one, other);
            }
        }
    }

    // Like a client that leaks connections, or a load balancer that only checks whether the port is open.
    private static async Task KeepIdleConnectionsAsync(DisturbedCluster cluster, CancellationToken end)
    {
        var sockets = new List<Socket>();
        try
        {
            foreach (var url in cluster.Cluster.Members.Select(member => new Uri(member.ClientUrl)))
            {
                for (var i = 0; i < OpenFilesMax; i++)
                {
                    var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                    sockets.Add(socket);
                    _ = socket.ConnectAsync(url.Host, url.Port, end).AsTask();
                }
            }

            await Task.Delay(Timeout.Infinite, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            sockets.ForEach(socket => socket.Dispose());
        }
    }
}
