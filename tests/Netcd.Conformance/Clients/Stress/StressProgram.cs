using Netcd.Conformance.Infrastructure;

namespace Netcd.Conformance.Clients.Stress;

/// <summary>
/// The command of <c>bench/run clients</c>: runs the same load with clusters of netcd and Go etcd in turn.
/// </summary>
internal static class StressProgram
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(20);

    private static readonly Dictionary<string, ServerKind> Kinds = new(StringComparer.Ordinal)
    {
        ["netcd"] = ServerKind.Netcd,
        ["go"] = OptionalReleases.NewestGo,
    };

    public static async Task<int> RunAsync(string[] arguments)
    {
        var seconds = 600;
        var names = Kinds.Keys.ToArray();
        foreach (var argument in arguments)
        {
            switch (argument.Split('='))
            {
                case ["--seconds", var text] when int.TryParse(text, out seconds) && seconds > 0:
                    break;
                case ["--clusters", var text] when text.Split(',') is var wanted && wanted.All(Kinds.ContainsKey):
                    names = wanted;
                    break;
                default:
                    await Console.Error.WriteLineAsync($"usage: [--seconds=600] [--clusters={string.Join(',', Kinds.Keys)}]");
                    return 2;
            }
        }

        var isWhole = true;
        Console.WriteLine("| client | cluster | calls | failed | wrong reads | watches ended | events lost | reasons |");
        Console.WriteLine("| --- | --- | --- | --- | --- | --- | --- | --- |");
        var runs = await Task.WhenAll(
            names.Select(name => StressRun.RunAsync(Kinds[name], TimeSpan.FromSeconds(seconds), Pause)));
        foreach (var (name, run) in names.Zip(runs))
        {
            foreach (var counts in run)
            {
                Console.WriteLine(
                    $"| {counts.Client} | {name} | {counts.Calls} | {counts.Failed} | {counts.WrongReads} "
                    + $"| {counts.WatchesEnded} | {counts.EventsLost} | {string.Join("; ", counts.Reasons)} |");
                isWhole &= name != "netcd" || counts is { WrongReads: 0, EventsLost: 0 };
            }
        }

        return isWhole ? 0 : 1;
    }
}
