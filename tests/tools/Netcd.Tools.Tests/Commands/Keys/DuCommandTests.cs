using Netcd.Commands.Keys;
using Netcd.Inspect.Tests;

namespace Netcd.Commands.Tests.Keys;

public sealed class DuCommandTests
{
    [Fact]
    public async Task Folders_are_sorted_by_size_with_a_total()
    {
        var store = new FakeStore()
            .Put("/app/small/a", "1").Put("/app/big/a", new string('x', 990)).Put("/app/big/a", new string('x', 990))
            .Put("/app/big/b", new string('x', 90)).Put("/app/direct", "12").Put("/other", "");

        var result = await CommandResult.RunAsync(DuCommand.Create, store, "du", "/app");

        Assert.Equal(
            """
            PREFIX        KEYS   BYTES    REVISIONS   SHARE   LARGEST KEY
            /app/big/     2      1.1 kB   3           11.0%   /app/big/a (1.0 kB)
            /app          1      13 B     1           0.1%    /app/direct (13 B)
            /app/small/   1      13 B     1           0.1%    /app/small/a (13 B)
            total         4      1.1 kB   5           11.3%   /app/big/a (1.0 kB)

            """, result.Output);
        Assert.True(store.IsDisposed);
    }

    [Theory]
    [InlineData("", "1", "(top level) 1,/a/ 4")]
    [InlineData("", "2", "(top level) 1,/a/ 1,/a/b/ 2,/a/c/ 1")]
    [InlineData("", "9", "(top level) 1,/a/ 1,/a/b/ 1,/a/b/e/ 1,/a/c/ 1")]
    [InlineData("/a", "1", "/a 1,/a/b/ 2,/a/c/ 1")]
    [InlineData("/a/", "1", "/a/ 1,/a/b/ 2,/a/c/ 1")]
    [InlineData("/a/b", "1", "/a/b 2,/a/b/e/ 1")]
    [InlineData("/a", "0", "")]
    [InlineData("nothing", "1", "")]
    public async Task Depth_counts_levels_below_the_prefix(string prefix, string depth, string folders)
    {
        var store = new FakeStore()
            .Put("/a/b/1", "").Put("/a/b/e/1", "").Put("/a/bare", "").Put("/a/c/1", "").Put("compact", "");

        var result = await CommandResult.RunAsync(DuCommand.Create, store, "du", prefix, "--depth", depth);

        var rows = result.Output.TrimEnd().Split('\n')[1..^1]
            .Select(line => line.Split("   ", StringSplitOptions.RemoveEmptyEntries))
            .Select(cells => $"{cells[0].Trim()} {cells[1].Trim()}").Order(StringComparer.Ordinal);
        Assert.Equal(folders, string.Join(',', rows));
    }

    [Fact]
    public async Task Json_has_exact_numbers()
    {
        var store = new FakeStore().Put("/a/1", "one").Put("/a/2", "two");
        var result = await CommandResult.RunAsync(DuCommand.Create, store, "du", "-w", "json");
        Assert.Equal(
            """
            {"revision":3,"databaseBytes":10000,"total":{"keys":2,"bytes":14,"revisions":2,"largestKey":"/a/1","largestBytes":7},"folders":[{"prefix":"/a/","keys":2,"bytes":14,"revisions":2,"largestKey":"/a/1","largestBytes":7}]}

            """, result.Output);
    }

    [Fact]
    public async Task Control_characters_of_keys_are_escaped()
    {
        var store = new FakeStore().Put("/\e[31m/x\n", "");
        var result = await CommandResult.RunAsync(DuCommand.Create, store, "du");
        Assert.Contains(@"/\x1b[31m/   1", result.Output, StringComparison.Ordinal);
        Assert.Contains(@"/\x1b[31m/x\n (9 B)", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--depth must be 0 or more", "du", "--depth=-1")]
    [InlineData("du takes one prefix, got 2", "du", "a", "b")]
    public async Task Wrong_arguments_are_refused(string error, params string[] arguments)
    {
        var result = await CommandResult.RunAsync(DuCommand.Create, new FakeStore(), arguments);
        Assert.Equal((128, $"Error: {error}\n"), (result.Code, result.Error));
    }
}
