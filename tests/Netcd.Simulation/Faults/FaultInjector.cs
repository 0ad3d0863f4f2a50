using Netcd.Base;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Faults;

/// <summary>Causes the faults of a run, at random times and from ambushes, until it heals everything.</summary>
internal sealed class FaultInjector(World world, Prng prng)
{
    public const int InputOutputError = 5;
    public const int NoSpace = 28;

    private static readonly SimCall[] FailingCalls =
        [SimCall.Write, SimCall.Write, SimCall.SyncData, SimCall.SyncData, SimCall.SyncDirectory, SimCall.Rename, SimCall.Open, SimCall.Allocate];

    // These hold for a whole run.
    private static readonly FaultKind[] Lasting = [FaultKind.ClockDrift, FaultKind.SlowThreads, FaultKind.SlowDisk, FaultKind.TightQueues];

    private readonly TimeSpan _interval = prng.WildTime(world.Setup.Has(Theme.Members) ? 2000 : 400, 6000);
    private readonly FaultKind[] _kinds = [.. world.Setup.Faults.Except(Lasting)];
    private readonly List<Ambush> _ambushes = Ambush.Draw(world.Setup, prng.Fork());

    private IReadOnlyList<Machine> Machines => world.Cluster.Machines;

    public void Start()
    {
        if (_kinds.Length > 0)
        {
            world.Landmarks.Reached += OnLandmark;
            PlanNext();
        }
    }

    public void Heal()
    {
        world.Trace.Note($"the faults end");
        (world.HealedAt, world.CalmAt) = (world.Now, world.ResumedAt);
        world.Network.Heal();
        foreach (var machine in Machines)
        {
            machine.Disk.ForgetFaults();
            machine.Disk.IsFull = false;
            if (machine.Run is { } run)
            {
                run.Process.DiskHangsUntil = TimeSpan.Zero;
                run.Process.Pace = Paces.Healthy(prng);
                run.FailsNextEntry = false;
            }
            else if (machine.WasMember || machine.Founders is not null)
            {
                machine.StartAfter(prng.WildTime(10, 300));
            }
        }
    }

    private void PlanNext() => After(_interval * (prng.Percent(25) ? prng.Next(50) / 1000.0 : prng.Next(200) / 100.0), () =>
    {
        Cause(prng.Pick(_kinds), PickMachine());
        PlanNext();
    });

    private void After(TimeSpan delay, Action action) => world.Outside.After(delay, "fault", () =>
    {
        if (world.HealedAt is null)
        {
            action();
        }
    });

    private void OnLandmark(MemberRun run, string place)
    {
        foreach (var ambush in _ambushes)
        {
            if (world.HealedAt is null && ambush.Strikes(place, world.Now))
            {
                world.Trace.Note($"ambush at {place}");
                world.Tally.Add($"ambushes at {place}");
                Strike(run.Machine);
            }
        }
    }

    // The member is in the middle of a step, so only what takes effect later may be done at once.
    private void Strike(Machine machine)
    {
        var crashes = Array.FindAll(_kinds, static kind => kind is FaultKind.Kill or FaultKind.PowerCut);
        var kind = prng.Pick(crashes.Length > 0 && prng.Percent(40) ? crashes : _kinds);
        if (kind is FaultKind.Kill or FaultKind.PowerCut && prng.Percent(60))
        {
            world.HasHadFault = true;
            machine.EndAtChange(prng.Wild(0, 16), kind == FaultKind.Kill ? Ending.Killed : Ending.PowerCut);
        }
        else if (kind is FaultKind.LoopStall or FaultKind.DiskError or FaultKind.DiskFull)
        {
            Cause(kind, machine);
        }
        else
        {
            After(prng.WildTime(0.01, 20), () => Cause(kind, machine, isSudden: true));
        }

        if (prng.Percent(40))
        {
            After(prng.WildTime(1, 1000), () => Cause(prng.Pick(_kinds), machine));
        }
    }

    // Most that can go wrong involves the leader.
    private Machine PickMachine() =>
        prng.Percent(35) && world.Cluster.Running.FirstOrDefault(static run => run.Member.Leader == run.Member.Id) is { } leader
            ? leader.Machine
            : prng.Pick(Machines);

