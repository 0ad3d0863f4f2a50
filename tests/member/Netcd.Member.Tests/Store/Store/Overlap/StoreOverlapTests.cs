using System.Globalization;
using Netcd.TestKit;

namespace Netcd.Store.Tests;

/// <summary>
/// The whole store against a model, with real threads. <c>NETCD_STORE_SEEDS</c> sets the number of seeds, and
/// <c>NETCD_STORE_SEED</c> the first one.
/// </summary>
[Trait(TestGroup.Name, TestGroup.Slow)]
public sealed class StoreOverlapTests
{
    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(Setting("NETCD_STORE_SEED", 1), Setting("NETCD_STORE_SEEDS", 8))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Reads_events_and_every_state_of_the_file_match_the_model_while_all_work_overlaps(int seed)
    {
        using var run = new OverlapRun(seed);
        run.Run();
        Assert.True(run.Files.Count > 2, "the commits were not checked");
    }

    private static int Setting(string name, int usual) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : usual;
}
