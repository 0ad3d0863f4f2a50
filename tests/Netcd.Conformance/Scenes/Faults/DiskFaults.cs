using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Scenes.Staging;

namespace Netcd.Conformance.Scenes.Faults;

/// <summary>Disks that are slow, hang, are full or fail.</summary>
internal static class DiskFaults
{
    private const int Kilobyte = 1000;

    // Longer than the clients' leases.
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(20);

    public static Fault SlowDisks { get; } = Slow("slow disks: a second for each sync", All);

    public static Fault SlowLeader { get; } = Slow("slow disk of the leader", Leader);

    public static Fault SlowFollowers { get; } = Slow("slow disks of two followers", Followers);

    public static Fault HangingLeader { get; } = InState("hanging disk of the leader", Leader, DiskState.Stalled);

    public static Fault HangingFollower { get; } = InState("hanging disk of a follower", act => [act.Follower], DiskState.Stalled);

    public static Fault HangingTwo { get; } = InState("hanging disks of the leader and a follower", Two, DiskState.Stalled);

    public static Fault HangingDisks { get; } = InState("hanging disks of all members", All, DiskState.Stalled);

    public static Fault FailingLeader { get; } = InState("failing disk of the leader", Leader, DiskState.Failing) with { Duration = Long / 4 };

    public static Fault FailingFollowers { get; } = InState("failing disks of two followers", Followers, DiskState.Failing) with { Duration = Long / 4 };

    public static Fault FailingDisks { get; } = InState("failing disks of all members", All, DiskState.Failing) with { Duration = Long / 4 };

    public static Fault FullLeader { get; } = Full("full disk of the leader", Leader);

    public static Fault FullFollowers { get; } = Full("full disks of two followers", Followers);

    public static Fault FullDisks { get; } = Full("full disks", All);

    public static Fault FullDisksWithFreePages { get; } = FullDisks with
    {
        Name = "full disks, but free pages in the databases",
        PrepareAsync = static async act =>
        {
            await BulkWrites.WriteAsync(act.Leader, 440, 100 * Kilobyte);
            await act.Leader.Client.CompactAsync((await act.Leader.Client.StatusAsync()).Header.Revision, physical: true);
        },
    };

    // etcd renews leases during a stall only through a follower, and only if no commit of its database is waiting.
    public static Fault HangingDisksWhileQuiet { get; } = HangingDisks with
    {
        Name = "hanging disks of all members in a quiet moment, with the clients at the followers",
        Layer = Layer.Alone,
        Endpoints = static stage => stage.Roles.Skip(1),
        PlayAsync = async act =>
        {
            act.Stage.IsQuiet = true;
            await act.PauseAsync(1);
            var stall = HangingDisks.PlayAsync(act);
            act.Stage.IsQuiet = false;
            await stall;
        },
    };

    public static Fault SlowLeaderTwice { get; } = new("slow disk of the leader, and again when it leads again", Layer.Alone, async act =>
    {
        await SlowDownAsync(act, Leader(act), seconds: 1.4);
        await act.Stage.Cluster.MoveLeaderAsync(act.Leader);
        await SlowDownAsync(act, Leader(act), seconds: 1.4);
    })
    {
        NeedsGate = true,
        Duration = TimeSpan.FromSeconds(15),
    };

    public static Fault PreferredMember { get; } = new("preferred member returns", Layer.Alone, async act =>
    {
        await PreferAsync(act);
        await Task.Delay(act.Duration, act.Over);
    });

    public static Fault SlowPreferredMember { get; } = new("slow disk of a preferred member", Layer.Alone, async act =>
    {
        await PreferAsync(act);
        await act.AwaitHealthAsync(act.Follower);
        await SlowDownAsync(act, [act.Follower], seconds: 2.5);
    })
    {
        NeedsGate = true,
        Duration = TimeSpan.FromSeconds(40),
    };

    public static Fault LargeWritesBesideSlowFollower { get; } = new("slow disk of a follower, a new leader and large writes", Layer.Alone, async act =>
    {
        var slow = SlowDownAsync(act, [act.Follower], seconds: 2);
        await act.PauseAsync(1);
        var target = (await act.OtherFollower.Client.StatusAsync()).Header.MemberId;
        await act.InsistAsync(async () => await act.TryAsync([act.Leader, act.OtherFollower], "move-leader", $"{target:x}") is not null);
        await BulkWrites.WriteAsync(act.OtherFollower, 2, 900 * Kilobyte, clients: 1);
        await slow;
    })
    {
        NeedsGate = true,
    };

    private static IEnumerable<ManagedMember> Leader(Act act) => [act.Leader];

    private static IEnumerable<ManagedMember> Two(Act act) => [act.Leader, act.Follower];

    private static IEnumerable<ManagedMember> Followers(Act act) => [act.Follower, act.OtherFollower];

    private static IEnumerable<ManagedMember> All(Act act) => act.Stage.Roles;

    private static Fault Slow(string name, Func<Act, IEnumerable<ManagedMember>> victims) =>
        new(name, Layer.Disks, act => SlowDownAsync(act, victims(act), seconds: 1)) { NeedsGate = true, Duration = Long };

    private static Fault InState(string name, Func<Act, IEnumerable<ManagedMember>> victims, DiskState state) =>
        new(name, Layer.Disks, act => act.DuringAsync(Set(act, victims(act), state), Set(act, victims(act), DiskState.Sound)))
        {
            NeedsGate = true,
            Duration = Long,
        };

    private static Fault Full(string name, Func<Act, IEnumerable<ManagedMember>> victims) => new(name, Layer.Disks, async act =>
    {
        var disks = victims(act).Select(act.Stage.DiskOf).ToList();
        await Task.WhenAll(disks.Select(static disk => Task.Run(() => disk.Fill())));
        using var end = CancellationTokenSource.CreateLinkedTokenSource(act.Over);
        end.CancelAfter(act.Duration);
        act.InBackground(async () => act.Stage.BulkBytes = await BulkWrites.WriteSteadilyAsync(act.Leader, 50 * Kilobyte, TimeSpan.FromMilliseconds(100), end.Token));
        await Task.Delay(Timeout.Infinite, end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        disks.ForEach(static disk => disk.Free());
    })
    {
        NeedsOwnDisks = true,
    };

    // The disks hang for so long, and then work for 50 ms.
    private static Task SlowDownAsync(Act act, IEnumerable<ManagedMember> members, double seconds) =>
        act.AlternateAsync(Set(act, members, DiskState.Stalled), seconds, Set(act, members, DiskState.Sound), 0.05);

    private static Func<Task> Set(Act act, IEnumerable<ManagedMember> members, DiskState state) => () =>
    {
        act.Stage.SetDisks(members, state);
        return Task.CompletedTask;
    };

    private static Task PreferAsync(Act act) => act.RestartAsync(
        act.Follower, () => Task.FromResult(act.Follower.OwnFlags = act.Follower.Kind == ServerKind.Netcd ? ["--leader-priority=1"] : []));
}
