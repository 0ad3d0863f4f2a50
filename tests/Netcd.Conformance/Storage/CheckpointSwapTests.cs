using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.Storage;

/// <summary>A short run of <c>tests/swaps</c>: each release of etcd must erase the stamp of a checkpoint.</summary>
public sealed class CheckpointSwapTests
{
    [Theory]
    [InlineData("3.4.23", "3.4")]
    [InlineData("3.5.16", "3.5")]
    [InlineData("", "3.5")]
    public async Task Keys_and_hashes_stay_equal_when_etcd_and_netcd_take_turns(string release, string clusterVersion)
    {
        var other = release.Length > 0 ? Programs.OfRelease(release, "etcd") : Programs.GoEtcd;
        var result = await ProcessRunner.RunAsync(
            Path.Combine(Fixtures.RepositoryRoot, "tests/swaps"),
            ["--swaps=10", "--seed=1", $"--cluster-version={clusterVersion}", Programs.Netcd, other]);

        Assert.True(result.ExitCode == 0, result.Error);
        Assert.Contains("starts from a checkpoint", result.Output, StringComparison.Ordinal);
        Assert.Contains("refused: older than another program's writes", result.Output, StringComparison.Ordinal);
    }
}
