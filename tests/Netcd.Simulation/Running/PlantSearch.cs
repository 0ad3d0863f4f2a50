using Netcd.Simulation.Planted;

namespace Netcd.Simulation.Running;

/// <summary>Plants faults in turn, and runs seeds until each is found. A seed that also fails without it does not count.</summary>
internal sealed class PlantSearch(SimCommand command)
{
    private static readonly TimeSpan ProcessorTimeMax = TimeSpan.FromMinutes(5);

    private readonly CapturedPool _pool = new();

    public int Run()
    {
        var found = command.Sought.Count(Find);
        Console.WriteLine($"{found} of {command.Sought.Count} planted faults found");
        return found == command.Sought.Count ? 0 : 1;
    }

    private static string Begin(string message) => message.Split('\n')[0] is var line && line.Length > 140 ? line[..140] : line;

    // This fault needs another one, which watchers notice without any restart.
    private static bool IsSideEffect(Plant plant, RunFailure failure) =>
        plant == Plant.RevisionDecreasesAfterRestart && failure.Check is not ("equal state" or "revision");

    private bool Find(Plant plant)
    {
        var began = Environment.CpuUsage.TotalTime;
        var (seed, took) = (command.First, TimeSpan.Zero);
        for (; seed <= command.Last && took < ProcessorTimeMax; seed++)
        {
            var failure = Run(seed, plant);
            took = Environment.CpuUsage.TotalTime - began;
            if (failure is not null && !IsSideEffect(plant, failure) && Run(seed, Plant.None) is null)
            {
                Console.WriteLine($"{plant,-34} {seed - command.First + 1,6} seeds {took.TotalSeconds,6:F1} s  {failure.Check}: {Begin(failure.Message)}");
                return true;
            }
        }

        Console.WriteLine($"{plant,-34} {seed - command.First,6} seeds {took.TotalSeconds,6:F1} s  NOT FOUND");
        return false;
    }

    private RunFailure? Run(ulong seed, Plant plant)
    {
        Plants.Active = plant;
        var world = new World(seed, command.Request);
        new SeedRun(world, _pool).Run();
        return world.Failure;
    }
}
