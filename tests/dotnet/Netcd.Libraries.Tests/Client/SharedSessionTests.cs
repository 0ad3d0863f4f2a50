using Netcd.Testing;
using Netcd.TestKit;

namespace Netcd.Client.Tests;

/// <summary>Locks and elections whose key several tasks of a session share, or whose key disappears.</summary>
public sealed class SharedSessionTests
{
    [Fact]
    public async Task A_canceled_call_leaves_the_lock_to_the_task_that_holds_it()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var mine = await EtcdSession.OpenAsync(cluster.Client);
        await using var other = await EtcdSession.OpenAsync(cluster.Client);
        var held = new EtcdLock(mine, "n");
        await held.LockAsync();

        foreach (var mutex in (EtcdLock[])[held, new EtcdLock(mine, "n")])
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => mutex.LockAsync(new CancellationToken(true)));

            // These are canceled while their transaction is on its way, unless its answer is quicker.
            for (var i = 0; i < 10; i++)
            {
                using var stop = new CancellationTokenSource();
                var call = i % 2 == 0 ? mutex.LockAsync(stop.Token) : mutex.TryLockAsync(stop.Token);
                await stop.CancelAsync();
                await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }

        Assert.False(await new EtcdLock(other, "n").TryLockAsync());
        Assert.True((await cluster.Client.Kv.Txn().If(held.IsOwner).CommitAsync()).Succeeded);
        await held.UnlockAsync();
        await KeysAsync(cluster, 0);
    }

    [Fact]
    public async Task A_task_that_gives_up_leaves_the_place_in_the_queue_to_one_that_waits()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var mine = await EtcdSession.OpenAsync(cluster.Client);
        await using var other = await EtcdSession.OpenAsync(cluster.Client);
        var held = new EtcdLock(other, "n");
        await held.LockAsync();
        var patient = new EtcdLock(mine, "n");
        var waiting = patient.LockAsync();
        await KeysAsync(cluster, 2);

        Assert.False(await new EtcdLock(mine, "n").TryLockAsync());
        Assert.False((await cluster.Client.Kv.Txn().If(patient.IsOwner).CommitAsync()).Succeeded);
        await held.UnlockAsync();
        await waiting;
    }

    [Fact]
    public async Task Unlocking_a_lost_lock_does_not_free_the_next_one_of_the_session()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var session = await EtcdSession.OpenAsync(cluster.Client);
        var (lost, next) = (new EtcdLock(session, "n"), new EtcdLock(session, "n"));
        await lost.LockAsync();
        await cluster.Client.Kv.DeleteAsync(lost.Key);
        await next.LockAsync();
        await lost.UnlockAsync();
        Assert.True((await cluster.Client.Kv.Txn().If(next.IsOwner).CommitAsync()).Succeeded);
    }

    [Fact]
    public async Task A_candidate_whose_lease_is_gone_does_not_lead()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var first = await EtcdSession.OpenAsync(cluster.Client);
        await using var second = await EtcdSession.OpenAsync(cluster.Client);
        var leader = new EtcdElection(first, "n");
        await leader.CampaignAsync("a");
        var candidate = new EtcdElection(second, "n");
        var campaign = candidate.CampaignAsync("b");
        await KeysAsync(cluster, 2);
        await cluster.Client.Leases.RevokeAsync(second.Lease);
        await leader.ResignAsync();

        await Assert.ThrowsAsync<EtcdElectionException>(() => campaign);
        Assert.True(candidate.Key.IsEmpty);
    }

    [Fact]
    public async Task A_canceled_campaign_leaves_the_candidacy_to_another_call_of_the_same_object()
    {
        await using var cluster = await EtcdTestCluster.StartAsync();
        await using var first = await EtcdSession.OpenAsync(cluster.Client);
        await using var second = await EtcdSession.OpenAsync(cluster.Client);
        var leader = new EtcdElection(first, "n");
        await leader.CampaignAsync("a");
        var candidate = new EtcdElection(second, "n");
        using var stop = new CancellationTokenSource();
        var canceled = candidate.CampaignAsync("b", stop.Token);
        await Eventually.TrueAsync(() => Task.FromResult(!candidate.Key.IsEmpty));
        var patient = candidate.CampaignAsync("c");
        await Eventually.EqualAsync(2, async () => (await cluster.Client.Kv.GetAsync(candidate.Key)).Kvs[0].Version);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        await leader.ResignAsync();
        await patient;

        await candidate.ResignAsync();
        Assert.Equal(0, (await cluster.Client.Kv.GetAsync("n/", new GetOptions { IsPrefix = true })).Count);
    }

    private static Task KeysAsync(EtcdTestCluster cluster, int count) => Eventually.EqualAsync(count, async () => (await cluster.Client.Kv.GetAsync("n/", new GetOptions { IsPrefix = true })).Count);
}
