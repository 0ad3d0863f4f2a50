using Netcd.Base;
using Netcd.Server.Loops.Peers;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Running;
using Netcd.State.Machine;
using static Netcd.Simulation.Faults.DatabaseFiles;

namespace Netcd.Simulation.Faults;

/// <summary>
/// The last phase of a run, when the clients have gone. Days pass, and damage strikes that the cluster must get over by itself. Busy
/// clients would soon have the page rewritten, or leave it open whether a repair is possible.
/// </summary>
internal sealed class IdleDamages(World world, Prng prng)
{
    private static readonly TimeSpan Day = TimeSpan.FromHours(25);

    private string _awaited = "";

    /// <summary>The machine whose log was damaged while it ran. A power cut can undo the deletion of that file.</summary>
    public Machine? WithDamagedLog { get; private set; }

    private DatabaseDamages Damages => world.DatabaseDamages;

    private List<Machine> Members => [.. world.Cluster.Members.Select(world.Cluster.MachineOf)];

    private List<Machine> Voters => Members.FindAll(static machine => machine.Run?.Member is { } member && member.Core.Cluster.Configuration.Voters.Contains(member.Id));

    public async Task RunAsync()
    {
        for (var rounds = Damages.IsOn ? prng.Pick([1, 1, 2]) : prng.Percent(10) ? 1 : 0; rounds > 0; rounds--)
        {
            // Damage that returns within a day needs an operator.
            await QuietAsync();
            world.PassTime(Day * prng.Wild(1, 400));
            world.Tally.Add(RareStates.LongLife);
            await world.DelayAsync(prng.WildTime(600, 3000));
            if (await QuietAsync() && Damages.IsOn && !Damages.HasSuspect && prng.Pick(Members) is var machine && LiveValue(machine, prng) is var (_, key) && Members.TrueForAll(IsSealed))
            {
                await (Voters.Count == 1 ? DamageOnlyVoterAsync(key)
                    : prng.Next(5) switch
                    {
                        0 => DamageAsync([machine], key),
                        1 => DamageAsync([.. Members.Where(one => one != machine)], key),
                        2 => DamageAllForAWhileAsync(key),
                        3 when rounds == 1 && Members.Count == 3 && Voters.Count == 3 => DamageTwoWithoutSealAsync(machine, key),
                        _ => DamageWithoutSealAsync(machine, key),
                    });
            }
        }

        if (world.Setup.DamagesDatabase && !Damages.HasSuspect)
        {
            await QuietAsync();
            await DamageLogAsync(prng.Pick(world.Cluster.Running.ToList()));
        }
    }

    public string Describe() => $"waiting for {_awaited}; {Damages.Describe()}";

    private async Task UntilAsync(string what, Func<bool> isReached)
    {
        _awaited = what;
        while (!isReached())
        {
            await world.DelayAsync(TimeSpan.FromMilliseconds(100));
        }
    }

    // With automatic compactions or checkpoints of leases, some member may always have work.
    private async Task<bool> QuietAsync()
    {
        var (convergence, limit) = (new Convergence(world), world.Now + TimeSpan.FromSeconds(10));
        await UntilAsync("quiet", () => convergence.IsReached() && (IsQuiet() || world.Now > limit));
        return IsQuiet();

        bool IsQuiet() => world.Cluster.Running.All(static run =>
            run.Member is { Store: { IsCompacting: false, Backend.DirtyBytes: 0 }, Defragmenter.State: not DefragmentState.Busy });
    }

    // The others repair themselves, even if only one is sound.
    private async Task DamageAsync(List<Machine> victims, byte[] key)
    {
        var sound = Members.Except(victims).ToList();
        if (sound is [{ Run.Member.Store.Backend.IsConfirmed: false }])
        {
            return;
        }

        foreach (var machine in victims)
        {
            if (LiveValue(machine, prng, key) is var (at, _))
            {
                Damages.Strike(machine, at, prng.Percent(30) ? [] : [(byte)~Content(machine)[at]], "damaged values of idle members", isCached: prng.Percent(70));
            }
        }

        world.Tally.Add(RareStates.OneSoundMember, sound.Count == 1 && victims.Count > 1 ? 1 : 0);
        _awaited = "repairs";
        await Damages.SettleAsync();
    }

    // Shared storage fails, and comes back.
    private async Task DamageAllForAWhileAsync(byte[] key)
    {
        var places = Members.Select(machine => (Machine: machine, Value: LiveValue(machine, prng, key))).ToList();
        if (places.TrueForAll(static one => one.Value is not null))
        {
            places.ForEach(one => Damages.Strike(one.Machine, one.Value?.At ?? 0, [], "unreadable blocks at all members", isCached: false));
            var limit = world.Now + TimeSpan.FromSeconds(16);
            await UntilAsync("quarantines", () => world.Now > limit || Members.TrueForAll(static one => one.Run is { IsOpen: true, Member.State.LacksDatabase: true }));
            places.ForEach(static one => one.Machine.Disk.MendBlocks(Layout.Database));
            _awaited = "the end of all quarantines";
            await Damages.SettleAsync();
        }
    }

