using Netcd.Scheduling;

namespace Netcd.TestKit;

/// <summary>
/// One run of a program in a simulation, with its own clock. It is the runtime of a member. When it is killed, none of
/// its events runs any more.
/// </summary>
public sealed class SimProcess : IRuntime
{
    private readonly List<SimLoop> _waitingForDisk = [];
    private readonly Dictionary<string, TimeSpan> _slowTurnEnds = new(StringComparer.Ordinal);

    /// <param name="scheduler">Runs the events.</param>
    /// <param name="name">Names the process in traces.</param>
    /// <param name="clockRate">The seconds that its clock counts in a true second.</param>
    public SimProcess(SimScheduler scheduler, string name, double clockRate = 1)
    {
        Scheduler = scheduler;
        Name = name;
        Time = new SimClock(this, clockRate);
    }

    public SimScheduler Scheduler { get; }

    public string Name { get; }

    public SimClock Time { get; }

    public SimPace Pace { get; set; } = new();

    public bool IsAlive { get; private set; } = true;

    /// <summary>The true time until which no event of this process runs.</summary>
    public TimeSpan PausedUntil { get; private set; }

    /// <summary>The true time until which work that needs the disk waits.</summary>
    public TimeSpan DiskHangsUntil
    {
        get;
        set
        {
            field = value;
            _waitingForDisk.ForEach(loop => Scheduler.Schedule(loop, DiskDelay()));
            _waitingForDisk.Clear();
        }
    }

    /// <summary>Whether a loop waits because of <see cref="DiskHangsUntil"/>.</summary>
    public bool IsHanging => _waitingForDisk.Count > 0;

    public void Kill() => IsAlive = false;

    /// <summary>Stops the process for a while. Its clock goes on, as after SIGSTOP, or stands still, as in a frozen VM.</summary>
    public void Pause(TimeSpan time, bool stopsClock)
    {
        var from = PausedUntil > Scheduler.Now ? PausedUntil : Scheduler.Now;
        PausedUntil = from + time;
        if (stopsClock)
        {
            Time.StandStill(from, time);
        }
    }

    /// <summary>Runs work in this process after a true time.</summary>
    public void After(TimeSpan delay, string name, Action work) => Scheduler.Schedule(new Work(this, name, work), delay);

    /// <summary>Runs work in this process as soon as a thread gets its turn.</summary>
    public void Post(string name, Action work) => After(TurnDelay(name), name, work);

    public ILoopDriver NewLoop(string name, ILoop loop, Action<Exception> failed, int stackBytes = 0) =>
        new SimLoop(this, name, loop, failed, ended: null);

    public IWorkLane NewLane(string name, int runningMax, int waitingMax) => new SimLane(this, name, runningMax, waitingMax);

    public bool TriesShortcut() => Pace.DeclinedPercent == 0 || !Scheduler.Prng.Percent(Pace.DeclinedPercent);

    /// <summary>Whether a loop must wait for the disk. It then gets its step when the disk is back.</summary>
    internal bool HoldsForDisk(SimLoop loop)
    {
        _waitingForDisk.Remove(loop);
        if (DiskHangsUntil <= Scheduler.Now)
        {
            return false;
        }

        _waitingForDisk.Add(loop);
        Scheduler.Schedule(loop, DiskHangsUntil - Scheduler.Now + DiskDelay());
        return true;
    }

    /// <summary>What is left of a loop's last slow turn. That outlasts the pace under which it began.</summary>
    public TimeSpan SlowTurnLeft(string name) => _slowTurnEnds.GetValueOrDefault(name) - Scheduler.Now;

    internal TimeSpan TurnDelay(string name)
    {
        var delay = Pace.Draw(Scheduler.Prng, Pace.TurnOf(name));
        if (Pace.SlowTurns.ContainsKey(name))
        {
            _slowTurnEnds[name] = Scheduler.Now + delay;
        }

        return delay;
    }

    internal TimeSpan DiskDelay() => Pace.Draw(Scheduler.Prng, Pace.Disk);

    private sealed class Work(SimProcess process, string name, Action work) : SimEvent(process, name)
    {
        internal override void Run() => work();
    }
}
