using System.Net.Sockets;
using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Scenes.Staging;

namespace Netcd.Conformance.Scenes.Faults;

/// <summary>Links between members that are cut, lossy or slow, and trouble with the clients' connections.</summary>
internal static class NetworkFaults
{
    private const int Kilobyte = 1000;
    private const int Megabyte = 1000 * Kilobyte;
    private const int OpenFilesMax = 400;

    private static readonly TimeSpan Short = TimeSpan.FromSeconds(5);

    public static Fault UnheardLeader { get; } = new(
        "one-way links: followers receive nothing from the leader", Layer.Network, act => CutAsync(act, act.Leader, hears: true, isHeard: false))
    {
        Duration = Short,
    };

    public static Fault DeafLeader { get; } = new(
        "one-way links: the leader receives nothing", Layer.Network, act => CutAsync(act, act.Leader, hears: false, isHeard: true))
    {
        Duration = Short,
    };

    public static Fault IsolatedLeader { get; } = new("cut links: isolated leader", Layer.Network, act => CutAsync(act, act.Leader, hears: false, isHeard: false));

    public static Fault IsolatedFollower { get; } = new(
        "cut links: isolated follower", Layer.Network, act => CutAsync(act, act.Follower, hears: false, isHeard: false));

    public static Fault LossyLinks { get; } = new(
        "lossy links: 10 %", Layer.Network, act => act.DuringAsync(() => act.Stage.Network.LoseAsync(10), act.Stage.Network.HealAsync))
    {
        Duration = TimeSpan.FromSeconds(20),
    };

    public static Fault CutConnections { get; } = new("cut connections of all clients", Layer.Network, act => act.AlternateAsync(
        () => Task.WhenAll(act.Stage.Members.Select(member => ClientConnectionsAsync(act, member, "-K"))), 0, () => Task.CompletedTask, 4));

    public static Fault SlowLink { get; } = new("slow link: 110 kB/s, 2.5 MB behind", Layer.Alone, act => CatchUpAsync(act, kilobytesPerSecond: 110))
    {
        PrepareAsync = act => LeaveBehindAsync(act, 1250, 2 * Kilobyte),
        RecoveryLimit = TimeSpan.FromMinutes(2),
    };

    public static Fault SnapshotUnderLoad { get; } = new("snapshot of 400 MB at 20 MB/s, 7 MB/s of writes", Layer.Alone, act =>
    {
        act.InBackground(() => BulkWrites.WriteSteadilyAsync(act.Leader, Megabyte, TimeSpan.FromSeconds(1) / 7, act.Over));
        return CatchUpAsync(act, kilobytesPerSecond: 20 * Kilobyte);
    })
    {
        Flags = static _ => ["--snapshot-count=100", "--quota-backend-bytes=8000000000"],
        PrepareAsync = async act =>
        {
            // More entries than the leader keeps for slow followers.
            await LeaveBehindAsync(act, 5300, valueBytes: 10);
            await BulkWrites.WriteAsync(act.Leader, 400, Megabyte);
        },
        RecoveryLimit = TimeSpan.FromMinutes(2),
    };

    public static Fault FewDescriptors { get; } = new("few descriptors: idle connections up to the limit", Layer.Network, KeepIdleConnectionsAsync)
    {
        Runner = ["prlimit", $"--nofile={OpenFilesMax}"],
    };

    /// <summary>Runs <c>ss</c> on a member's client connections: <c>-H</c> lists them, and <c>-K</c> resets them.</summary>
    public static async Task<string> ClientConnectionsAsync(Act act, ManagedMember member, string option)
    {
        var host = act.Stage.Network.RunnerOf(Stage.NumberOf(member));
        string[] command = ["ss", option, "-t", "state", "established", $"( sport = :{new Uri(member.ClientUrl).Port} )"];
        return (await ProcessRunner.RunAsync(host[0], [.. host.Skip(1), .. command])).Success;
    }

    private static async Task LeaveBehindAsync(Act act, int entries, int valueBytes)
    {
        await act.KillAsync(act.Follower);
        await BulkWrites.WriteAsync(act.Leader, entries, valueBytes);
    }

    private static async Task CatchUpAsync(Act act, int kilobytesPerSecond)
    {
        await act.Stage.Network.SlowDownAsync(Stage.NumberOf(act.Follower), kilobytesPerSecond);
        await act.StartAsync(act.Follower);
    }

    private static Task CutAsync(Act act, ManagedMember member, bool hears, bool isHeard)
    {
        var (network, one) = (act.Stage.Network, Stage.NumberOf(member));
        var others = Enumerable.Range(1, network.Size).Where(other => other != one);
        return act.DuringAsync(
            () => Task.WhenAll(others.Select(other => Task.WhenAll(
                hears ? Task.CompletedTask : network.CutOneWayAsync(other, one), isHeard ? Task.CompletedTask : network.CutOneWayAsync(one, other)))),
            network.HealAsync);
    }

    // Like a client that leaks connections, or a load balancer that only checks whether the port is open.
    private static async Task KeepIdleConnectionsAsync(Act act)
    {
        var sockets = new List<Socket>();
        try
        {
            foreach (var url in act.Stage.Members.SelectMany(static member => Enumerable.Repeat(new Uri(member.ClientUrl), OpenFilesMax)))
            {
                sockets.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
                _ = sockets[^1].ConnectAsync(url.Host, url.Port, act.Over).AsTask();
            }

            await Task.Delay(act.Duration, act.Over);
        }
        finally
        {
            sockets.ForEach(static socket => socket.Dispose());
        }
    }
}
