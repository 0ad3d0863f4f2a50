using System.Text.RegularExpressions;
using Netcd.TestKit;

namespace Netcd.Failpoints.Tests;

public sealed partial class FailpointNamesTests
{
    [Fact]
    public void The_list_names_exactly_the_failpoints_in_the_sources()
    {
        var inSources = Directory.EnumerateFiles(Path.Combine(Fixtures.RepositoryRoot, "src"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(file => Call().Matches(File.ReadAllText(file)))
            .Select(call => call.Groups[1].Value);
        Assert.NotEmpty(FailpointNames.All);
        Assert.Equal(FailpointNames.All, inSources.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex("""Failpoint\.Hit\(\s*"?(\w*)""")]
    private static partial Regex Call();
}
