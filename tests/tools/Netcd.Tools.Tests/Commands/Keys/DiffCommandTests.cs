using Netcd.Commands.Keys;
using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Keys;

public sealed class DiffCommandTests
{
    // Revisions 2 to 11.
    private static FakeStore Store() => new FakeStore()
        .Put("/a", "same").Put("/b", "old").Put("/c", "gone").Put("/e", "again").Put("x", "outside")
        .Put("/b", "new").Delete("/c").Put("/d", "added").Delete("/e").Put("/e", "again");

    [Fact]
    public async Task Keys_that_differ_are_shown_with_their_changes()
    {
        var result = await CommandResult.RunAsync(open => DiffCommand.Create(open), Store(), "diff", "/", "--rev", "6..11");
        Assert.Equal(
            """
            ~ /b
                - old
                + new
            - /c
            + /d
                + added
            ~ /e (deleted and created again)
                  (the same value)
            revision 6 to 11: 1 added, 2 changed, 1 deleted

            """, result.Output);
    }

    [Theory]
    [InlineData("..", "revision 1 to 11: 5 added, 0 changed, 0 deleted")]
    [InlineData("6", "revision 6 to 11: 1 added, 2 changed, 1 deleted")]
    [InlineData("6..", "revision 6 to 11: 1 added, 2 changed, 1 deleted")]
    [InlineData("..3", "revision 1 to 3: 2 added, 0 changed, 0 deleted")]
    [InlineData("7..7", "revision 7 to 7: 0 added, 0 changed, 0 deleted")]
    public async Task Omitted_revisions_default_to_the_oldest_and_the_latest(string revisions, string sums)
    {
        var result = await CommandResult.RunAsync(
            open => DiffCommand.Create(open), Store(), "diff", "--keys-only", "--rev", revisions);
        Assert.Equal(sums, result.Output.TrimEnd().Split('\n')[^1]);
    }

    [Theory]
    [InlineData("6..99", "the store has the revisions 5 to 11")]
    [InlineData("4..6", "the store has the revisions 5 to 11")]
    [InlineData("7..6", "revision 7 is later than 6")]
    [InlineData("a..b", "'a..b' is not a range of revisions such as 100..200")]
    [InlineData("-3", "'-3' is not a range of revisions such as 100..200")]
    public async Task Revisions_that_cannot_be_read_are_refused(string revisions, string error)
    {
        var result = await CommandResult.RunAsync(open => DiffCommand.Create(open), Store().Compact(5), "diff", $"--rev={revisions}");
        Assert.Equal((128, $"Error: {error}\n"), (result.Code, result.Error));
    }

    [Fact]
    public async Task Json_has_one_key_per_line()
    {
        var result = await CommandResult.RunAsync(open => DiffCommand.Create(open), Store(), "diff", "/b", "--rev=6", "-w=json");
        Assert.Equal(
            """
            {"key":"L2I=","before":{"createRevision":3,"modRevision":3,"version":1,"value":"b2xk"},"after":{"createRevision":3,"modRevision":7,"version":2,"value":"bmV3"}}

            """, result.Output);
    }
}
