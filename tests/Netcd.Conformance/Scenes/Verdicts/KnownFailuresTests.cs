using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Scenes.Verdicts;

[Trait(TestGroup.Name, TestGroup.Smoke)]
public sealed class KnownFailuresTests
{
    [Fact]
    public void Each_row_is_about_a_named_scene_and_excuses_no_wrong_answer() => Assert.All(KnownFailures.All, static row =>
    {
        Assert.Contains(Repertoire.Named, scene => KnownFailures.Covers(row.Name, scene));
        Assert.DoesNotContain(row.Excuse.Measures, static measure => measure.Evidence == Evidence.Wrong);
    });

    [Fact]
    public async Task The_list_only_shrinks()
    {
        Needs.That(Path.Exists(Path.Combine(Fixtures.RepositoryRoot, ".git")), "needs a git checkout");
        foreach (var commit in (await GitAsync("log", "--format=%h", "--", KnownFailures.Path)).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            Assert.Empty(Cells(KnownFailures.All).Except(Cells(KnownFailures.Parse(await GitAsync("show", $"{commit}:{KnownFailures.Path}")))));
        }

        static IEnumerable<(string, string)> Cells(IEnumerable<(string Name, Excuse Excuse)> rows) =>
            rows.SelectMany(static row => row.Excuse.Measures.Select(measure => (row.Name, measure.Name)));
    }

    private static async Task<string> GitAsync(params string[] arguments) =>
        (await ProcessRunner.RunAsync("git", ["-C", Fixtures.RepositoryRoot, .. arguments])).Success;
}
