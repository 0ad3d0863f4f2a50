using System.Diagnostics;
using Netcd.Doctor.Results;
using Netcd.Inspect.Reading;
using Netcd.Kubernetes;
using Netcd.Live;
using Netcd.Testing;
using Netcd.TestKit;
using Netcd.WebConsole.Sources;

namespace Netcd.WebConsole.Tests;

public sealed class PacedReaderTests
{
    [Theory]
    [InlineData(100,    100,    100,  200)]
    [InlineData(100,    70,     40,   200)]
    [InlineData(100,    50,     0,    200)]
    [InlineData(100,    0,      0,    200)]
    [InlineData(60_000, 60_000, 1000, 1000)]
    public void A_read_leaves_netcd_alone_for_half_of_the_time_and_Go_etcd_for_two_thirds(int stretch, int waited, int netcd, int go)
    {
        double Rest(bool isAllNetcd) =>
            PacedReader.RestAfter(TimeSpan.FromMilliseconds(stretch), TimeSpan.FromMilliseconds(waited), isAllNetcd).TotalMilliseconds;

        Assert.Equal((netcd, go), (Rest(isAllNetcd: true), Rest(isAllNetcd: false)));
    }

    [Fact]
    public async Task A_long_read_asks_once_for_the_program_and_rests_for_its_own_work_too_if_that_may_be_Go_etcd()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(key => cluster.Client.Kv.PutAsync($"{key}", "v")));
        await using var store = await ClusterReader.ConnectAsync(cluster.Client.Options, new() { Timeout = TimeSpan.FromMinutes(1) });
        var asked = 0;
        Task<bool> IsAllNetcd()
        {
            asked++;
            return Task.FromResult(false);
        }

        var reader = new PacedReader(store, IsAllNetcd, _ => Task.CompletedTask);

        var (rested, rest) = (TimeSpan.Zero, new Stopwatch());
        await foreach (var _ in reader.ReadKeysAsync(KeySpan.All, 0, withValues: false, default))
        {
            rested += rest.Elapsed;
            await Task.Delay(550);
            rest.Restart();
        }

        Assert.Equal(1, asked);
        Assert.True(rested > TimeSpan.FromSeconds(1.9), $"two rests took {rested}");
    }

    [Fact]
    public async Task The_console_recognizes_a_running_netcd()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var source = new ClusterSource(cluster.Client.Options, TimeSpan.FromMinutes(1), CommandText.Plain, new(KindTable.BuiltIn, null, null, []));

        await Eventually.TrueAsync(() => source.IsAllNetcdAsync(default));
    }
}
