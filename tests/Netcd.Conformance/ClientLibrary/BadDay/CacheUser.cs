using Microsoft.Extensions.Caching.Distributed;
using Netcd.Client;
using Netcd.Extensions.Caching;
using Netcd.Grpc;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary.BadDay;

/// <summary>Writes and reads a session.</summary>
internal sealed class CacheUser(FaultScene scene) : IPackageUser
{
    private static readonly DistributedCacheEntryOptions Session = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };

    private readonly EtcdClient _client = scene.AtVictim();
    private int _writes;

    private EtcdCache Cache => new(_client, "cache/");

    public async Task StartAsync()
    {
        await GoesOnAsync();
        scene.Spread(_client);
    }

    public Task GoesOnAsync() => FaultScene.UntilSteadyAsync(async () =>
    {
        var value = $"{++_writes}";
        await Cache.SetStringAsync("cart", value, Session, TestTimeout.Token());
        Assert.Equal(value, await Cache.GetStringAsync("cart", TestTimeout.Token()));
    });

    public async Task StopsAsync()
    {
        Task[] calls = [Cache.GetAsync("cart"), Cache.SetStringAsync("cart", "late", Session), Cache.RemoveAsync("other")];
        foreach (var call in calls)
        {
            var problem = await Assert.ThrowsAsync<EtcdException>(() => call.WaitAsync(TestTimeout.Token()));
            Assert.Equal(StatusCode.Unavailable, problem.Code);
        }
    }

    public ValueTask DisposeAsync() => _client.DisposeAsync();
}
