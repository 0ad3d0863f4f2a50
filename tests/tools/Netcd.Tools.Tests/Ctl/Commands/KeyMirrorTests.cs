using Netcd.Client;
using Netcd.Client.Tests;
using Netcd.Ctl.Commands.Mirror;
using Netcd.Proto.EtcdServer;
using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Ctl.Tests.Commands;

/// <summary>A mirror whose write gets no answer, and arrives late.</summary>
public sealed class KeyMirrorTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_late_copy_of_a_repeated_write_does_not_replace_a_newer_value(bool isDeletion)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var kv = cluster.Client.Kv;
        using var relay = new TxnRelay(cluster.Endpoints[0]);
        await using var destination = new EtcdClient(new EtcdClientOptions { Endpoints = [relay.Endpoint] });
        await kv.PutAsync("to/k", "foreign");
        var first = (await kv.PutAsync("from/k", "0")).Header.Revision;
        var mirror = new KeyMirror(cluster.Client, destination, "from/", "to/");
        using var stop = new CancellationTokenSource();
        var running = mirror.RunAsync(first, stop.Token);
        await Eventually.EqualAsync(1, () => mirror.Total);
        Assert.Equal("0", (await kv.GetAsync("to/k")).Kvs[0].Value.ToStringUtf8());

        var late = new TaskCompletionSource<TxnRequest>(TaskCreationOptions.RunContinuationsAsynchronously);
        relay.TakeOne(txn => Task.FromResult(late.TrySetResult(txn)));
        await kv.TxnAsync(new TxnRequest { Success = { isDeletion ? Op.Delete("from/k") : Op.Put("from/k", "1") } });
        await kv.PutAsync("from/k", "2");
        await Eventually.EqualAsync(3, () => mirror.Total);
        await kv.TxnAsync(await late.Task.WaitAsync(TestTimeout.Token()));

        Assert.Equal("2", Assert.Single((await kv.GetAsync("to/k")).Kvs).Value.ToStringUtf8());
        await stop.CancelAsync();
        await Record.ExceptionAsync(() => running);
    }

    // The comparison repeats the key.
    [Fact]
    public async Task A_write_that_is_too_large_with_its_comparison_is_sent_without()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        var name = new string('k', 900_000);
        await cluster.Client.Kv.PutAsync($"from/{name}", "v");
        var mirror = new KeyMirror(cluster.Client, cluster.Client, "from/", "to/");
        using var stop = new CancellationTokenSource();
        var running = mirror.RunAsync(0, stop.Token);

        await Eventually.TrueAsync(() => mirror.Total == 1 || running.IsCompleted);
        Assert.Single((await cluster.Client.Kv.GetAsync($"to/{name}")).Kvs);
        await stop.CancelAsync();
        await Record.ExceptionAsync(() => running);
    }
}
