using Netcd.Api.Tests.Support;
using Netcd.TestKit;

namespace Netcd.Api.Tests.Web;

public sealed class PathListTests
{
    /// <summary>
    /// The completeness tests of the whole program use this list. It must contain exactly the paths that are served.
    /// </summary>
    [Fact]
    public async Task The_list_of_paths_equals_the_served_ones()
    {
        using var api = await TestApi.StartAsync(options => options with { ProfilesEnabled = true });
        var listed = File.ReadLines(Path.Combine(
            Fixtures.RepositoryRoot, "tests", "Netcd.Conformance", "Completeness", "routes.tsv"));
        Assert.Equal(
            api.WebPaths.Order(StringComparer.Ordinal),
            listed.Where(line => !line.StartsWith('#')).Select(line => line.Split('\t')[0]).Order(StringComparer.Ordinal));
    }
}
