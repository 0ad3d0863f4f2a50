using Netcd.Client;
using Netcd.Network.Tests;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;
using NSubstitute;

namespace Netcd.Extensions.Caching.Tests;

[Collection(AloneCollection.Name)]
public sealed class BlockingWaitTests
{
    // The larger number crosses the limit.
    [Theory]
    [InlineData(100, 100)]
    [InlineData(1003, 1000)]
    public async Task Synchronous_calls_on_the_pool_are_replaced_there_while_they_wait(int calls, int added)
    {
        var answer = new TaskCompletionSource<RangeResponse>(TaskCreationOptions.RunContinuationsAsynchronously);
        var client = Substitute.For<IEtcdClient>();
        client.Kv.GetAsync(default).ReturnsForAnyArgs(answer.Task);
        var (cache, before) = (new EtcdCache(client, "cache/"), MinThreads());
        var reads = Enumerable.Range(0, calls).Select(_ => Task.Run(() => cache.Get("k"))).ToArray();
        try
        {
            await Eventually.EqualAsync(calls, () => client.Kv.ReceivedCalls().Count());
            await Eventually.EqualAsync(before + added, MinThreads);
        }
        finally
        {
            answer.SetResult(new RangeResponse());
        }

        Assert.All(await Task.WhenAll(reads), Assert.Null);
        Assert.Equal(before, MinThreads());
    }

    private static int MinThreads()
    {
        ThreadPool.GetMinThreads(out var workers, out _);
        return workers;
    }
}
