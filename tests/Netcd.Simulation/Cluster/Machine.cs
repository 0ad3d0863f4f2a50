using Netcd.Base;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Running;
using Netcd.State.Directory.Flags;
using Netcd.TestKit.Disk;

namespace Netcd.Simulation.Cluster;

/// <summary>A disk and an address, on which one member runs, ends and runs again.</summary>
internal sealed class Machine(World world, int index, Prng prng)
{
    private Ending _plannedEnding;
    private bool _isStartPlanned;
    private long _starts;
    private DurableLog? _log;

    public int Index => index;

    public string Name { get; } = $"m{index}";

    /// <summary>It listens at both, so a member can be updated from one to the other.</summary>
    public IReadOnlyList<string> PeerUrls { get; } = [$"http://10.0.0.{index + 1}:2380", $"http://10.0.0.{index + 1}:2381"];

    public SimDisk Disk { get; private set; } = new();

    /// <summary>The log as far as it is synced now.</summary>
    public DurableLog Log
    {
        get
        {
            _log = _log?.Disk == Disk ? _log : new DurableLog(Disk);
            _log.CatchUp();
            return _log;
        }
    }

    /// <summary>The log as it was before damage last cost it entries. What it promised still counts.</summary>
    public DurableLog? LostLog { get; set; }

    /// <summary>The process that is up; null if there is none.</summary>
    public MemberRun? Run { get; private set; }

    /// <summary>The first members, if this is one of them.</summary>
    public IReadOnlyList<InitialMember>? Founders { get; set; }

    /// <summary>The id of its member; none until the operator has seen it.</summary>
    public MemberId Id { get; private set; }

    public bool WasMember => !Id.IsNone;

    /// <summary>Whether its member has been removed. Its process may still run, without knowing that.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>False from a power cut until the next start. Nobody then refuses connections.</summary>
    public bool HasPower { get; private set; } = true;

    /// <summary>Whether the last process was killed or lost its power.</summary>
    public bool HasCrashed { get; private set; }

    /// <summary>Starts a process after a while, unless there is one by then.</summary>
    public void StartAfter(TimeSpan delay)
    {
        _isStartPlanned = true;
        var starts = _starts;
        world.Outside.After(delay, "start", () =>
        {
            if (starts == _starts && Run is null)
            {
                Start();
            }
        });
    }

    /// <summary>Ends the process now, between two of its steps.</summary>
    public void End(Ending ending)
    {
        if (Run is not { } run)
        {
            return;
        }

        world.Trace.Note($"{Name} ends: {ending}");
        world.Tally.Add($"ending {ending}");
        if (run is { IsUp: true, IsOpen: true })
        {
            world.Cluster.OnInterrupting(run);
        }

        Run = null;
        HasCrashed = ending != Ending.Stopped;
        HasPower = ending != Ending.PowerCut;
        run.OnEnded();
        world.Network.Ended(run, isSilent: !HasPower);
        if (ending == Ending.PowerCut)
        {
            ReplaceDisk(prng.Percent(20) ? Disk.CrashKeepNothing() : Disk.Crash(prng));
        }
        else
        {
            world.Tally.Add(RareStates.FailedDiskRestart, Disk.Failures > 0 ? 1 : 0);
            Disk.ForgetProcess();
        }

        FileNameCheck.Check(world, Disk);
        if (HasCrashed)
        {
            world.Cluster.OnCrashed(this);
        }

        if (!IsRemoved)
        {
            StartAfter(world.HealedAt is null ? prng.WildTime(20, 6000) : prng.WildTime(50, 500));
        }
    }

    /// <summary>Ends the process inside a step: just before it makes one of its next changes to the disk.</summary>
    public void EndAtChange(int changes, Ending ending)
    {
        _plannedEnding = ending;
        Disk.CutPowerAtChange(Disk.Changes + changes);
    }

    /// <summary>Damages a file. Without wrong bytes, the block cannot be read.</summary>
    public void Spoil(string path, long at, byte[] wrong, string what, bool isCached)
    {
        world.Trace.Note($"fault: {what}: {wrong.Length} bytes at {at} of {path} at {Name}{(isCached ? ", beneath the cache" : "")}");
        world.Tally.Add(what);
        world.Tally.Add("damages beneath the cache", isCached ? 1 : 0);
        world.HasHadFault = true;
        if (wrong.Length == 0)
        {
            Disk.BreakBlock(path, at, isCached);
        }
        else if (isCached)
        {
            Disk.DamageMedium(path, at, wrong);
        }
        else
        {
            Disk.Damage(path, at, wrong);
        }
    }

    internal void CrashAsPlanned(MemberRun run)
    {
        if (run == Run)
        {
            End(_plannedEnding);
        }
    }

    internal void NoteMember(MemberId id)
    {
        Id = id;
        if (!_isStartPlanned)
        {
            StartAfter(prng.WildTime(10, 1500));
        }
    }

    // While there are faults, a removed member may run on, or come back, and disturb the others.
    internal void NoteRemoved()
    {
        IsRemoved = true;
        if (world.HealedAt is not null)
        {
            End(Ending.Killed);
        }
    }

    internal void ReplaceDisk(SimDisk disk)
    {
        disk.IsFull = Disk.IsFull;
        Disk = disk;
    }

    private void Start()
    {
        _starts++;
        if (IsRemoved && world.HealedAt is not null)
        {
            return;
        }

        world.LogDamages.BeforeStart(this);
        world.DatabaseDamages.BeforeStart(this);
        Disk.Chance = prng.Percent(50) ? prng.Fork() : null;
        Disk.HasDirectReads = prng.Percent(75);
        if (prng.Percent(20))
        {
            Disk.Evict(prng);
        }

        HasPower = true;
        world.Network.PoweredOn(this);
        Run = new MemberRun(world, this, prng.Fork());
        Run.Start();
    }
}
