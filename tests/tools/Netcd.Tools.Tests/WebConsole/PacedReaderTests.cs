using System.Diagnostics;
using Netcd.Inspect.Reading;
using Netcd.Live;
using Netcd.Testing;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Tests;

public sealed class PacedReaderTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_long_read_of_a_cluster_rests_twice_as_long_as_the_console_works(bool withValues)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(key => cluster.Client.Kv.PutAsync($"{key}", "v")));
        await using var store = await ClusterReader.ConnectAsync(cluster.Client.Options, new() { Timeout = TimeSpan.FromMinutes(1) });
        var reader = new PacedReader(store, rests: true, _ => Task.CompletedTask);

        var (rested, rest) = (TimeSpan.Zero, new Stopwatch());
        await foreach (var _ in reader.ReadKeysAsync(KeySpan.All, 0, withValues, default))
        {
            rested += rest.Elapsed;
            await Task.Delay(550);
            rest.Restart();
        }

        Assert.True(rested > TimeSpan.FromSeconds(1.9), $"two rests took {rested}");
    }
}
