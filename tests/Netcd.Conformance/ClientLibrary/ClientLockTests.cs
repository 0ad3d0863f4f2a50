using System.Collections.Concurrent;
using System.Diagnostics;
using Netcd.Client;
using Netcd.Conformance.Infrastructure;
using Netcd.TestKit;

namespace Netcd.Conformance.ClientLibrary;

/// <summary>Locks and elections between clients of the library, with real etcdctl, and with holders that die.</summary>
[StartsEarly]
public sealed class ClientLockTests
{
    // The TTL of sessions that die, because the test waits for their expiry. A holder that gets no CPU time for this
    // long loses the lock.
    private const int TtlSeconds = 12;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    public static TheoryData<ServerKind> Kinds => [ServerKind.Netcd, ServerKind.Go];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Clients_get_the_lock_one_after_the_other_in_order(ServerKind kind)
    {
        await using var one = await OneMember.StartAsync(kind);
        const int Workers = 5;
        var inside = 0;
        var order = new List<long>();
        await Task.WhenAll(Enumerable.Range(0, Workers).Select(async _ =>
        {
            await using var session = await EtcdSession.OpenAsync(one.Client);
            var mutex = new EtcdLock(session, "l");
            await mutex.LockAsync();
            Assert.Equal(1, Interlocked.Increment(ref inside));
            order.Add((await one.Client.Kv.GetAsync(mutex.Key)).Kvs[0].CreateRevision);
            Assert.True((await one.Client.Kv.Txn().If(mutex.IsOwner).CommitAsync()).Succeeded);
            Interlocked.Decrement(ref inside);
            await mutex.UnlockAsync();
            await Assert.ThrowsAsync<EtcdLockException>(() => mutex.UnlockAsync());
        }));
        Assert.Equal(order.Order(), order);
        Assert.Empty((await one.Client.Leases.LeasesAsync()).Leases);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task TryLock_fails_on_a_held_lock_and_a_canceled_wait_leaves_no_key(ServerKind kind)
    {
        await using var one = await OneMember.StartAsync(kind);
        await using var first = await EtcdSession.OpenAsync(one.Client);
        await using var second = await EtcdSession.OpenAsync(one.Client);
        var held = new EtcdLock(first, "l");
        var other = new EtcdLock(second, "l");
        Assert.True(await held.TryLockAsync());
        Assert.True(await held.TryLockAsync());
        Assert.False(await other.TryLockAsync());
        using var stop = new CancellationTokenSource();
        var waiting = other.LockAsync(stop.Token);
        await UntilAsync(async () =>
            Seen.Note((await one.Client.Kv.GetAsync("l/", new GetOptions { IsPrefix = true, CountOnly = true })).Count) == 2);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        Assert.Equal(1, (await one.Client.Kv.GetAsync("l/", new GetOptions { IsPrefix = true, CountOnly = true })).Count);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Waiters_and_observers_survive_a_compaction_and_a_restart(ServerKind kind)
    {
        await using var one = await OneMember.StartAsync(kind);
        using var limit = new CancellationTokenSource(Limit);
        await using var first = await EtcdSession.OpenAsync(one.Client);
        await using var second = await EtcdSession.OpenAsync(one.Client);
        var held = new EtcdLock(first, "l");
        await held.LockAsync(limit.Token);
        var waiting = new EtcdLock(second, "l").LockAsync(limit.Token);
        await new EtcdElection(first, "e").CampaignAsync("one", limit.Token);
        var leaders = EtcdElection.ObserveAsync(one.Client, "e", limit.Token).GetAsyncEnumerator(limit.Token);
        Assert.True(await leaders.MoveNextAsync());
        var next = leaders.MoveNextAsync().AsTask();
        await UntilAsync(async () =>
            Seen.Note((await one.Client.Kv.GetAsync("l/", new GetOptions { IsPrefix = true, CountOnly = true })).Count) == 2);

        var last = await one.Client.Kv.PutAsync("other", "1");
        last = await one.Client.Kv.PutAsync("other", "2");
        await one.Client.Kv.CompactAsync(last.Header.Revision);
        await one.RestartAsync();
        await held.UnlockAsync(limit.Token);
        await waiting;
        await new EtcdElection(first, "e").CampaignAsync("two", limit.Token);
        Assert.True(await next);
        Assert.Equal("two", leaders.Current.Kvs[0].Value.ToStringUtf8());
        await leaders.DisposeAsync();
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Real_etcdctl_and_the_library_exclude_each_other(ServerKind kind)
    {
        await using var one = await OneMember.StartAsync(kind);
        using var limit = new CancellationTokenSource(Limit);
        await using var session = await EtcdSession.OpenAsync(one.Client);
        var mutex = new EtcdLock(session, "shared");
        await mutex.LockAsync(limit.Token);

        // etcdctl prints its key when it has the lock.
        using var ctl = StartEtcdctl(one.Url, "lock", "shared", $"--ttl={TtlSeconds}");
        try
        {
            var printed = ctl.StandardOutput.ReadLineAsync(limit.Token).AsTask();
            await UntilAsync(async () =>
                Seen.Note((await one.Client.Kv.GetAsync("shared/", new GetOptions { IsPrefix = true, CountOnly = true })).Count) == 2);
            Assert.False(printed.IsCompleted);
            await mutex.UnlockAsync(limit.Token);
            Assert.StartsWith("shared/", await printed, StringComparison.Ordinal);

            var again = mutex.LockAsync(limit.Token);
            await UntilAsync(async () =>
                Seen.Note((await one.Client.Kv.GetAsync("shared/", new GetOptions { IsPrefix = true, CountOnly = true })).Count) == 2);
            Assert.False(again.IsCompleted);

            // A killed holder releases nothing. The next client gets the lock when the lease has expired.
            ctl.Kill();
            await again;
        }
        finally
        {
            if (!ctl.HasExited)
            {
                ctl.Kill();
            }
        }
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Real_etcdctl_gets_the_lock_of_a_holder_that_dies(ServerKind kind)
    {
        await using var one = await OneMember.StartAsync(kind);
        using var limit = new CancellationTokenSource(Limit);
        await using (var dying = one.NewClient())
        {
            var session = await EtcdSession.OpenAsync(dying, TtlSeconds);
            await new EtcdLock(session, "shared").LockAsync(limit.Token);

            // The client disappears without notifying the server, as if its process had been killed.
        }

        var ctl = new Etcdctl(one.Url);
        Assert.Equal("got it\n", await ctl.OkAsync("lock", "shared", "echo", "got it"));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Candidates_lead_one_after_the_other(ServerKind kind)
    {
        await using var one = await OneMember.StartAsync(kind);
        using var limit = new CancellationTokenSource(Limit);
        var seen = new ConcurrentQueue<string>();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token);
        var observing = ObserveAsync(one.Client, seen, stop.Token);
        await using var first = await EtcdSession.OpenAsync(one.Client);
        await using var second = await EtcdSession.OpenAsync(one.Client, TtlSeconds);
        var leader = new EtcdElection(first, "e");
        var other = new EtcdElection(second, "e");
        await Assert.ThrowsAsync<EtcdElectionException>(() => leader.LeaderAsync());
        await leader.CampaignAsync("one", limit.Token);

        // Only the latest leader is certain to be reported, so wait until the observer has seen this one.
        await UntilAsync(() => Task.FromResult(Seen.Note(seen.Count) == 1));
        var campaign = other.CampaignAsync("two", limit.Token);
        await leader.ProclaimAsync("one again", limit.Token);
        Assert.Equal("one again", (await other.LeaderAsync(limit.Token)).Kvs[0].Value.ToStringUtf8());
        Assert.False(campaign.IsCompleted);
        await UntilAsync(() => Task.FromResult(Seen.Note(seen.Count) == 2));
        await leader.ResignAsync(limit.Token);
        await campaign;
        await UntilAsync(() => Task.FromResult(Seen.Note(seen.Count) == 3));
        await Assert.ThrowsAsync<EtcdElectionException>(() => leader.ProclaimAsync("too late"));

        // Real etcdctl takes over from a leader that dies.
        using var ctl = StartEtcdctl(one.Url, "elect", "e", "three");
        await second.OrphanAsync();
        try
        {
            Assert.StartsWith("e/", await ctl.StandardOutput.ReadLineAsync(limit.Token), StringComparison.Ordinal);
            Assert.Equal("three", await ctl.StandardOutput.ReadLineAsync(limit.Token));
            await UntilAsync(() => Task.FromResult(Seen.Note(seen.Count) == 4));
            Assert.Equal(["one", "one again", "two", "three"], seen);
            await stop.CancelAsync();
            await observing;
        }
        finally
        {
            ctl.Kill();
        }
    }

    private static async Task ObserveAsync(EtcdClient client, ConcurrentQueue<string> seen, CancellationToken stop)
    {
        try
        {
            await foreach (var leader in EtcdElection.ObserveAsync(client, "e", stop))
            {
                seen.Enqueue(leader.Kvs[0].Value.ToStringUtf8());
            }
        }
        catch (OperationCanceledException)
        {
            // Everything has been observed.
        }
    }

    private static Process StartEtcdctl(string url, params string[] arguments)
    {
        var start = new ProcessStartInfo(Programs.GoEtcdctl) { RedirectStandardOutput = true };
        foreach (var argument in (string[])[$"--endpoints={url}", .. Etcdctl.Patience, .. arguments])
        {
            start.ArgumentList.Add(argument);
        }

        return Process.Start(start)!;
    }

    private static Task UntilAsync(Func<Task<bool>> condition) =>
        Eventually.UntilAsync("it did not come so far", condition, Limit);
}
