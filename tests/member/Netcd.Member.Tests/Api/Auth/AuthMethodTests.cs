using Google.Protobuf;
using Netcd.Api.Errors;
using Netcd.Api.Tests.Support;
using Netcd.Grpc;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;

namespace Netcd.Api.Tests.Auth;

public sealed class AuthMethodTests
{
    private const string Put = "/etcdserverpb.KV/Put";
    private const string Range = "/etcdserverpb.KV/Range";

    [Fact]
    public async Task The_status_needs_no_login_but_refuses_an_invalid_token()
    {
        using var api = await TestApi.StartAsync();
        await api.AddUserAsync("alice");
        await api.EnableAuthAsync();
        foreach (var token in new[] { null, await api.LoginAsync("alice") })
        {
            var status = (await api.AuthAsync("AuthStatus", new AuthStatusRequest(), token)).As(AuthStatusResponse.Parser);
            Assert.Equal((true, api.Member.Auth.Revision), (status.Enabled, status.AuthRevision));
        }

        Assert.Equal(
            ErrorTable.For(Refusal.InvalidAuthToken), (await api.AuthAsync("AuthStatus", new AuthStatusRequest(), "no.1")).Status);
    }

    [Fact]
    public async Task Login_fails_with_the_reason_while_auth_is_off()
    {
        using var api = await TestApi.StartAsync();
        var status = (await api.AuthAsync("AuthStatus", new AuthStatusRequest())).As(AuthStatusResponse.Parser);
        Assert.Equal((false, 1UL, 1L), (status.Enabled, status.AuthRevision, status.Header.Revision));
        await api.OkAsync("AuthDisable", new AuthDisableRequest());
        await RefusedAsync(api, Refusal.AuthNotEnabled, "Authenticate", new AuthenticateRequest { Name = "root" });
        await RefusedAsync(api, Refusal.RootUserNotExist, "AuthEnable", new AuthEnableRequest());
    }

    [Fact]
    public async Task Login_returns_a_valid_token_only_for_the_right_password()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var token = await api.LoginAsync("root");
        Assert.Matches("^[a-zA-Z]{16}\\.[0-9]+$", token);
        await RefusedAsync(
            api, Refusal.AuthFailed, "Authenticate", new AuthenticateRequest { Name = "root", Password = "root-p" });
        await RefusedAsync(
            api, Refusal.AuthFailed, "Authenticate", new AuthenticateRequest { Name = "rooT", Password = "root-pw" });
        var users = (await api.AuthAsync("UserList", new AuthUserListRequest(), token)).As(AuthUserListResponse.Parser);
        Assert.Equal(["root"], users.Users);
        (string, string)[] forms =
            [("token", token), ("authorization", token), ("authorization", $"Bearer {token}")];
        foreach (var (key, value) in forms)
        {
            var put = await api.CallAsync(Put, new PutRequest { Key = TestApi.Bytes("k") }, (key, value));
            Assert.Equal(Status.OK, put.Status);
        }

