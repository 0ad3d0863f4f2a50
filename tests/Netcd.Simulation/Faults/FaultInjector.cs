using Netcd.Base;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Faults;

/// <summary>Causes the faults of a run, at random times, until it heals everything.</summary>
internal sealed class FaultInjector(World world, Prng prng)
{
    private const int InputOutputError = 5;
    private const int NoSpace = 28;

    private static readonly SimCall[] FailingCalls =
        [SimCall.Write, SimCall.Write, SimCall.SyncData, SimCall.SyncData, SimCall.SyncDirectory, SimCall.Rename, SimCall.Open, SimCall.Allocate];

    private readonly TimeSpan _interval = prng.WildTime(300, 5000);

    private IReadOnlyList<Machine> Machines => world.Cluster.Machines;

    public void Start()
    {
        if (world.Setup.Faults.Count > 0)
        {
            PlanNext();
        }
    }

    public void Heal()
    {
        world.Trace.Note($"the faults end");
        world.HealedAt = world.Now;
        world.Network.Heal();
        foreach (var machine in Machines)
        {
            machine.Disk.ForgetFaults();
            machine.Disk.IsFull = false;
            if (machine.Run is { } run)
            {
                run.Process.DiskHangsUntil = TimeSpan.Zero;
                run.Process.Pace = Paces.Healthy(prng);
            }
            else if (machine.WasMember || machine.Founders is not null)
            {
                machine.StartAfter(prng.WildTime(10, 300));
            }
        }
    }

    private void PlanNext() => After(_interval * (prng.Percent(25) ? prng.Next(50) / 1000.0 : prng.Next(200) / 100.0), () =>
    {
        Cause(prng.Pick(world.Setup.Faults), PickMachine());
        PlanNext();
    });

    private void After(TimeSpan delay, Action action) => world.Outside.After(delay, "fault", () =>
    {
        if (world.HealedAt is null)
        {
            action();
        }
    });

    // Most that can go wrong involves the leader.
    private Machine PickMachine() =>
        prng.Percent(35) && world.Cluster.Running.FirstOrDefault(static run => run.Member.Leader == run.Member.Id) is { } leader
            ? leader.Machine
            : prng.Pick(Machines);

    private void Cause(FaultKind kind, Machine machine)
    {
        var time = prng.WildTime(100, 10_000);
        world.Trace.Note($"fault: {kind} at {machine.Name} ({time.TotalSeconds:F2} s)");
        world.Tally.Add("faults");
        switch (kind)
        {
            case FaultKind.Stop:
                machine.Run?.Stop();
                break;
            case FaultKind.Kill or FaultKind.PowerCut:
                Crash(machine, kind == FaultKind.Kill ? Ending.Killed : Ending.PowerCut);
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
            case FaultKind.DiskHang when machine.Run is { } run:
                run.Process.DiskHangsUntil = world.Now + time;
                break;
            case FaultKind.DiskError:
                machine.Disk.FailCall(prng.Pick(FailingCalls), prng.Wild(1, 20), prng.Percent(50) ? InputOutputError : NoSpace);
                break;
            case FaultKind.DiskFull:
                machine.Disk.IsFull = true;
                After(time, () => machine.Disk.IsFull = false);
                break;
            case FaultKind.Reset:
                world.Network.Reset(machine, prng.Pick([30, 100]));
                break;
            case FaultKind.Partition or FaultKind.OneWay or FaultKind.SlowLink or FaultKind.Messages:
                Disturb(kind, machine, time);
                break;
        }
    }

    private void Crash(Machine machine, Ending ending)
    {
        if (prng.Percent(40))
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
