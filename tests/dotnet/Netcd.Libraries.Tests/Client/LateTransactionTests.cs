using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Testing;

namespace Netcd.Client.Tests;

/// <summary>Locks and elections whose transactions arrive late, or whose answers get lost.</summary>
public sealed class LateTransactionTests
{
    private static readonly GetOptions Prefix = new() { IsPrefix = true };

    [Theory]
    [InlineData(1)] // The key stays, and the next call finds it.
    [InlineData(100)]
    public async Task Late_deletions_do_not_free_a_lock_that_was_taken_since(int attemptsMax)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var relay = new TxnRelay(cluster.Endpoints[0]);
        await using var client = Client(relay, attemptsMax);
        await using var mine = await EtcdSession.OpenAsync(client);
        await using var theirs = await EtcdSession.OpenAsync(cluster.Client);
        var (mutex, other) = (new EtcdLock(mine, "n"), new EtcdLock(theirs, "n"));
        await other.LockAsync();

        var cleanUp = DelayDeletion(relay);
        await Record.ExceptionAsync(() => mutex.TryLockAsync());
        await other.UnlockAsync();
        await mutex.LockAsync();
        await cluster.Client.Kv.TxnAsync(await cleanUp);
        Assert.False(await other.TryLockAsync());

        var unlock = DelayDeletion(relay);
        await Record.ExceptionAsync(() => mutex.UnlockAsync());
        await mutex.LockAsync();
        await cluster.Client.Kv.TxnAsync(await unlock);
        Assert.False(await other.TryLockAsync());

        await mutex.UnlockAsync();
        Assert.True(await other.TryLockAsync());
    }

    [Fact]
    public async Task A_late_resignation_does_not_depose_a_leader_that_has_campaigned_since()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var relay = new TxnRelay(cluster.Endpoints[0]);
        await using var client = Client(relay, attemptsMax: 1);
        await using var session = await EtcdSession.OpenAsync(client);
        var election = new EtcdElection(session, "n");
        await election.CampaignAsync("a");
        var resignation = DelayDeletion(relay);
        await Assert.ThrowsAsync<EtcdException>(() => election.ResignAsync());
        await election.CampaignAsync("a");

        await cluster.Client.Kv.TxnAsync(await resignation);
        Assert.Single((await cluster.Client.Kv.GetAsync("n/", Prefix)).Kvs);
        await election.ResignAsync();
        Assert.Empty((await cluster.Client.Kv.GetAsync("n/", Prefix)).Kvs);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_acquisition_whose_answer_is_lost_is_not_repeated_and_leaves_no_key(bool isCampaign)
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        using var relay = new TxnRelay(cluster.Endpoints[0]);
        await using var client = Client(relay, attemptsMax: 100);
        await using var session = await EtcdSession.OpenAsync(client);
        relay.TakeOne(async txn => (await cluster.Client.Kv.TxnAsync(txn)).Succeeded);

        var problem = await Assert.ThrowsAsync<EtcdException>(() => isCampaign
            ? new EtcdElection(session, "n").CampaignAsync("a")
            : new EtcdLock(session, "n").LockAsync());

        var keys = await cluster.Client.Kv.GetAsync("n/", Prefix);
        Assert.Equal((StatusCode.Unavailable, 0L, 3L), (problem.Code, keys.Count, keys.Header.Revision));
    }

    private static EtcdClient Client(TxnRelay relay, int attemptsMax) =>
        new(new EtcdClientOptions { Endpoints = [relay.Endpoint], AttemptsMax = attemptsMax });

    private static Task<TxnRequest> DelayDeletion(TxnRelay relay)
    {
        var taken = new TaskCompletionSource<TxnRequest>(TaskCreationOptions.RunContinuationsAsynchronously);
        relay.TakeOne(txn => Task.FromResult(txn.Success[0].RequestDeleteRange is not null && taken.TrySetResult(txn)));
        return taken.Task;
    }
}
