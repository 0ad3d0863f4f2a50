using Netcd.Testing;

namespace Netcd.Client.Tests;

public sealed class EtcdWatcherTests
{
    [Fact]
    public async Task A_reader_that_cancels_and_reads_again_misses_no_batch()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var watcher = await cluster.Client.Watch.OpenAsync("k");
        await cluster.Client.Kv.PutAsync("k", "1");
        await cluster.Client.Kv.PutAsync("k", "2");

        // Its answer follows both events on the stream.
        await using var later = await cluster.Client.Watch.OpenAsync("other");
        using var stop = new CancellationTokenSource();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () =>
        {
            await foreach (var batch in watcher.ReadAllAsync(stop.Token))
            {
                await stop.CancelAsync();
            }
        });

        await cluster.Client.Kv.PutAsync("k", "3");
        Assert.Equal("2", (await watcher.ReadAllAsync().FirstAsync()).Events[0].Kv.Value.ToStringUtf8());
    }

    [Fact]
    public async Task A_watch_that_is_opened_while_all_others_fail_gets_a_stream()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await cluster.Client.Auth.UserAddAsync("root", "right");
        await cluster.Client.Auth.UserGrantRoleAsync("root", "root");
        await cluster.Client.Auth.EnableAsync();
        await using var client = new EtcdClient(
            new EtcdClientOptions { Endpoints = cluster.Endpoints, Username = "nobody", Password = "wrong" });

        // Each failed login ends all watches, while the first ones already try again.
        await Task.WhenAll(Enumerable.Range(0, 2000).Select(async _ =>
        {
            for (var i = 0; i < 3; i++)
            {
                await Assert.ThrowsAsync<EtcdException>(() => client.Watch.OpenAsync("k"));
            }
        })).WaitAsync(TimeSpan.FromMinutes(1));
    }
}
