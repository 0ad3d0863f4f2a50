using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Tests.Leases;

/// <summary>A user must be allowed all keys of a lease, but does not pay for them at each request.</summary>
public sealed class LargeLeaseTests
{
    private const long Lease = 7;
    private static readonly Status Denied = ErrorTable.For(Refusal.PermissionDenied);

    [Fact]
    public async Task Filling_and_renewing_a_lease_looks_at_each_key_a_few_times_at_most()
    {
        const int Keys = 2000;
        using var api = await StartAsync();
        var (alice, bob) = (await api.LoginAsync("alice"), await api.LoginAsync("bob"));
        var renewals = api.Open("/etcdserverpb.Lease/LeaseKeepAlive", ("token", alice));
        for (var i = 0; i < Keys; i++)
        {
            Assert.Equal(Status.OK, await PutAsync(api, $"a{i}", i % 3 == 0 ? bob : alice, inTransaction: i % 2 == 0));
            renewals.Send(new LeaseKeepAliveRequest { ID = Lease });
            Assert.Equal(600, (await renewals.NextAsync(LeaseKeepAliveResponse.Parser)).TTL);
        }

        Assert.InRange(api.Member.Lessor.KeysChecked, 1, Keys);
    }

    [Theory]
    [InlineData("put")]
    [InlineData("transaction")]
    [InlineData("renewal")]
    [InlineData("revocation")]
    public async Task A_foreign_key_among_many_forbids_the_lease_until_it_is_deleted(string use)
    {
        using var api = await StartAsync();
        var (alice, root) = (await api.LoginAsync("alice"), await api.LoginAsync("root"));
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal(Status.OK, await PutAsync(api, $"a{i}", alice));
        }

        Assert.Equal(Status.OK, await PutAsync(api, "foreign", root));
        Assert.Equal(Denied, await UseAsync(api, use, alice));

        await api.CallAsync("/etcdserverpb.KV/DeleteRange", new DeleteRangeRequest { Key = TestApi.Bytes("foreign") }, ("token", root));
        Assert.Equal(Status.OK, await UseAsync(api, use, alice));
    }

    [Fact]
    public async Task A_lease_forgets_permissions_that_were_revoked()
    {
        using var api = await StartAsync();
        var (alice, root) = (await api.LoginAsync("alice"), await api.LoginAsync("root"));
        for (var i = 0; i < 100; i++)
        {
            Assert.Equal(Status.OK, await PutAsync(api, $"a{i}", alice));
        }

        Assert.Equal(Status.OK, await PutAsync(api, "x", alice));
        await api.OkAsync("RoleRevokePermission", new AuthRoleRevokePermissionRequest { Role = "alice", Key = TestApi.Bytes("x") }, root);

        Assert.Equal(Denied, await UseAsync(api, "renewal", alice));
        Assert.Equal(Denied, await UseAsync(api, "put", alice));
    }

    [Fact]
    public async Task Root_lists_the_keys_of_a_lease_with_a_JWT_from_before_a_change_of_users()
    {
        var key = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(key, "a secret of the test");
            var tokens = new AuthTokenSettings($"jwt,priv-key={key},sign-method=HS256", _ => null);
            using var api = await StartAsync(options => options with { AuthTokens = tokens });
            var (alice, root) = (await api.LoginAsync("alice"), await api.LoginAsync("root"));
            Assert.Equal(Status.OK, await PutAsync(api, "a", root));
            await api.OkAsync("RoleAdd", new AuthRoleAddRequest { Name = "later" }, root);

            Assert.Equal([TestApi.Bytes("a")], (await TimesAsync(root)).As(LeaseTimeToLiveResponse.Parser).Keys);
            Assert.Equal(ErrorTable.For(Refusal.AuthOldRevision), (await TimesAsync(alice)).Status);

            Task<CallResult> TimesAsync(string token) => api.CallAsync(
                "/etcdserverpb.Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = Lease, Keys = true }, ("token", token));
        }
        finally
        {
            File.Delete(key);
        }
    }

    private static async Task<TestApi> StartAsync(Func<ApiOptions, ApiOptions>? change = null)
    {
        var api = await TestApi.StartAsync(change);
        await api.CallAsync("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = Lease, TTL = 600 });
        const Permission.Types.Type Both = Permission.Types.Type.Readwrite;
        await api.AddUserAsync(
            "alice",
            new Permission { PermType = Both, Key = TestApi.Bytes("a"), RangeEnd = TestApi.Bytes("b") },
            new Permission { PermType = Both, Key = TestApi.Bytes("x") });
        await api.AddUserAsync("bob", new Permission { PermType = Both, Key = TestApi.Bytes("a"), RangeEnd = TestApi.Bytes("c") });
        await api.EnableAuthAsync();
        return api;
    }

    private static async Task<Status> UseAsync(TestApi api, string use, string token)
    {
        if (use == "renewal")
        {
            var renewed = api.Member.Lessor.RenewedTotal;
            var stream = api.Open("/etcdserverpb.Lease/LeaseKeepAlive", ("token", token));
            for (var i = 0; i < 10; i++)
            {
                stream.Send(new LeaseKeepAliveRequest { ID = Lease });
            }

            stream.HalfClose();
            var status = await stream.End;
            Assert.Equal(status.IsOK ? 10 : 0, api.Member.Lessor.RenewedTotal - renewed);
            return status;
        }

        return use == "revocation"
            ? (await api.CallAsync("/etcdserverpb.Lease/LeaseRevoke", new LeaseRevokeRequest { ID = Lease }, ("token", token))).Status
            : await PutAsync(api, "another", token, inTransaction: use == "transaction");
    }

    private static async Task<Status> PutAsync(TestApi api, string key, string token, bool inTransaction = false)
    {
        var put = new PutRequest { Key = TestApi.Bytes(key), Lease = Lease };
        IMessage request = inTransaction ? new TxnRequest { Success = { new RequestOp { RequestPut = put } } } : put;
        return (await api.CallAsync($"/etcdserverpb.KV/{(inTransaction ? "Txn" : "Put")}", request, ("token", token))).Status;
    }
}
