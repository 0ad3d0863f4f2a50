using Netcd.Base.TestBuilds;
using Netcd.Simulation.Planted;
using Netcd.Simulation.Running;

namespace Netcd.Simulation;

internal static class Program
{
    private static int Main(string[] arguments)
    {
        if (!TestBuild.IsOn)
        {
            Console.Error.WriteLine("simulate: this is not a test build, so it would have no small limits and no ambushes");
            return 2;
        }

        try
        {
            var command = SimCommand.Parse(arguments);
            if (command.NeedsPlants && !Plants.AreBuiltIn)
            {
                Console.Error.WriteLine("simulate: this build has no planted faults; tools/simulate makes one that has them");
                return 2;
            }

            return command.IsWorker ? CampaignWorker.Serve(command)
                : command.SearchTime is { } time ? new FaultSearch(command, time).Run()
                : command.Sought.Count > 0 ? new PlantSearch(command).Run()
                : command.Jobs > 1 || command.StateFile is not null ? new Campaign(command).Run()
                : new SeedBatch(command, new CapturedPool()).RunAndPrint();
        }
        catch (FormatException wrong)
        {
            Console.Error.WriteLine($"simulate: {wrong.Message}\n{SimCommand.Usage}");
            return 2;
        }
    }
}
