using Netcd.Base;
using Netcd.Conformance.Scenes.Faults;
using Netcd.Conformance.Scenes.Supervisors;

namespace Netcd.Conformance.Scenes;

/// <summary>The named scenes, and the pairs of faults that seeds give.</summary>
internal static class Repertoire
{
    private const string Quarantine = "quarantine";

    public static FaultScene BusiestMember { get; } = Clients(TimeSpan.Zero, pause: TimeSpan.FromSeconds(2));

    public static IReadOnlyList<FaultScene> Named { get; } =
    [
        new(ProcessFaults.KilledLeader),
        new(ProcessFaults.KilledLeader) { IsMixed = true },
        new(ProcessFaults.KilledFollower),
        new(ProcessFaults.CrashedLeader) { Supervisor = Supervisor.Systemd },
        new(ProcessFaults.CrashedMembers) { Supervisor = Supervisor.Systemd },
        new(ProcessFaults.CrashedMembers) { Size = 1 },
        new(ProcessFaults.FrozenLeader),
        new(ProcessFaults.FrozenMembers),
        new(ProcessFaults.HalfProcessor),
        new(ProcessFaults.RestartedLeader),
        new(ProcessFaults.RestartedLeader) { Size = 1, Supervisor = Supervisor.Systemd },
        new(ProcessFaults.RollingRestart) { Supervisor = Supervisor.StatefulSet },
        new(ProcessFaults.RollingSwap) { Supervisor = Supervisor.OldKubelet },
        new(ProcessFaults.ColdStart),
        new(ProcessFaults.ColdStart) { Supervisor = Supervisor.StatefulSet },
        BusiestMember,

        new(NetworkFaults.UnheardLeader),
        new(NetworkFaults.DeafLeader),
        new(NetworkFaults.IsolatedLeader),
        new(NetworkFaults.IsolatedFollower),
        new(NetworkFaults.LossyLinks),
        new(NetworkFaults.CutConnections),
        new(NetworkFaults.SlowLink),
        new(NetworkFaults.SnapshotUnderLoad),
        new(NetworkFaults.FewDescriptors),

        new(DiskFaults.SlowDisks),
        new(DiskFaults.SlowDisks) { Size = 5 },
        new(DiskFaults.SlowLeader) { Reaction = "the disk of the leader" },
        new(DiskFaults.SlowLeader) { Size = 5, Reaction = "the disk of the leader" },
        new(DiskFaults.SlowLeader) { IsMixed = true, Reaction = "the disk of the leader" },
        new(DiskFaults.SlowLeaderTwice),
        new(DiskFaults.SlowLeaderTwice) { Size = 5 },
        new(DiskFaults.SlowFollowers),
        new(DiskFaults.SlowFollowers) { Size = 5 },
        new(DiskFaults.LargeWritesBesideSlowFollower),
        new(DiskFaults.PreferredMember) { Reaction = "--leader-priority" },
        new(DiskFaults.SlowPreferredMember),
        new(DiskFaults.SlowPreferredMember) { Size = 5 },
        new(DiskFaults.HangingLeader) { Reaction = "the disk of the leader hangs" },
        new(DiskFaults.HangingLeader) { Size = 5, Reaction = "the disk of the leader hangs" },
        new(DiskFaults.HangingFollower),
        new(DiskFaults.HangingTwo),
        new(DiskFaults.HangingTwo) { Size = 5 },
        new(DiskFaults.HangingDisks),
        new(DiskFaults.HangingDisks) { Size = 1 },
        new(DiskFaults.HangingDisks) { Size = 5 },
        new(DiskFaults.HangingDisksWhileQuiet),
        new(DiskFaults.HangingDisksWhileQuiet) { Size = 5 },
        new(DiskFaults.FailingLeader),
        new(DiskFaults.FailingFollowers) { Supervisor = Supervisor.Systemd },
        new(DiskFaults.FailingDisks),
        new(DiskFaults.FullLeader),
        new(DiskFaults.FullFollowers),
        new(DiskFaults.FullDisks),
        new(DiskFaults.FullDisksWithFreePages),

        new(DataFaults.EmptyVolume),
        new(DataFaults.EmptyVolumeAndRemoval),
        new(DataFaults.OutdatedDirectory),
        new(DataFaults.DamagedLog) { Reaction = "the log has lost entries" },
        new(DataFaults.DamagedFollower) { Reaction = Quarantine },
        new(DataFaults.DamagedLeader) { Reaction = Quarantine },
        new(DataFaults.DamagedUnread) { Reaction = Quarantine },
        new(DataFaults.Quarantine) { Reaction = Quarantine },
        new(DataFaults.QuarantineWithoutSpare) { Supervisor = Supervisor.OldKubelet, Reaction = Quarantine },
        new(DataFaults.DamagedLoneMember) { Size = 1, Reaction = "is damaged" },

        new(MembershipFaults.RemovedLeader) { Supervisor = Supervisor.Systemd },
        new(MembershipFaults.ReplacedFollower),
        new(MembershipFaults.ReplacedFollower) { IsMixed = true },
        new(MembershipFaults.PromotedLearner) { Size = 1 },

        new(UpkeepFaults.ExpiringTokens),
        new(UpkeepFaults.ForgottenTokens),
        new(UpkeepFaults.FreePages) { Reaction = "starting auto defragmentation" },
        new(UpkeepFaults.KeyFlood) { Reaction = "a prefix has reached its key limit" },
    ];

    /// <summary>The scene of <c>bench/run clients</c>.</summary>
    public static FaultScene Clients(TimeSpan duration, TimeSpan pause) => new(ProcessFaults.BusiestMember(duration, pause)) { HasAllRoutes = true };

    /// <summary>Two faults of the named scenes, of which the second begins while the first goes on or soon after.</summary>
    public static FaultScene Pair(ulong seed)
    {
        var prng = new Prng(seed);
        var faults = Named.Select(static scene => scene.Faults[0]).Where(static fault => fault.Layer != Layer.Alone).Distinct().ToList();
        var first = Pick(faults);

        // The faults of the data need room for their copies.
        var second = Pick(faults.FindAll(fault => fault.Layer != first.Layer
            && !(fault.NeedsOwnDisks && first.Layer == Layer.Data) && !(first.NeedsOwnDisks && fault.Layer == Layer.Data)));

        // After a removal, the other fault could hit a member that is gone.
        (first, second) = first.Layer == Layer.Membership ? (second, first) : (first, second);
        return new FaultScene(first, second)
        {
            Seed = seed,
            Offset = TimeSpan.FromSeconds(prng.Next(1, Math.Min(8, (int)first.Duration.TotalSeconds))),
            Size = prng.Percent(15) ? 5 : 3,
            IsMixed = prng.Percent(20),
            Supervisor = Pick(Supervisor.All),
        };

        T Pick<T>(IReadOnlyList<T> choices) => choices[prng.Next(choices.Count)];
    }
}
