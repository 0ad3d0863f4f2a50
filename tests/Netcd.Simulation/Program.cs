using Netcd.Simulation.Running;

namespace Netcd.Simulation;

internal static class Program
{
    private static int Main(string[] arguments)
    {
        try
        {
            var command = SimCommand.Parse(arguments);
            return command.Sought.Count > 0 ? new PlantSearch(command).Run()
                : command.Jobs > 1 || command.StateFile is not null ? new Campaign(command).Run()
                : new SeedBatch(command).Run();
        }
        catch (FormatException wrong)
        {
            Console.Error.WriteLine($"simulate: {wrong.Message}\n{SimCommand.Usage}");
            return 2;
        }
    }
}
