using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;
using Netcd.State.Machine.Requests;
using Netcd.TestKit;
using AlarmAction = Netcd.Proto.EtcdServer.AlarmRequest.Types.AlarmAction;
using AlarmType = Netcd.Proto.EtcdServer.AlarmType;

namespace Netcd.Api.Tests.Calls;

/// <summary>
/// Some members would apply these requests although permissions or alarms forbid them, so they must not be written to
/// the log.
/// </summary>
public sealed class JudgedProposalTests
{
    private static readonly ByteString Own = TestApi.Bytes("own");
    private static readonly ByteString Foreign = TestApi.Bytes("foreign");

    [Fact]
    public async Task Permissions_are_enforced_while_an_alarm_is_active()
    {
        using var api = await StartBesideEtcdAsync();
        var (alice, root) = await EnableAuthAsync(api);
        await AlarmAsync(api, AlarmAction.Activate, AlarmType.Nospace, root);

        await AssertKeptOutAsync(
            api, "KV/DeleteRange", new DeleteRangeRequest { Key = Foreign }, alice, Refusal.PermissionDenied);
        await AssertKeptOutAsync(
            api, "Auth/UserDelete", new AuthUserDeleteRequest { Name = "root" }, alice, Refusal.PermissionDenied);
        await AssertKeptOutAsync(
            api, "Auth/RoleGet", new AuthRoleGetRequest { Role = "root" }, alice, Refusal.PermissionDenied);
        Assert.Equal(Status.OK, await AskAsync(api, "KV/DeleteRange", new DeleteRangeRequest { Key = Own }, alice));
        Assert.Equal(Status.OK, await AskAsync(api, "Auth/RoleGet", new AuthRoleGetRequest { Role = "alice" }, alice));
    }

    [Fact]
    public async Task Two_active_alarms_are_both_enforced()
    {
        using var api = await StartBesideEtcdAsync();
        await api.PutAsync("k", "v");
        await AlarmAsync(api, AlarmAction.Activate, AlarmType.Corrupt);
        await AlarmAsync(api, AlarmAction.Activate, AlarmType.Nospace);
        var delete = new DeleteRangeRequest { Key = TestApi.Bytes("k") };
        await AssertKeptOutAsync(api, "KV/DeleteRange", delete, token: null, Refusal.Corrupt);

        await AlarmAsync(api, AlarmAction.Deactivate, AlarmType.Corrupt);
        var put = new PutRequest { Key = TestApi.Bytes("k") };
        await AssertKeptOutAsync(api, "KV/Put", put, token: null, Refusal.NoSpace);
        var grant = new LeaseGrantRequest { TTL = 9 };
        await AssertKeptOutAsync(api, "Lease/LeaseGrant", grant, token: null, Refusal.NoSpace);
        Assert.Equal(Status.OK, await AskAsync(api, "KV/DeleteRange", delete, token: null));
    }

    [Fact]
    public async Task A_nested_put_is_kept_out_of_the_log_while_there_is_no_space()
    {
        using var api = await StartBesideEtcdAsync();
        await AlarmAsync(api, AlarmAction.Activate, AlarmType.Nospace);
        var inner = new TxnRequest { Success = { new RequestOp { RequestPut = new PutRequest { Key = Own } } } };
        var request = new TxnRequest { Success = { new RequestOp { RequestTxn = inner } } };
        await AssertKeptOutAsync(api, "KV/Txn", request, token: null, Refusal.NoSpace);
    }

    // etcd members that did not propose the transaction ignore the read, and some ignore the permissions of nested
    // transactions.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Transactions_with_a_forbidden_part_are_not_written_to_the_log(bool isNested)
    {
        using var api = await TestApi.StartAsync();
        var (alice, _) = await EnableAuthAsync(api);
        var read = new RequestOp { RequestRange = new RangeRequest { Key = Foreign } };
        var request = new TxnRequest
        {
            Success =
            {
                new RequestOp { RequestPut = new PutRequest { Key = Own } },
                isNested ? new RequestOp { RequestTxn = new TxnRequest { Success = { read } } } : read,
            },
        };
        await AssertKeptOutAsync(api, "KV/Txn", request, alice, Refusal.PermissionDenied);
        read.RequestRange.Key = Own;
        Assert.Equal(Status.OK, await AskAsync(api, "KV/Txn", request, alice));
    }

    [Fact]
    public async Task A_token_that_is_newer_than_the_member_is_judged_after_a_read_index()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory.File("key"), "secret");
        var tokens = new AuthTokenSettings($"jwt,sign-method=HS256,priv-key={directory.File("key")}", _ => null);
        using var api = await TestApi.StartAsync(options => options with { AuthTokens = tokens });
        await api.AddUserAsync(
            "alice", new Permission { Key = Own, PermType = Permission.Types.Type.Write }, new Permission { Key = Foreign });
        await api.EnableAuthAsync();
        var old = api.Member.Auth;
        var revoke = new AuthRoleRevokePermissionRequest { Role = "alice", Key = Foreign };
        await api.OkAsync("RoleRevokePermission", revoke, await api.LoginAsync("root"));
        var alice = await api.LoginAsync("alice");
        api.Member.OldAuth = old;
        api.Member.Reading = waiter =>
        {
            api.Member.OldAuth = null;
            waiter.Ready();
        };

        var request = new TxnRequest
        {
            Success =
            {
                new RequestOp { RequestRange = new RangeRequest { Key = Foreign } },
                new RequestOp { RequestPut = new PutRequest { Key = Own } },
            },
        };
        await AssertKeptOutAsync(api, "KV/Txn", request, alice, Refusal.PermissionDenied);
    }

    private static async Task<TestApi> StartBesideEtcdAsync()
    {
        var api = await TestApi.StartAsync();
        Assert.Equal(Refusal.None, await api.ApplyAsync(id => InternalRequestEncoder.EncodeOldestEtcd(id, 3_005_030, [])));
        return api;
    }

    private static async Task<(string Alice, string Root)> EnableAuthAsync(TestApi api)
    {
        await api.PutAsync("foreign", "v");
        await api.AddUserAsync("alice", new Permission { Key = Own, PermType = Permission.Types.Type.Readwrite });
        await api.EnableAuthAsync();
        return (await api.LoginAsync("alice"), await api.LoginAsync("root"));
    }

    private static async Task AlarmAsync(TestApi api, AlarmAction action, AlarmType type, string? token = null)
    {
        var request = new AlarmRequest { Action = action, MemberID = 1, Alarm = type };
        Assert.Equal(Status.OK, await AskAsync(api, "Maintenance/Alarm", request, token));
    }

    private static async Task AssertKeptOutAsync(
        TestApi api, string method, IMessage request, string? token, Refusal expected)
    {
        var before = api.Member.CommittedIndex;
        Assert.Equal(ErrorTable.For(expected), await AskAsync(api, method, request, token));
        Assert.Equal(before, api.Member.CommittedIndex);
    }

    private static async Task<Status> AskAsync(TestApi api, string method, IMessage request, string? token) =>
        (await api.CallAsync($"/etcdserverpb.{method}", request, token is null ? [] : [("token", token)])).Status;
}
