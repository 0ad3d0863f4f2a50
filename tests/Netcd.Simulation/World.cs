using Netcd.Base;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;
using Netcd.TestKit;

namespace Netcd.Simulation;

/// <summary>Everything in the run of one seed. <see cref="SeedRun"/> takes it through its phases.</summary>
internal sealed class World
{
    public World(ulong seed, RunRequest request)
    {
        Seed = seed;
        Request = request;
        Prng = new Prng(seed);
        Setup = new RunSetup(Prng.Fork(), request.Members);
        Scheduler = new SimScheduler(Prng.Fork());
        Trace = new RunTrace(Scheduler, request.IsRecording);
        Outside = new SimProcess(Scheduler, "outside");
        Network = new SimNetwork(this, Prng.Fork());
        Cluster = new SimCluster(this, Prng.Fork());
        Landmarks = new Landmarks(this);
        OtherReleases = new OtherReleases(this, new Prng(~seed));
        LogDamages = new LogDamages(this, new Prng(~seed).Fork());
        DatabaseDamages = new DatabaseDamages(this, new Prng(seed + 3));
        IdleDamages = new IdleDamages(this, new Prng(seed + 4).Fork());
    }

    public ulong Seed { get; }

    public RunRequest Request { get; }

    /// <summary>Fork it for each part.</summary>
    public Prng Prng { get; }

    public RunSetup Setup { get; }

    public SimScheduler Scheduler { get; }

    public RunTrace Trace { get; }

    public Tally Tally { get; } = new();

    /// <summary>The process of clients, operators and the network. It never pauses, and its clock is true.</summary>
    public SimProcess Outside { get; }

    public SimNetwork Network { get; }

    public SimCluster Cluster { get; }

    public Landmarks Landmarks { get; }

    public OtherReleases OtherReleases { get; }

    public LogDamages LogDamages { get; }

    public DatabaseDamages DatabaseDamages { get; }

    public IdleDamages IdleDamages { get; }

    /// <summary>How far the members' clocks have skipped ahead of the true time, since the clients have gone.</summary>
    public TimeSpan Skipped { get; private set; }

    /// <summary>Whether the run has ended early without a failure.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether operators add or remove members in this run.</summary>
    public bool ChangesMembers { get; set; }

    /// <summary>True time since the start.</summary>
    public TimeSpan Now => Scheduler.Now;

    /// <summary>Whether a fault has struck, or one lasts for the whole run.</summary>
    public bool HasHadFault { get => field || Setup.IsStrained; set; }

    /// <summary>When the faults ended; null until then.</summary>
    public TimeSpan? HealedAt { get; set; }

    /// <summary>When the last pause ends, which cannot be healed; the present if there is none.</summary>
    public TimeSpan ResumedAt => Cluster.Machines.Select(static machine => machine.Run?.Process.PausedUntil ?? default).Append(Now).Max();

    /// <summary>When the faults and the pauses have ended; null until the faults have.</summary>
    public TimeSpan? CalmAt { get; set; }

    public RunFailure? Failure { get; private set; }

    /// <summary>Ends the run after the present event. Only the first failure counts.</summary>
    public void Fail(string check, string message)
    {
        if (Failure is null && !HasEnded)
        {
            Failure = new RunFailure(check, message);
            Trace.Note($"FAILED {check}: {message}");
        }
    }

    /// <summary>Ends the run in a state whose rest the checks cannot judge, and counts that.</summary>
    public void End(string state)
    {
        Tally.Add(state, HasEnded ? 0 : 1);
        Trace.Note($"the run ends early: {state}");
        HasEnded = true;
    }

    /// <summary>Lets a long time pass at once for all members. Their ticks would take too long.</summary>
    public void PassTime(TimeSpan time)
    {
        Trace.Note($"{time.TotalDays:F0} days pass");
        Skipped += time;
        foreach (var machine in Cluster.Machines)
        {
            machine.Run?.Process.Time.Skip(time);
        }
    }

    /// <summary>Waits in the outside process.</summary>
    public Task DelayAsync(TimeSpan time)
    {
        var done = new TaskCompletionSource();
        Outside.After(time, "delay", done.SetResult);
        return done.Task;
    }

    /// <summary>Starts asynchronous work of the running process. An exception fails the run.</summary>
    public async Task GuardAsync(Func<Task> work)
    {
        try
        {
            await work();
        }
        catch (Exception problem)
        {
            Fail("exception", problem.ToString());
        }
    }
}
