using Netcd.Conformance.Cluster;
using Netcd.Conformance.Scenes.Staging;

namespace Netcd.Conformance.Scenes.Faults;

/// <summary>Members that are killed, frozen and restarted.</summary>
internal static class ProcessFaults
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(5);

    public static Fault KilledLeader { get; } = new(
        "killed leader", Layer.Processes, act => act.DuringAsync(() => act.KillAsync(act.Leader), () => act.StartAsync(act.Leader)))
    {
        Duration = Short,
    };

    public static Fault KilledFollower { get; } = new(
        "killed follower", Layer.Processes, act => act.DuringAsync(() => act.KillAsync(act.OtherFollower), () => act.StartAsync(act.OtherFollower)));

    public static Fault CrashedLeader { get; } = new("crashed leader", Layer.Processes, act => act.Stage.ServiceOf(act.Leader).CrashAsync());

    public static Fault CrashedMembers { get; } = new(
        "all members crash", Layer.Processes, act => Task.WhenAll(act.Stage.Members.Select(member => act.Stage.ServiceOf(member).CrashAsync())));

    public static Fault FrozenLeader { get; } = new(
        "frozen leader", Layer.Processes, act => act.DuringAsync(() => act.SignalAsync("STOP", act.Leader), () => act.SignalAsync("CONT", act.Leader)))
    {
        Duration = Short,
    };

    public static Fault FrozenMembers { get; } = new(
        "all members frozen", Layer.Processes, act => act.DuringAsync(() => SignalAllAsync(act, "STOP"), () => SignalAllAsync(act, "CONT")))
    {
        Duration = Short,
    };

    public static Fault HalfProcessor { get; } = new(
        "half a processor", Layer.Processes, act => act.AlternateAsync(() => SignalAllAsync(act, "STOP"), 0.15, () => SignalAllAsync(act, "CONT"), 0.05));

    public static Fault RestartedLeader { get; } = new("restarted leader", Layer.Processes, act => act.RestartAsync(act.Leader));

    public static Fault RollingRestart { get; } = new("rolling restart", Layer.Alone, RollAsync);

    public static Fault RollingSwap { get; } = new("rolling swap from etcd", Layer.Alone, RollAsync) { StartsAsGo = true };

    public static Fault ColdStart { get; } = new("all members are killed, and start again", Layer.Processes, async act =>
    {
        var members = act.Stage.Members;
        await Task.WhenAll(members.Select(act.KillAsync));
        await Task.WhenAll(members.Select(act.StartAsync));
    });

    /// <summary>Restarts, freezes and cuts off the member with the most clients, in turn.</summary>
    /// <param name="duration">The number of rounds depends only on this and the pause, so it is the same for both programs.</param>
    /// <param name="pause">The time between two disturbances.</param>
    public static Fault BusiestMember(TimeSpan duration, TimeSpan pause) => new("busiest member: restarted, frozen and cut off", Layer.Alone, async act =>
    {
        var cluster = act.Stage.Cluster;
        for (var rounds = Math.Max(1, (int)(duration / ((3 * pause) + act.Duration))); rounds > 0; rounds--)
        {
            var member = await BusiestAsync(act, pause);
            await cluster.MoveLeaderAsync(member);
            await act.RestartAsync(member);
            await act.AwaitHealthAsync(member);

            member = await BusiestAsync(act, pause);
            await (await cluster.LeaderAsync() == member ? cluster.MoveLeaderAsync(cluster.Members.First(other => other != member)) : Task.CompletedTask);
            await act.DuringAsync(() => act.SignalAsync("STOP", member), () => act.SignalAsync("CONT", member));

            await NetworkFaults.ClientConnectionsAsync(act, await BusiestAsync(act, pause), "-K");
        }
    });

    private static Task SignalAllAsync(Act act, string signal) => act.SignalAsync(signal, act.Stage.Members);

    // The leader goes last, as the manual says.
    private static async Task RollAsync(Act act)
    {
        foreach (var member in act.Stage.Roles.Reverse())
        {
            await act.RestartAsync(member, () => Task.FromResult(member.Kind = act.Stage.Kinds[Stage.NumberOf(member) - 1]));
            await act.AwaitHealthAsync(member);
            await act.PauseAsync(2);
        }
    }

    // With another member, it would depend on chance whether any client notices.
    private static async Task<ManagedMember> BusiestAsync(Act act, TimeSpan pause)
    {
        await Task.Delay(pause, act.Over);
        var members = act.Stage.Members;
        var connections = await Task.WhenAll(members.Select(member => NetworkFaults.ClientConnectionsAsync(act, member, "-H")));
        return members.Zip(connections).MaxBy(static one => one.Second.Count(static character => character == '\n')).First;
    }
}