    private void Cause(FaultKind kind, Machine machine, bool isSudden = false)
    {
        var time = prng.WildTime(world.Setup.Has(Theme.CatchUp) ? 600 : 100, 10_000);
        world.Trace.Note($"fault: {kind} at {machine.Name} ({time.TotalSeconds:F2} s)");
        world.Tally.Add("faults");
        world.HasHadFault |= kind != FaultKind.ClockJump;
        world.Landmarks.Reach(machine.Run, Landmarks.Fault);
        switch (kind)
        {
            case FaultKind.Stop:
                machine.Run?.Stop();
                break;
            case FaultKind.Kill or FaultKind.PowerCut:
                Crash(machine, kind == FaultKind.Kill ? Ending.Killed : Ending.PowerCut, isSudden);
                break;
            case FaultKind.Blackout:
                Machines.ToList().ForEach(static one => one.End(Ending.PowerCut));
                break;
            case FaultKind.CrashAtStart:
                machine.End(prng.Pick([Ending.Killed, Ending.PowerCut]));
                machine.EndAtChange(prng.Wild(0, 60), prng.Pick([Ending.Killed, Ending.PowerCut]));
                break;
            case FaultKind.Pause:
                machine.Run?.Process.Pause(time, stopsClock: prng.Percent(30));
                break;
            case FaultKind.ClockJump when machine.Run is { } run:
                run.Process.Time.WallOffset = TimeSpan.FromMilliseconds(prng.Next(-3_600_000, 3_600_000));
                break;
            case FaultKind.LoopStall when machine.Run is { } run:
                run.Process.Pace = Paces.Stalled(prng, run.Process.Pace);
                After(time, () => run.Process.Pace = Paces.Draw(prng, world.Setup));
                break;
            case FaultKind.EntryFails when machine.Run is { } run:
                run.FailsNextEntry = true;
                break;
            case FaultKind.DiskHang when machine.Run is { } run:
                run.Process.DiskHangsUntil = world.Now + time;

                // A leader then learns of its successor while its own entries are still being written.
                if (_kinds.Contains(FaultKind.Partition) && prng.Percent(40))
                {
                    Disturb(FaultKind.Partition, machine, time / 2);
                }

                break;
            case FaultKind.DiskError:
                machine.Disk.FailCall(prng.Pick(FailingCalls), prng.Wild(1, 20), prng.Percent(50) ? InputOutputError : NoSpace);
                break;
            case FaultKind.DiskFull:
                machine.Disk.IsFull = true;
                After(time, () => machine.Disk.IsFull = false);
                break;
            case FaultKind.Eviction:
                machine.Disk.Evict(prng.Percent(50) ? prng : null);
                break;
            case FaultKind.Reset:
                world.Network.Reset(machine, prng.Pick([30, 100]));
                Disturb(kind, machine, prng.Percent(50) ? time / 4 : TimeSpan.Zero);
                break;
            case FaultKind.Partition or FaultKind.OneWay or FaultKind.SlowLink or FaultKind.Messages:
                Disturb(kind, machine, time);
                break;
        }
    }

    private void Crash(Machine machine, Ending ending, bool isSudden)
    {
        if (isSudden || prng.Percent(40))
        {
            machine.End(ending);
        }
        else
        {
            machine.EndAtChange(prng.Wild(0, 40), ending);
        }
    }

    private void Disturb(FaultKind kind, Machine machine, TimeSpan time)
    {
        var inside = Machines.Where(one => one == machine || prng.Percent(15)).ToList();
        var outside = Machines.Except(inside).ToList();
        if (outside.Count > 1 && prng.Percent(25))
        {
            outside = [prng.Pick(outside)];
        }

        var (outwards, inwards) = kind == FaultKind.OneWay || prng.Percent(15) ? prng.Pick([(true, false), (false, true)]) : (true, true);
        var links = inside.SelectMany(from => outside.SelectMany<Machine, SimLink>(to =>
            [.. outwards ? [world.Network.Link(from, to)] : Array.Empty<SimLink>(), .. inwards ? [world.Network.Link(to, from)] : Array.Empty<SimLink>()]))
            .ToList();
        foreach (var link in links)
        {
            world.Trace.Note($"  on {link}");
            link.Disturb(kind, prng);
        }

        After(time, () => links.ForEach(static link => link.Heal()));
    }
}
