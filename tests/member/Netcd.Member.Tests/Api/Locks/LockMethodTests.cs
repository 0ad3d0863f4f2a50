using Google.Protobuf;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Lock;
using Netcd.TestKit;

namespace Netcd.Api.Tests.Locks;

public sealed class LockMethodTests
{
    [Fact]
    public async Task A_free_lock_is_granted_at_once_with_the_lease_in_its_key()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 0x1f);
        var held = await Lock(api, "n", 0x1f).AnswerAsync(LockResponse.Parser);
        Assert.Equal(("n/1f", 2L), (held.Key.ToStringUtf8(), held.Header.Revision));
        var again = await Lock(api, "n", 0x1f).AnswerAsync(LockResponse.Parser);
        Assert.Equal(("n/1f", 2L), (again.Key.ToStringUtf8(), again.Header.Revision));
    }

    [Fact]
    public async Task Waiters_get_the_lock_in_the_order_of_their_requests()
    {
        using var api = await TestApi.StartAsync();
        var waiting = new List<TestStream>();
        for (var lease = 1; lease <= 5; lease++)
        {
            // The IDs decrease, so that the order of the names differs from the order of creation.
            await GrantAsync(api, 100 - lease);
            waiting.Add(Lock(api, "n", 100 - lease));
            await KeysAsync(api, lease);
        }

        for (var i = 0; i < 5; i++)
        {
            var held = await waiting[i].AnswerAsync(LockResponse.Parser);
            Assert.All(waiting.Skip(i + 1), waiter => Assert.False(waiter.HasMessage));
            await Unlock(api, held.Key).AnswerAsync(UnlockResponse.Parser);
        }
    }

    [Fact]
    public async Task Canceling_a_wait_deletes_its_key_and_the_next_one_keeps_waiting()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 1);
        await GrantAsync(api, 2);
        await GrantAsync(api, 3);
        var first = await Lock(api, "n", 1).AnswerAsync(LockResponse.Parser);
        var second = Lock(api, "n", 2);
        await KeysAsync(api, 2);
        var third = Lock(api, "n", 3);
        await KeysAsync(api, 3);
        second.Close();
        await KeysAsync(api, 2);
        Assert.False(third.HasMessage);
        await Unlock(api, first.Key).AnswerAsync(UnlockResponse.Parser);
        Assert.Equal("n/3", (await third.AnswerAsync(LockResponse.Parser)).Key.ToStringUtf8());
    }

    [Fact]
    public async Task Canceling_a_wait_leaves_the_key_to_another_call_with_the_same_lease()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 1);
        await GrantAsync(api, 2);
        var first = await Lock(api, "n", 1).AnswerAsync(LockResponse.Parser);
        var canceled = Lock(api, "n", 2);
        await KeysAsync(api, 2);
        var repeated = Lock(api, "n", 2);
        canceled.Close();
        await GrantAsync(api, 3);
        await Unlock(api, first.Key).AnswerAsync(UnlockResponse.Parser);
        Assert.Equal("n/2", (await repeated.AnswerAsync(LockResponse.Parser)).Key.ToStringUtf8());
        await KeysAsync(api, 1);
    }

    [Fact]
    public async Task A_key_that_was_created_again_does_not_keep_its_old_place()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 1);
        await GrantAsync(api, 2);
        await GrantAsync(api, 3);
        var first = await Lock(api, "n", 1).AnswerAsync(LockResponse.Parser);
        var second = Lock(api, "n", 2);
        await KeysAsync(api, 2);
        var third = Lock(api, "n", 3);
        await KeysAsync(api, 3);
        await Unlock(api, TestApi.Bytes("n/2")).AnswerAsync(UnlockResponse.Parser);
        var again = Lock(api, "n", 2);
        await KeysAsync(api, 3);
        await Unlock(api, first.Key).AnswerAsync(UnlockResponse.Parser);
        await third.AnswerAsync(LockResponse.Parser);
        Assert.Equal(new Status(StatusCode.Unknown, "mutex: session is expired"), await second.End);
        Assert.False(again.HasMessage);
    }

    [Fact]
    public async Task A_key_that_was_created_again_is_deleted_when_both_of_its_calls_have_failed()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 1);
        await GrantAsync(api, 2);
        var held = await Lock(api, "n", 1).AnswerAsync(LockResponse.Parser);
        var older = Lock(api, "n", 2);
        await KeysAsync(api, 2);
        await Unlock(api, TestApi.Bytes("n/2")).AnswerAsync(UnlockResponse.Parser);
        var newer = Lock(api, "n", 2);
        await KeysAsync(api, 2);
        newer.Close();
        await GrantAsync(api, 3);
        await Unlock(api, held.Key).AnswerAsync(UnlockResponse.Parser);
        Assert.Equal(new Status(StatusCode.Unknown, "mutex: session is expired"), await older.End);
        await KeysAsync(api, 0).WaitAsync(TimeSpan.FromSeconds(50));
    }

    [Fact]
    public async Task A_wait_fails_as_expired_if_its_lease_ends()
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 1);
        await GrantAsync(api, 2);
        var first = await Lock(api, "n", 1).AnswerAsync(LockResponse.Parser);
        var second = Lock(api, "n", 2);
        await KeysAsync(api, 2);
        await api.CallAsync("/etcdserverpb.Lease/LeaseRevoke", new LeaseRevokeRequest { ID = 2 });
        await Unlock(api, first.Key).AnswerAsync(UnlockResponse.Parser);
        Assert.Equal(new Status(StatusCode.Unknown, "mutex: session is expired"), await second.End);
    }

    [Fact]
    public async Task A_lock_without_a_lease_gets_one_of_a_minute()
    {
        using var api = await TestApi.StartAsync();
        var held = await Lock(api, "n", 0).AnswerAsync(LockResponse.Parser);
        var leases = (await api.CallAsync("/etcdserverpb.Lease/LeaseLeases", new LeaseLeasesRequest()))
            .As(LeaseLeasesResponse.Parser).Leases;
        var lease = Assert.Single(leases).ID;
        Assert.Equal($"n/{lease:x}", held.Key.ToStringUtf8());
        var times = await api.CallAsync("/etcdserverpb.Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = lease });
        Assert.Equal(60, times.As(LeaseTimeToLiveResponse.Parser).GrantedTTL);
    }

    [Theory]
    [InlineData(77, "etcdserver: requested lease not found")]
    [InlineData(-77, "etcdserver: requested lease not found")]
    public async Task An_unknown_lease_is_rejected_without_a_code(long lease, string text)
    {
        using var api = await TestApi.StartAsync();
        Assert.Equal(new Status(StatusCode.Unknown, text), await Lock(api, "n", lease).End);
    }

    [Fact]
    public async Task Unlock_accepts_a_missing_key_but_not_an_empty_one()
    {
        using var api = await TestApi.StartAsync();
        await Unlock(api, TestApi.Bytes("gone")).AnswerAsync(UnlockResponse.Parser);
        Assert.Equal(
            new Status(StatusCode.Unknown, "etcdserver: key is not provided"),
            await Unlock(api, ByteString.Empty).End);
    }

    [Fact]
    public async Task A_caller_without_a_user_is_rejected_while_auth_is_on_and_leaves_no_key()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        Assert.Equal(
            new Status(StatusCode.Unknown, "etcdserver: user name is empty"), await Lock(api, "n", 0).End);
        await api.OkAsync("AuthDisable", new AuthDisableRequest(), await api.LoginAsync("root"));
        Assert.Empty((await KeysAsync(api, 0)).Kvs);
    }

    // A new password ends the user's tokens, as their expiry does. If that failed the call, it would delete a key with
    // which the client may own the lock through another member.
    [Theory]
    [InlineData("/v3lockpb.Lock/Lock", "new password", "")]
    [InlineData("/v3lockpb.Lock/Lock", "deleted user", "etcdserver: permission denied")]
    [InlineData("/v3lockpb.Lock/Lock", "revoked role", "etcdserver: permission denied")]
    [InlineData("/v3lockpb.Lock/Lock", "enabled auth", "etcdserver: user name is empty")]
    [InlineData("/v3electionpb.Election/Campaign", "new password", "")]
    [InlineData("/v3electionpb.Election/Campaign", "revoked role", "etcdserver: permission denied")]
    public async Task A_waiter_outlives_its_token_but_without_its_rights_it_fails_and_leaves_no_key(string method, string loss, string error)
    {
        using var api = await TestApi.StartAsync();
        await GrantAsync(api, 9);
        await GrantAsync(api, 8);
        var owner = await Lock(api, "n", 9).AnswerAsync(LockResponse.Parser);
        await api.AddUserAsync("alice", new Proto.Auth.Permission
        {
            PermType = Proto.Auth.Permission.Types.Type.Readwrite, Key = TestApi.Bytes("n/"), RangeEnd = TestApi.Bytes("n0"),
        });
        var hasToken = loss != "enabled auth";
        await (hasToken ? api.EnableAuthAsync() : Task.CompletedTask);
        var waiter = api.Open(method, hasToken ? [("token", await api.LoginAsync("alice"))] : []);

        // A CampaignRequest begins with the same two fields.
        waiter.Send(new LockRequest { Name = TestApi.Bytes("n"), Lease = 8 });
        await Eventually.TrueAsync(() => api.Member.Watchers.WatcherCount == 1);
        await (hasToken ? Task.CompletedTask : api.EnableAuthAsync());
        var root = await api.LoginAsync("root");
        await (loss switch
        {
            "new password" => api.OkAsync("UserChangePassword", new AuthUserChangePasswordRequest { Name = "alice", Password = "new" }, root),
            "deleted user" => api.OkAsync("UserDelete", new AuthUserDeleteRequest { Name = "alice" }, root),
            "revoked role" => api.OkAsync("UserRevokeRole", new AuthUserRevokeRoleRequest { Name = "alice", Role = "alice" }, root),
            _ => Task.CompletedTask,
        });
        await api.CallAsync("/etcdserverpb.KV/DeleteRange", new DeleteRangeRequest { Key = owner.Key }, ("token", root));

        var end = await waiter.End;
        Assert.Equal(error.Length == 0, end.IsOK);
        Assert.EndsWith(error, end.Message, StringComparison.Ordinal);
        var line = new RangeRequest { Key = TestApi.Bytes("n/"), RangeEnd = TestApi.Bytes("n0") };
        Assert.Equal(end.IsOK ? 1 : 0, (await api.CallAsync("/etcdserverpb.KV/Range", line, ("token", root))).As(RangeResponse.Parser).Count);
    }

    internal static Task GrantAsync(TestApi api, long id) =>
        api.CallAsync("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = id, TTL = 100 });

    /// <summary>Waits until there are this many keys under the name.</summary>
    internal static async Task<RangeResponse> KeysAsync(TestApi api, int count)
    {
        while (true)
        {
            var found = await api.RangeAsync(
                new RangeRequest { Key = TestApi.Bytes("n/"), RangeEnd = TestApi.Bytes("n0") });
            if (found.Count == count)
            {
                return found;
            }

            await Task.Yield();
        }
    }

    internal static TestStream Lock(TestApi api, string name, long lease)
    {
        var call = api.Open("/v3lockpb.Lock/Lock");
        call.Send(new LockRequest { Name = TestApi.Bytes(name), Lease = lease });
        return call;
    }

    internal static TestStream Unlock(TestApi api, ByteString key)
    {
        var call = api.Open("/v3lockpb.Lock/Unlock");
        call.Send(new UnlockRequest { Key = key });
        return call;
    }
}
