using Netcd.Conformance.Cluster;
using Netcd.Conformance.Infrastructure;
using Xunit.Sdk;

namespace Netcd.Conformance.Recovery;

/// <summary>Implements <c>bench/run recovery</c>: runs each disturbance on each cluster, in turn.</summary>
internal static class RecoveryProgram
{
    private static readonly Dictionary<string, ServerKind[]> Clusters = new(StringComparer.Ordinal)
    {
        ["netcd"] = [ServerKind.Netcd, ServerKind.Netcd, ServerKind.Netcd],
        ["go"] = [.. Enumerable.Repeat(OptionalReleases.NewestGo, 3)],
        ["mixed"] = [ServerKind.Netcd, ServerKind.Go, ServerKind.Netcd],
    };

    public static async Task<int> RunAsync(string[] arguments)
    {
        var flags = arguments.Select(argument => argument.Split('=', 2)).ToDictionary(
            pair => pair[0], pair => pair.Length > 1 ? pair[1] : "", StringComparer.Ordinal);
        var names = (flags.Remove("--clusters", out var clusters) ? clusters : "netcd,go").Split(',');
        var only = (flags.Remove("--only", out var text) ? text : "").Split(',');
        var logs = flags.Remove("--logs", out var folder) ? folder : null;
        var rounds = flags.Remove("--rounds", out var count) ? int.Parse(count) : 1;
        var faults = Faults.All.Where(fault => only.Any(fault.Name.Contains)).ToList();
        if (flags.Count > 0 || faults.Count == 0 || names.FirstOrDefault(name => !Clusters.ContainsKey(name)) is not null)
        {
            await Console.Error.WriteLineAsync(
                $"usage: [--only=TEXT,...] [--clusters={string.Join(',', Clusters.Keys)}] [--rounds=1] [--logs=DIR]\nfaults:\n  "
                + string.Join("\n  ", Faults.All));
            return 2;
        }

        var table = new RecoveryTable();
        foreach (var fault in faults)
        {
            for (var round = 0; round < rounds; round++)
            {
                foreach (var name in names)
                {
                    var result = await RunAsync(fault, name, logs);
                    table.Add(result);
                    Console.WriteLine(RecoveryTable.Row(result));
                    if (result.Damage is not null || result.LastWords.Length > 0)
                    {
                        Console.WriteLine($"{result.Damage}\n{result.LastWords}");
                    }
                }
            }
        }

        Console.WriteLine();
        Console.WriteLine(table);
        return table.FindFailures() is { Count: > 0 } failures ? Fail(failures) : 0;
    }

    private static async Task<RecoveryResult> RunAsync(Fault fault, string name, string? logs)
    {
        try
        {
            return await RecoveryRun.RunAsync(fault, name, Clusters[name], logs);
        }
        catch (Exception problem) when (problem is XunitException or InvalidOperationException
            || EtcdCluster.IsLost(problem))
        {
            // Continue, because the results of the other disturbances are still useful.
            return new RecoveryResult(fault.Name, name) { Damage = $"it could not be measured: {problem.Message}" };
        }
    }

    private static int Fail(IReadOnlyList<string> failures)
    {
        Console.WriteLine($"failed:\n  {string.Join("\n  ", failures)}");
        return 1;
    }
}
