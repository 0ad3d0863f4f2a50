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
    [InlineData(100,    100, 200)]
    [InlineData(500,    500, 1000)]
    [InlineData(60_000, 500, 1000)]
    public void A_light_read_rests_as_long_as_it_works_and_any_other_twice_as_long(int worked, int light, int other)
    {
        double Rest(bool isLight) => PacedReader.RestAfter(TimeSpan.FromMilliseconds(worked), isLight).TotalMilliseconds;

        Assert.Equal((light, other), (Rest(isLight: true), Rest(isLight: false)));
    }

    [Theory]
    [InlineData(false, false, 1, 1.9)]
    [InlineData(false, true,  1, 0.9)]
    [InlineData(true,  true,  0, 1.9)]
    public async Task Only_a_read_of_names_from_netcd_is_light(bool withValues, bool isAllNetcd, int questions, double secondsMin)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(key => cluster.Client.Kv.PutAsync($"{key}", "v")));
        await using var store = await ClusterReader.ConnectAsync(cluster.Client.Options, new() { Timeout = TimeSpan.FromMinutes(1) });
        var asked = 0;
        Task<bool> IsAllNetcd()
        {
            asked++;
            return Task.FromResult(isAllNetcd);
        }

        var reader = new PacedReader(store, IsAllNetcd, _ => Task.CompletedTask);

        var (rested, rest) = (TimeSpan.Zero, new Stopwatch());
        await foreach (var _ in reader.ReadKeysAsync(KeySpan.All, 0, withValues, default))
        {
            rested += rest.Elapsed;
            await Task.Delay(550);
            rest.Restart();
        }

        Assert.Equal(questions, asked);
        Assert.True(rested > TimeSpan.FromSeconds(secondsMin), $"two rests took {rested}");
    }

    [Fact]
    public async Task The_console_recognizes_a_running_netcd()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var source = new ClusterSource(cluster.Client.Options, TimeSpan.FromMinutes(1), CommandText.Plain, new(KindTable.BuiltIn, null, null, []));

        await Eventually.TrueAsync(() => source.IsAllNetcdAsync(default));
    }
}
