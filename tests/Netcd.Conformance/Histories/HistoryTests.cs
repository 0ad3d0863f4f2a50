using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;
using Xunit.Abstractions;

namespace Netcd.Conformance.Histories;

/// <summary>Runs a few of the histories of which <c>tools/histories</c> runs thousands.</summary>
public sealed class HistoryTests(ITestOutputHelper output)
{
    private const int Jobs = 4;

    [Fact]
    public Task Netcd_takes_over_clusters_with_a_random_history_like_Go() => RunAsync(count: 12, Releases.Base);

    [ReleaseFact(ServerKind.Go36, ServerKind.Go37)]
    public Task Netcd_takes_over_clusters_with_a_random_history_up_to_etcd_3_7_like_Go() =>
        RunAsync(count: 8, Releases.Newest);

    private async Task RunAsync(int count, int newest)
    {
        using var directory = new TemporaryDirectory();
        var summary = new HistorySummary();
        var differences = new List<HistoryResult>();
        await HistoryRun.RunAsync(
            first: 1, (ulong)count, newest, Jobs, directory.Path, keepsFailed: false,
            result =>
            {
                summary.Add(result);
                if (result.Difference is not null)
                {
                    differences.Add(result);
                }
            },
            CancellationToken.None);
        output.WriteLine(summary.ToString());
        Assert.True(differences.Count == 0, string.Join('\n', differences));
        Assert.Equal(count, summary.Count);
    }
}
