namespace Netcd.Raft.Tests.Scenarios;

/// <summary>
/// Scenario files contain commands and their expected transcript. <c>UPDATE_TESTDATA=1</c> writes new transcripts to
/// the directory in <c>NETCD_RAFT_TESTDATA</c>; commit only a difference that you can explain.
/// </summary>
public sealed class ScenarioTests
{
    private static readonly string Directory = Environment.GetEnvironmentVariable("NETCD_RAFT_TESTDATA")
        ?? Path.Combine(AppContext.BaseDirectory, "testdata");

    public static TheoryData<string> Files() =>
    [
        .. System.IO.Directory.GetFiles(Directory, "*.txt", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(Directory, path)).Order(),
    ];

    [Theory]
    [MemberData(nameof(Files))]
    public void Scenario_produces_the_expected_transcript(string file)
    {
        var path = Path.Combine(Directory, file);
        var text = File.ReadAllText(path);
        var cluster = new ScenarioCluster();
        var results = ScenarioBlock.Parse(text).Select(block => (block, cluster.Run(block.Command))).ToList();
        Assert.NotEmpty(results);
        var actual = ScenarioBlock.Format(results);
        if (Environment.GetEnvironmentVariable("UPDATE_TESTDATA") == "1")
        {
            File.WriteAllText(path, actual);
            return;
        }

        Assert.Equal(text.ReplaceLineEndings("\n").TrimEnd('\n'), actual.TrimEnd('\n'));
    }
}
