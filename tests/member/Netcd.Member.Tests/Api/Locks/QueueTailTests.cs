using Netcd.Api.Inner;
using Netcd.Api.Tests.Support;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Lock;
using static Netcd.Api.Tests.Locks.LockMethodTests;

namespace Netcd.Api.Tests.Locks;

/// <summary>A waiter guesses that the key of the member's previous waiter is ahead of it.</summary>
public sealed class QueueTailTests
{
    [Fact]
    public async Task Only_the_holder_and_the_first_waiter_make_the_members_search_the_queue()
    {
        using var api = await TestApi.StartAsync();
        var searches = 0;
        api.Member.Proposing = entry => searches += InternalRaftRequest.Parser.ParseFrom(entry.Span).Txn?.Success
            .Count(operation => operation.RequestRange is { RangeEnd.IsEmpty: false }) ?? 0;
        var calls = await QueueAsync(api, 50);
        foreach (var call in calls)
        {
            await Unlock(api, (await call.AnswerAsync(LockResponse.Parser)).Key).AnswerAsync(UnlockResponse.Parser);
        }

        Assert.InRange(searches, 1, 2);
    }

    [Fact]
    public async Task A_waiter_gets_the_lock_if_the_guessed_key_is_gone()
    {
        using var api = await TestApi.StartAsync();
        await QueueAsync(api, 2);
        await Unlock(api, TestApi.Bytes("n/2")).AnswerAsync(UnlockResponse.Parser);
        await GrantAsync(api, 3);
        var third = Lock(api, "n", 3);
        await KeysAsync(api, 2);
        Assert.False(third.HasMessage);

        await Unlock(api, TestApi.Bytes("n/1")).AnswerAsync(UnlockResponse.Parser);
        Assert.Equal("n/3", (await third.AnswerAsync(LockResponse.Parser)).Key.ToStringUtf8());
    }

    [Fact]
    public async Task A_waiter_does_not_wait_for_a_guessed_key_that_is_younger()
    {
        using var api = await TestApi.StartAsync();
        var calls = await QueueAsync(api, 3);

        // The guess is n/3, whose call waits for this very key.
        var repeated = Lock(api, "n", 2);
        await GrantAsync(api, 4);
        await Unlock(api, TestApi.Bytes("n/1")).AnswerAsync(UnlockResponse.Parser);
        Assert.Equal("n/2", (await repeated.AnswerAsync(LockResponse.Parser)).Key.ToStringUtf8());
        Assert.False(calls[2].HasMessage);
    }

    [Fact]
    public async Task A_waiter_also_waits_for_a_key_of_another_member_behind_the_guessed_one()
    {
        using var api = await TestApi.StartAsync();
        var calls = await QueueAsync(api, 2);
        await api.PutAsync("n/elsewhere", "");
        await GrantAsync(api, 3);
        var third = Lock(api, "n", 3);
        await KeysAsync(api, 4);
        foreach (var call in calls)
        {
            await Unlock(api, (await call.AnswerAsync(LockResponse.Parser)).Key).AnswerAsync(UnlockResponse.Parser);
        }

        var freed = await Unlock(api, TestApi.Bytes("n/elsewhere")).AnswerAsync(UnlockResponse.Parser);
        Assert.Equal(freed.Header.Revision, (await third.AnswerAsync(LockResponse.Parser)).Header.Revision);
    }

    [Fact]
    public void A_name_is_forgotten_when_its_latest_call_ends()
    {
        var tails = new QueueTails();
        var (name, first, second) = (TestApi.Bytes("n/"), TestApi.Bytes("n/1"), TestApi.Bytes("n/2"));
        Assert.Null(tails.Join(name, first));
        Assert.Null(tails.Join(name, first));
        Assert.Equal(first, tails.Join(name, second));
        tails.Leave(name, first);
        Assert.Equal(second, tails.Join(name, first));
        tails.Leave(name, first);
        Assert.Null(tails.Join(name, second));
    }

    private static async Task<List<TestStream>> QueueAsync(TestApi api, int count)
    {
        var calls = new List<TestStream>();
        for (var lease = 1; lease <= count; lease++)
        {
            await GrantAsync(api, lease);
            calls.Add(Lock(api, "n", lease));
            await KeysAsync(api, lease);
        }

        return calls;
    }
}
