using Netcd.Fuzzing;
using Netcd.Fuzzing.Engine;

// tools/fuzz runs these commands.
switch (args)
{
    case ["list"]:
        Console.WriteLine(string.Join('\n', FuzzTargets.All.Select(target => target.Name)));
        return 0;
    case ["instrument", var folder]:
        Instrumentation.Apply(folder);
        return 0;
    case ["run", var name, var folder, var runs, var library]:
        var fuzzer = new LibFuzzer(library);
        return new FuzzCampaign(FuzzTargets.Named(name), folder, fuzzer).Run(long.Parse(runs));
    case ["report", var folder, .. var names]:
        return CampaignFolder.Report(folder, names);
    case ["replay", var name, var file]:
        FuzzTargets.Named(name).Execute(File.ReadAllBytes(file));
        Console.WriteLine("passed");
        return 0;
    default:
        Console.Error.WriteLine("Run this program with tools/fuzz.");
        return 2;
}
