using Netcd.Conformance.Cluster;
using Netcd.Conformance.Durability;
using Netcd.Conformance.Infrastructure;
using Netcd.Conformance.Scenes.Staging;
using Netcd.Conformance.Scenes.Verdicts;

namespace Netcd.Conformance.Scenes.Faults;

/// <summary>Data directories that are empty, outdated or damaged.</summary>
internal static class DataFaults
{
    private const string MarkedKey = "marked";
    private const string Mark = "this value is about to be damaged";

    public static Fault EmptyVolume { get; } = new("empty volume", Layer.Data, EmptyAsync) { Duration = TimeSpan.FromSeconds(12) };

    public static Fault EmptyVolumeAndRemoval { get; } = EmptyVolume with
    {
        Name = "empty volume, and the removal of a healthy member",
        Layer = Layer.Alone,
        PlayAsync = async act =>
        {
            await EmptyAsync(act);
            await (await MembershipFaults.TryRemoveAsync(act, act.OtherFollower) ? act.Stage.DropAsync(act.OtherFollower) : Task.CompletedTask);
        },
    };

    public static Fault OutdatedDirectory { get; } = new("outdated directory", Layer.Data, async act =>
    {
        await act.KillAsync(act.Follower);
        act.Follower.LoseDisk();
        await CopyAsync(act.Stage.PathOf("outdated"), act.Follower.DataDirectory);
        await StartExcusedAsync(act);
    })
    {
        PrepareAsync = static async act =>
        {
            await act.KillAsync(act.Follower);
            await CopyAsync(act.Follower.DataDirectory, act.Stage.PathOf("outdated"));
            await act.StartAsync(act.Follower);
            await act.AwaitHealthAsync(act.Follower);
        },
    };

    public static Fault DamagedLog { get; } = new("lost sector in the log", Layer.Data, async act =>
    {
        await act.KillAsync(act.Follower);
        using (var file = File.OpenHandle(Directory.GetFiles($"{act.Follower.DataDirectory}/member/wal", "*.wal").Single(), FileMode.Open, FileAccess.Write))
        {
            await RandomAccess.WriteAsync(file, new byte[4096], 16384);
        }

        await StartExcusedAsync(act);
    })
    {
        PrepareAsync = static act => BulkWrites.WriteAsync(act.Leader, 60, 700),
    };

    public static Fault DamagedFollower { get; } = Damaged("damaged value of a follower", act => act.Follower);

    public static Fault DamagedLeader { get; } = Damaged("damaged value of the leader", act => act.Leader);

    public static Fault DamagedUnread { get; } = DamagedFollower with
    {
        Name = "damaged value that nobody reads",
        NetcdFlags = static _ => ["--scrub-interval=5s"],
        Duration = TimeSpan.FromSeconds(20),
        PlayAsync = act => act.DuringAsync(() => DamageAsync(act.Follower), () => Task.CompletedTask),
    };

    public static Fault Quarantine { get; } = DamagedFollower with
    {
        Name = "damaged value without a repair",
        NetcdFlags = static _ => ["--auto-repair=false"],
        Duration = TimeSpan.FromSeconds(20),
        PlayAsync = act =>
        {
            act.Stage.Excuse(act.Follower);
            return DamagedFollower.PlayAsync(act);
        },
        Price = new Excuse("etcd serves the damaged value", [Measure.MembersDown]),
    };

    // The kubelet ends a process after eight failed probes, which take 80 s.
    public static Fault QuarantineWithoutSpare { get; } = DamagedFollower with
    {
        Name = "damaged value while another member is down",
        Layer = Layer.Alone,
        Duration = TimeSpan.FromSeconds(100),
        PlayAsync = async act =>
        {
            await act.KillAsync(act.OtherFollower);
            await DamagedFollower.PlayAsync(act);
            await act.StartAsync(act.OtherFollower);
        },
    };

    public static Fault DamagedLoneMember { get; } = DamagedLeader with
    {
        Name = "damaged value of the only copy",
        Layer = Layer.Alone,
        Price = new Excuse("etcd serves the damaged value, and netcd refuses the reads that reach it", [Measure.MembersDown]),
    };

    private static Fault Damaged(string name, Func<Act, ManagedMember> victim) => new(name, Layer.Data, async act =>
    {
        await DamageAsync(victim(act));
        await ReadMarkAsync(act, victim(act));
        await Task.Delay(act.Duration, act.Over);
        await ReadMarkAsync(act, victim(act));
    })
    {
        PrepareAsync = static async act =>
        {
            await act.Leader.Client.PutAsync(MarkedKey, Mark);

            // Later writes go to other pages, and a defragmentation brings the mark to the disk.
            await BulkWrites.WriteAsync(act.Leader, 20, 2000);
            foreach (var member in act.Stage.Members)
            {
                await member.Client.EverythingAsync();
                await member.Client.DefragmentAsync();
            }
        },
    };

    private static async Task ReadMarkAsync(Act act, ManagedMember member) => act.Stage.HasServedDamage |=
        await act.TryAsync([member], "get", "--consistency=s", "--print-value-only", "--command-timeout=1s", MarkedKey) is not (null or $"{Mark}\n");

    private static Task DamageAsync(ManagedMember member) => new DamagedFile(member.DataDirectory).ReplaceAsync(Mark, "T");

    private static async Task EmptyAsync(Act act)
    {
        await act.KillAsync(act.Follower);
        act.Follower.LoseDisk();
        act.Follower.JoinsExisting = true;
        await StartExcusedAsync(act);
    }

    // etcd exits at the first message of a leader that knows of more entries than it has.
    private static async Task StartExcusedAsync(Act act)
    {
        act.Stage.Excuse(act.Follower);
        await act.StartAsync(act.Follower);
        await Task.Delay(act.Duration, act.Over);
    }

    private static async Task CopyAsync(string from, string to) =>
        _ = (await ProcessRunner.RunAsync("cp", ["-a", "--sparse=always", from, to])).Success;
}
