using System.Globalization;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Recording.Tests.Seeded;

/// <summary><c>NETCD_SEEDS=1..500</c> selects other seeds.</summary>
[Trait(TestGroup.Name, TestGroup.Slow)]
public sealed class BackupScenarioTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Every_moment_that_is_offered_restores_to_the_model()
    {
        var range = (Environment.GetEnvironmentVariable("NETCD_SEEDS") ?? "1..8").Split("..")
            .Select(static one => int.Parse(one, CultureInfo.InvariantCulture)).ToList();
        SortedDictionary<string, int> counts = new(StringComparer.Ordinal);
        List<string> failures = [];
        await Parallel.ForAsync(range[0], range[^1] + 1, new ParallelOptions { MaxDegreeOfParallelism = 3 }, async (seed, _) =>
        {
            await using var cluster = await RevertibleCluster.StartAsync();
            using var scenario = new BackupScenario((ulong)seed, cluster);
            var failure = await Record.ExceptionAsync(scenario.RunAsync);
            lock (counts)
            {
                failures.AddRange(failure is null ? [] : [$"seed {seed}: {failure}\n{scenario.Story}"]);
                scenario.Counts.ToList().ForEach(one => counts[one.Key] = counts.GetValueOrDefault(one.Key) + one.Value);
            }
        });
        output.WriteLine(string.Join(", ", counts.Select(static one => $"{one.Value} {one.Key}")));
        Assert.True(failures.Count == 0, $"{failures.Count} seeds failed\n{string.Join("\n\n", failures)}");
        Assert.True(counts["restores"] > 0);
    }
}