    // It goes on with its other keys, and does not grow until the value is sound again.
    private async Task DamageOnlyVoterAsync(byte[] key)
    {
        if (Members is not [var machine] || LiveValue(machine, prng, key) is not var (at, _))
        {
            return;
        }

        var right = Content(machine)[at];
        if (prng.Percent(50))
        {
            machine.End(Ending.Killed);
        }

        Damages.Strike(machine, at, [(byte)~right], RareStates.DamagedOnlyVoter, isCached: false);
        await UntilAsync("the finding", () => machine.Run is { IsServing: true, Member.Damage.Mark.Records.Count: > 0 });
        machine.End(prng.Pick([Ending.Killed, Ending.PowerCut]));
        await UntilAsync("the restart", () => machine.Run is { IsServing: true });
        var run = machine.Run!; // It serves.
        Task<MemberChange>? adding = null;
        run.Process.Post("call", () => adding = run.Member.Changes.AddAsync(["http://10.0.1.1:2380"], isLearner: prng.Percent(50), CancellationToken.None));
        await UntilAsync("the refusal", () => adding is { IsCompleted: true });
        if (run.Member.Damage.Mark.Records.Count == 0 || await adding! is not { Refusal: Refusal.DamagedVoter }) // It is completed.
        {
            world.Fail("only voter", $"{machine.Name} has forgotten its damaged value, or takes a new member");
        }
    }

    // etcd has run on the file. Only the other members can tell that a value is wrong.
    private async Task DamageWithoutSealAsync(Machine machine, byte[] key)
    {
        if (Voters.Count < 3 || !Members.TrueForAll(static one => one.Run?.Member.Store.Backend.IsConfirmed == true) || !TryFlipWithoutSeal(machine, key))
        {
            return;
        }

        // A leader's snapshot replaces the damaged file too.
        var isReplaced = false;
        world.Landmarks.Reached += (other, place) => isReplaced |= other.Machine == machine && place == "applyAfterOpenSnapshot";
        await UntilAsync("the majority", () =>
        {
            if (Damages.IsSuspect(machine) && !isReplaced && machine.Run is { IsServing: true })
            {
                world.Fail("quarantine", $"{machine.Name} serves a value that a majority does not have");
            }

            return !Damages.IsSuspect(machine) || isReplaced;
        });
        await Damages.SettleAsync();
    }

    // One has copied the other's damage while both ran etcd. If they were confirmed, they would outvote the third.
    private async Task DamageTwoWithoutSealAsync(Machine sound, byte[] key)
    {
        var victims = Members.FindAll(one => one != sound);
        if (sound.Run?.Member.Store.Backend.IsConfirmed != true || !victims.TrueForAll(one => LiveValue(one, prng, key) is not null))
        {
            return;
        }

        victims.ForEach(one => TryFlipWithoutSeal(one, key));
        world.Tally.Add(RareStates.UncheckedMajority);
        var isReplaced = false;
        world.Landmarks.Reached += (_, place) => isReplaced |= place == "applyAfterOpenSnapshot";
        var limit = world.Now + TimeSpan.FromSeconds(8);
        await UntilAsync("their comparisons", () =>
        {
            if (!isReplaced && victims.Find(one => Damages.IsSuspect(one) && one.Run is { IsServing: true, Member.Store.Backend.IsConfirmed: true }) is { } wrong
                && !victims.Exists(one => !Damages.IsSuspect(one)))
            {
                world.Fail("unchecked data", $"{wrong.Name} is confirmed with a value that the only checked copy does not have");
            }

            return world.Now > limit;
        });
    }

    private bool TryFlipWithoutSeal(Machine machine, byte[] key)
    {
        if (LiveValue(machine, prng, key) is not var (at, _))
        {
            return false;
        }

        machine.End(Ending.Killed);
        var wrong = (byte)(Content(machine)[at] ^ 1);
        TryEraseSeal(machine);
        Damages.Strike(machine, at, [wrong], "flipped bits without checksums", isCached: false);
        return true;
    }

    // The member must get rid of the file while it runs.
    private async Task DamageLogAsync(MemberRun run)
    {
        var segments = run.Disk.List(Layout.Wal).Where(static name => name.EndsWith(".wal", StringComparison.Ordinal)).ToList();
        var snapshot = run.Disk.List(Layout.Snapshots).LastOrDefault(static name => name.EndsWith(".snap", StringComparison.Ordinal));
        var (path, what) = snapshot is not null && prng.Percent(30) ? ($"{Layout.Snapshots}/{snapshot}", "damaged snapshot files")
            : segments.Count > 1 && prng.Percent(50) ? ($"{Layout.Wal}/{prng.Pick(segments[..^1])}", "damaged old segments")
            : ($"{Layout.Wal}/{segments[^1]}", "damaged last segments");

        // The second record of a segment has the member's ID.
        const int At = 40;
        var (bytes, newest) = (Content(run.Machine, path), Recovery.NewestSnapshotOn(run.Disk));
        if (bytes.Length <= At || run.Machine.IsRemoved)
        {
            return;
        }

        WithDamagedLog = run.Machine;
        run.Machine.Spoil(path, At, prng.Percent(30) ? [] : [(byte)(bytes[At] ^ (1 << prng.Next(8)))], what, isCached: true);

        // A write to its block mends a segment too. A stop from the time of the faults may still lead to another process.
        await UntilAsync($"the end of {path}", () => run.Machine.Run is { IsOpen: true, Member.Damage.Mark.Log: null, Disk: var disk }
            && (path.EndsWith(".wal", StringComparison.Ordinal)
                ? !disk.FileExists(path) || disk.MediumHas(path, At, bytes[At])
                : Recovery.NewestSnapshotOn(disk) > newest || disk.MediumHas(path, At, bytes[At])));
    }
}
