using System.Runtime.ExceptionServices;
using Netcd.Base;
using Netcd.Base.TestBuilds;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Faults;

namespace Netcd.Simulation.Running;

/// <summary>Runs one seed: clients under faults, then without them, then the checks of the end.</summary>
internal sealed class SeedRun(World world, CapturedPool pool)
{
    // An expired lease, a stream that timed out and several elections fit into this, one after the other.
    private static readonly TimeSpan ConvergenceMax = TimeSpan.FromSeconds(120);

    // A hundred times what the busiest runs need. More means that something spins.
    private const long EventsMax = 30_000_000;

    public void Run()
    {
        var knobs = new SeedKnobs(world.Seed, world.Setup);
        Knob.Draw = knobs.Draw;
        SeededSecrets.Source = new Prng(~world.Seed);
        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
        world.Scheduler.Finished = done =>
        {
            world.Trace.Mix(world.Now.Ticks);
            pool.GiveTo(done.Process);
            world.Cluster.AfterEvent(done);
        };
        try
        {
            world.Trace.Note($"seed {world.Seed}: {world.Setup}");
            RunPhases();
        }
        catch (Exception problem)
        {
            // Outside a loop's step, it would end the process.
            world.Fail("exception", problem.ToString());
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= OnThrown;
        }

        world.Trace.Note($"small limits: {knobs.Describe()}");
        (Knob.Draw, Failpoint.Reached) = (null, null);
        pool.Clear();
        world.Tally.Add(Tally.Seeds);
        world.Tally.Add(Tally.Failures, world.Failure is null ? 0 : 1);
        world.Tally.Add(Tally.Events, world.Scheduler.Events);
        world.Tally.Add(Tally.SimulatedMilliseconds, (long)world.Now.TotalMilliseconds);
    }

    private void RunPhases()
    {
        var checks = new MemberChecks(world, world.Prng.Fork());
        var workload = new Workload(world, world.Prng.Fork());
        var faults = new FaultInjector(world, world.Prng.Fork());
        world.Outside.Post("start", () =>
        {
            world.Landmarks.Start();
            world.OtherReleases.Start();
            world.LogDamages.Start();
            world.DatabaseDamages.Start();
            world.Cluster.Found();
            workload.Start();
            faults.Start();
            checks.Start();
        });
        RunUntil(static () => false, world.Setup.Duration);
        world.Outside.Post("heal", () =>
        {
            faults.Heal();
            workload.WindDown();
        });
        var convergence = new Convergence(world);
        if (!Await("convergence", convergence.WaitAsync))
        {
            if (convergence.AwaitsRemovedVoter())
            {
                world.End("clusters that wait for a removed voter");
            }

            FailUnlessOperatorIsNeeded("convergence", convergence);
        }
        else if (!Await("repair", world.DatabaseDamages.SettleAsync))
        {
            FailUnlessOperatorIsNeeded("repair", convergence);
        }
        else if (!Await("progress", workload.FinishAsync, 2 * ConvergenceMax))
        {
            FailLate("progress", workload.DescribeUnfinished());
        }
        else if (!Await("rest", checks.FinishAsync))
        {
            FailLate("rest", checks.DescribeUnfinished());
        }
        else if (!Await("idle", world.IdleDamages.RunAsync, 3 * ConvergenceMax))
        {
            FailLate("idle", world.IdleDamages.Describe() + convergence.Describe());
        }
    }

    private void FailUnlessOperatorIsNeeded(string check, Convergence convergence)
    {
        if (world.DatabaseDamages.NeedsOperator())
        {
            world.End("quarantines that need an operator");
        }

        FailLate(check, world.DatabaseDamages.Describe() + convergence.Describe());
    }

    // False if the time is up. A pause cannot be healed, so the time counts from its end.
    private bool Await(string name, Func<Task> work, TimeSpan? within = null)
    {
        if (world.Failure is not null || world.HasEnded)
        {
            return true;
        }

        Task? task = null;
        world.Outside.Post(name, () => task = world.GuardAsync(work));
        return RunUntil(() => task is { IsCompleted: true }, world.ResumedAt - world.Now + (within ?? ConvergenceMax));
    }

    private void FailLate(string check, string state) =>
        world.Fail(check, $"not within {ConvergenceMax.TotalSeconds} s without faults: {state}");

    private bool RunUntil(Func<bool> isDone, TimeSpan within)
    {
        var scheduler = world.Scheduler;
        var isOver = scheduler.RunUntil(() => world.Failure is not null || world.HasEnded || scheduler.Events > EventsMax || isDone(), within);
        if (scheduler.Events > EventsMax)
        {
            world.Fail("spinning", $"more than {EventsMax} events");
        }

        return isOver;
    }

    // These are always mistakes, even if somebody catches them or a task swallows them.
    private void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (thrown.Exception is InvariantException or NullReferenceException or IndexOutOfRangeException
                or InvalidCastException or ArgumentOutOfRangeException or KeyNotFoundException
            && !world.Cluster.IsDying(world.Scheduler.Current?.Process))
        {
            world.Fail("invariant", $"{thrown.Exception.GetType().Name}: {thrown.Exception.Message}\n{new System.Diagnostics.StackTrace(1, true)}");
        }
    }
}