        // "token" takes precedence over "authorization", whatever they contain.
        var mixed = await api.CallAsync(
            Put, new PutRequest { Key = TestApi.Bytes("k") }, ("authorization", token), ("token", "forged.1"));
        Assert.Equal(ErrorTable.For(Refusal.InvalidAuthToken), mixed.Status);
    }

    // An etcd 3.4 member crashes when it applies the first request, and gives the user of the others an empty password.
    [Fact]
    public async Task Requests_that_etcd_3_4_cannot_apply_wait_for_the_cluster_version()
    {
        using var api = await TestApi.StartAsync();
        api.Member.ClusterVersionIs = "3.4.0";
        var user = new AuthUserAddRequest { Name = "alice", Password = "pw" };
        var password = new AuthUserChangePasswordRequest { Name = "bob", Password = "pw" };
        Assert.Equal(ErrorTable.NotCapable, (await api.AuthAsync("AuthStatus", new AuthStatusRequest())).Status);
        Assert.Equal(ErrorTable.NotCapable, (await api.AuthAsync("UserAdd", user)).Status);
        Assert.Equal(ErrorTable.NotCapable, (await api.AuthAsync("UserChangePassword", password)).Status);
        await api.OkAsync(
            "UserAdd", new AuthUserAddRequest { Name = "bob", Options = new UserAddOptions { NoPassword = true } });
        await api.OkAsync("RoleAdd", new AuthRoleAddRequest { Name = "reader" });

        api.Member.ClusterVersionIs = "3.5.0";
        await api.OkAsync("UserAdd", user);
    }

    [Fact]
    public async Task A_second_login_computes_no_hash_until_the_user_changes()
    {
        using var api = await TestApi.StartAsync();
        await api.AddUserAsync("alice");
        await api.EnableAuthAsync();
        var root = await api.LoginAsync("root");
        var first = await api.LoginAsync("alice");
        Assert.Contains("passwords", api.Runtime.Queued);
        api.Runtime.Queued.Clear();
        Assert.NotEqual(first, await api.LoginAsync("alice"));
        Assert.DoesNotContain("passwords", api.Runtime.Queued);
        await api.OkAsync(
            "UserChangePassword", new AuthUserChangePasswordRequest { Name = "alice", Password = "other" }, root);
        await RefusedAsync(
            api, Refusal.AuthFailed, "Authenticate", new AuthenticateRequest { Name = "alice", Password = "alice-pw" });
        Assert.Equal(ErrorTable.For(Refusal.InvalidAuthToken), await PutAsync(api, "k", first));
        await api.OkAsync("Authenticate", new AuthenticateRequest { Name = "alice", Password = "other" });
        await api.OkAsync("UserDelete", new AuthUserDeleteRequest { Name = "alice" }, root);
        await RefusedAsync(
            api, Refusal.AuthFailed, "Authenticate", new AuthenticateRequest { Name = "alice", Password = "other" });
    }

    [Fact]
    public async Task A_user_without_a_password_cannot_log_in_and_the_given_password_is_not_logged()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var root = await api.LoginAsync("root");
        var request = new AuthUserAddRequest
        {
            Name = "nopw",
            Password = "canary",
            HashedPassword = "canary",
            Options = new UserAddOptions { NoPassword = true },
        };
        await api.OkAsync("UserAdd", request, root);
        Assert.Empty(api.Member.Auth.FindUser("nopw"u8)!.Password);
        await RefusedAsync(
            api, Refusal.NoPasswordUser, "Authenticate",
            new AuthenticateRequest { Name = "nopw", Password = "canary" });
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(72, true)]
    [InlineData(73, false)]
    public async Task A_password_may_have_up_to_72_bytes(int length, bool isTaken)
    {
        using var api = await TestApi.StartAsync();
        var password = new string('x', length);
        var added = await api.AuthAsync("UserAdd", new AuthUserAddRequest { Name = "u", Password = password });
        Assert.Equal(isTaken ? Status.OK : ErrorTable.PasswordTooLong, added.Status);
        await api.EnableAuthAsync();
        var login = await api.AuthAsync("Authenticate", new AuthenticateRequest { Name = "u", Password = password });
        Assert.Equal(isTaken ? Status.OK : ErrorTable.For(Refusal.AuthFailed), login.Status);
    }

    [Fact]
    public async Task Passwords_may_contain_any_bytes()
    {
        using var api = await TestApi.StartAsync();
        byte[] user = [0x0A, 0x02, 0x7F, 0x00, 0x12, 0x03, 0x00, 0xFE, 0x00];
        Assert.Equal(Status.OK, (await api.CallAsync("/etcdserverpb.Auth/UserAdd", user)).Status);
        await api.EnableAuthAsync();
        Assert.Equal(Status.OK, (await api.CallAsync("/etcdserverpb.Auth/Authenticate", user)).Status);
        user[^1] = 1;
        Assert.Equal(
            ErrorTable.For(Refusal.AuthFailed), (await api.CallAsync("/etcdserverpb.Auth/Authenticate", user)).Status);
    }

    [Fact]
    public async Task Users_can_access_only_the_keys_that_their_permissions_cover()
    {
        using var api = await TestApi.StartAsync();
        await api.AddUserAsync(
            "alice",
            new Permission
            {
                PermType = Permission.Types.Type.Readwrite, Key = TestApi.Bytes("a"), RangeEnd = TestApi.Bytes("b"),
            },
            new Permission { PermType = Permission.Types.Type.Write, Key = TestApi.Bytes("w") });
        await api.EnableAuthAsync();
        var denied = ErrorTable.For(Refusal.PermissionDenied);
        var alice = await api.LoginAsync("alice");
        Assert.Equal(Status.OK, await PutAsync(api, "ax", alice));
        Assert.Equal(denied, await PutAsync(api, "b", alice));
        Assert.Equal(Status.OK, await PutAsync(api, "w", alice));
        Assert.Equal(
            denied, await CallAsync(api, Put, new PutRequest { Key = TestApi.Bytes("w"), PrevKv = true }, alice));
        Assert.Equal(denied, await CallAsync(api, Range, new RangeRequest { Key = TestApi.Bytes("w") }, alice));
        Assert.Equal(Status.OK, await CallAsync(
            api, Range, new RangeRequest { Key = TestApi.Bytes("a"), RangeEnd = TestApi.Bytes("b") }, alice));
        Assert.Equal(denied, await CallAsync(
            api, Range, new RangeRequest { Key = TestApi.Bytes("a"), RangeEnd = TestApi.Bytes("\0") }, alice));
        api.Member.MustWaitForReads = true;
        Assert.Equal(denied, await CallAsync(api, Range, new RangeRequest { Key = TestApi.Bytes("w") }, alice));
        Assert.Equal(Status.OK, await CallAsync(api, Range, new RangeRequest { Key = TestApi.Bytes("ax") }, alice));
    }

    [Fact]
    public async Task A_watch_without_an_end_needs_permission_for_all_following_keys()
    {
        using var api = await TestApi.StartAsync();
        await api.AddUserAsync("alice", new Permission { Key = TestApi.Bytes("k") });
        await api.EnableAuthAsync();
        var alice = await api.LoginAsync("alice");
        var stream = api.Watch(("token", alice));
        stream.Send(Create("k", ""));
        Assert.False((await stream.NextAsync(WatchResponse.Parser)).Canceled);
        stream.Send(Create("k", "\0"));
        var refused = await stream.NextAsync(WatchResponse.Parser);
        Assert.Equal(
            (true, "rpc error: code = PermissionDenied desc = etcdserver: permission denied"),
            (refused.Canceled, refused.CancelReason));
        stream.Close();
    }

    [Fact]
    public async Task A_call_with_a_new_token_waits_until_its_login_is_applied()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var pending = PutAsync(api, "k", "notyetnotyetnoty.9999999");
        await Task.Yield();
        Assert.False(pending.IsCompleted);
        var watch = api.Watch(("token", "notyetnotyetnoty.9999999"));
        watch.Send(Create("k", ""));
        Assert.False(watch.HasMessage);
        api.Time.Advance(TimeSpan.FromSeconds(8));
        Assert.Equal(ErrorTable.For(Refusal.InvalidAuthToken), await pending);
        Assert.Contains(
            "invalid auth token", (await watch.NextAsync(WatchResponse.Parser)).CancelReason, StringComparison.Ordinal);
        watch.Close();
    }

    [Fact]
    public async Task Requests_on_a_stream_keep_their_order_while_the_first_one_waits_for_its_token()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var watch = api.Watch(("token", "notyetnotyetnoty.9999999"));
        watch.Send(Create("k", ""));
        watch.Send(new WatchRequest { CancelRequest = new WatchCancelRequest() });
        await api.OkAsync("AuthDisable", new AuthDisableRequest(), await api.LoginAsync("root"));
        watch.Send(Create("l", ""));
        api.Time.Advance(TimeSpan.FromSeconds(8));
        var answers = new List<(long, bool, bool)>();
        for (var i = 0; i < 3; i++)
        {
            var answer = await watch.NextAsync(WatchResponse.Parser);
            answers.Add((answer.WatchId, answer.Created, answer.Canceled));
        }

        Assert.Equal([(0, true, false), (0, false, true), (1, true, false)], answers);
        watch.Close();
    }

    [Fact]
    public async Task A_half_closed_stream_still_answers_a_request_that_waits_for_its_token()
    {
        using var api = await TestApi.StartAsync();
        await api.CallAsync("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = 5, TTL = 60 });
        await api.EnableAuthAsync();
        var stream = api.Open("/etcdserverpb.Lease/LeaseKeepAlive", ("token", "notyetnotyetnoty.9999999"));
        stream.Send(new LeaseKeepAliveRequest { ID = 5 });
        stream.HalfClose();
        await api.OkAsync("AuthDisable", new AuthDisableRequest(), await api.LoginAsync("root"));
        api.Time.Advance(TimeSpan.FromSeconds(8));
        Assert.Equal(60, (await stream.NextAsync(LeaseKeepAliveResponse.Parser)).TTL);
        Assert.Equal(Status.OK, await stream.End);
        stream.Close(StreamCloseReason.Finished);
    }

    [Fact]
    public async Task A_token_stays_valid_while_it_is_used_and_expires_otherwise()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var token = await api.LoginAsync("root");
        for (var i = 0; i < 3; i++)
        {
            api.Time.Advance(TimeSpan.FromSeconds(250));
            Assert.Equal(Status.OK, await PutAsync(api, "k", token));
        }

        api.Time.Advance(TimeSpan.FromSeconds(301));
        Assert.Equal(ErrorTable.For(Refusal.InvalidAuthToken), await PutAsync(api, "k", token));
    }

    [Fact]
    public async Task Turning_auth_off_revokes_all_tokens()
    {
        using var api = await TestApi.StartAsync();
        await api.EnableAuthAsync();
        var token = await api.LoginAsync("root");
        await api.OkAsync("AuthDisable", new AuthDisableRequest(), token);
        Assert.Equal(Status.OK, await PutAsync(api, "k", token));
        await api.OkAsync("AuthEnable", new AuthEnableRequest());
        Assert.Equal(ErrorTable.For(Refusal.InvalidAuthToken), await PutAsync(api, "k", token));
    }

    // As in etcd 3.6, whose tools request the status of every endpoint with any user.
    [Fact]
    public async Task Every_user_may_read_the_status()
    {
        using var api = await TestApi.StartAsync();
        await api.AddUserAsync("alice");
        await api.EnableAuthAsync();
        var alice = await api.LoginAsync("alice");
        Assert.Equal(Status.OK, await CallAsync(api, "/etcdserverpb.Maintenance/Status", new StatusRequest(), alice));
        Assert.Equal(
            ErrorTable.For(Refusal.UserEmpty), (await api.MaintenanceAsync("Status", new StatusRequest())).Status);
    }

    [Fact]
    public async Task The_root_role_is_listed_with_all_permissions()
    {
        using var api = await TestApi.StartAsync();
        await api.OkAsync("RoleAdd", new AuthRoleAddRequest { Name = "root" });
        await api.EnableAuthAsync();
        var answer = await api.AuthAsync(
            "RoleGet", new AuthRoleGetRequest { Role = "root" }, await api.LoginAsync("root"));
        var permission = Assert.Single(answer.As(AuthRoleGetResponse.Parser).Perm);
        Assert.Equal(
            (Permission.Types.Type.Readwrite, "", "\0"),
            (permission.PermType, permission.Key.ToStringUtf8(), permission.RangeEnd.ToStringUtf8()));
    }

    [Fact]
    public async Task Users_may_only_read_themselves_and_their_own_roles()
    {
        using var api = await TestApi.StartAsync();
        await api.AddUserAsync("alice");
        await api.AddUserAsync("bob");
        await api.EnableAuthAsync();
        var alice = await api.LoginAsync("alice");
        await api.OkAsync("UserGet", new AuthUserGetRequest { Name = "alice" }, alice);
        await api.OkAsync("RoleGet", new AuthRoleGetRequest { Role = "alice" }, alice);
        await RefusedAsync(api, Refusal.PermissionDenied, "UserGet", new AuthUserGetRequest { Name = "bob" }, alice);
        await RefusedAsync(api, Refusal.PermissionDenied, "RoleGet", new AuthRoleGetRequest { Role = "bob" }, alice);
        await RefusedAsync(api, Refusal.PermissionDenied, "UserAdd", new AuthUserAddRequest { Name = "eve" }, alice);

        // A caller without a user has no name, and so asks about a user with an empty name.
        await RefusedAsync(api, Refusal.UserNotFound, "UserGet", new AuthUserGetRequest());
    }

    private static WatchRequest Create(string key, string end) => new()
    {
        CreateRequest = new WatchCreateRequest { Key = TestApi.Bytes(key), RangeEnd = TestApi.Bytes(end) },
    };

    private static Task<Status> PutAsync(TestApi api, string key, string token) =>
        CallAsync(api, Put, new PutRequest { Key = TestApi.Bytes(key) }, token);

    private static async Task<Status> CallAsync(TestApi api, string path, IMessage request, string token) =>
        (await api.CallAsync(path, request, ("token", token))).Status;

    private static async Task RefusedAsync(
        TestApi api, Refusal refusal, string name, IMessage request, string? token = null) =>
        Assert.Equal(ErrorTable.For(refusal), (await api.AuthAsync(name, request, token)).Status);
}
