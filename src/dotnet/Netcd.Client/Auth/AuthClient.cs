using Netcd.Base;
using Netcd.Client.Calls;
using Netcd.Proto.Auth;

namespace Netcd.Client;

/// <summary>Manages users, roles and permissions.</summary>
/// <example>
/// <code>
/// await client.Auth.UserAddAsync("root", password);
/// await client.Auth.UserGrantRoleAsync("root", "root");
/// await client.Auth.EnableAsync();
/// </code>
/// </example>
public sealed class AuthClient : IAuthClient
{
    private readonly EtcdClient _client;

    internal AuthClient(EtcdClient client) => _client = client;

    /// <inheritdoc/>
    public Task<AuthEnableResponse> EnableAsync(CancellationToken cancellationToken = default) =>
        WriteAsync("AuthEnable", new AuthEnableRequest(), AuthEnableResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthDisableResponse> DisableAsync(CancellationToken cancellationToken = default) =>
        WriteAsync("AuthDisable", new AuthDisableRequest(), AuthDisableResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthStatusResponse> StatusAsync(CancellationToken cancellationToken = default) =>
        WriteAsync("AuthStatus", new AuthStatusRequest(), AuthStatusResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthenticateResponse> AuthenticateAsync(
        string name, string password, CancellationToken cancellationToken = default) =>
        WriteAsync(
            "Authenticate", new AuthenticateRequest { Name = name, Password = password }, AuthenticateResponse.Parser,
            cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserAddResponse> UserAddAsync(
        string name, string password, bool noPassword = false, CancellationToken cancellationToken = default) =>
        WriteAsync(
            "UserAdd",
            new AuthUserAddRequest
            {
                Name = name, Password = password, Options = new UserAddOptions { NoPassword = noPassword },
            },
            AuthUserAddResponse.Parser,
            cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserDeleteResponse> UserDeleteAsync(string name, CancellationToken cancellationToken = default) =>
        WriteAsync(
            "UserDelete", AsBytes(name) ?? (IMessage)new AuthUserDeleteRequest { Name = name },
            AuthUserDeleteResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserChangePasswordResponse> UserChangePasswordAsync(
        string name, string password, CancellationToken cancellationToken = default) =>
        WriteAsync(
            "UserChangePassword", new AuthUserChangePasswordRequest { Name = name, Password = password },
            AuthUserChangePasswordResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserGrantRoleResponse> UserGrantRoleAsync(
        string name, string role, CancellationToken cancellationToken = default) =>
        WriteAsync(
            "UserGrantRole", new AuthUserGrantRoleRequest { User = name, Role = role },
            AuthUserGrantRoleResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserRevokeRoleResponse> UserRevokeRoleAsync(
        string name, string role, CancellationToken cancellationToken = default) =>
        WriteAsync(
            "UserRevokeRole", new AuthUserRevokeRoleRequest { Name = name, Role = role },
            AuthUserRevokeRoleResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserGetResponse> UserGetAsync(string name, CancellationToken cancellationToken = default) =>
        ReadAsync("UserGet", new AuthUserGetRequest { Name = name }, AuthUserGetResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthUserListResponse> UserListAsync(CancellationToken cancellationToken = default) =>
        ReadAsync("UserList", new AuthUserListRequest(), AuthUserListResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleAddResponse> RoleAddAsync(string name, CancellationToken cancellationToken = default) =>
        WriteAsync("RoleAdd", new AuthRoleAddRequest { Name = name }, AuthRoleAddResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleDeleteResponse> RoleDeleteAsync(string role, CancellationToken cancellationToken = default) =>
        WriteAsync(
            "RoleDelete", AsBytes(role) ?? (IMessage)new AuthRoleDeleteRequest { Role = role },
            AuthRoleDeleteResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleGrantPermissionResponse> RoleGrantPermissionAsync(
        string name, KeyRange range, Permission.Types.Type type, CancellationToken cancellationToken = default) =>
        WriteAsync(
            "RoleGrantPermission",
            new AuthRoleGrantPermissionRequest
            {
                Name = name,
                Perm = new Permission { Key = range.Key.Bytes, RangeEnd = range.End.Bytes, PermType = type },
            },
            AuthRoleGrantPermissionResponse.Parser,
            cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleRevokePermissionResponse> RoleRevokePermissionAsync(
        string role, KeyRange range, CancellationToken cancellationToken = default) =>
        WriteAsync(
            "RoleRevokePermission",
            new AuthRoleRevokePermissionRequest { Role = role, Key = range.Key.Bytes, RangeEnd = range.End.Bytes },
            AuthRoleRevokePermissionResponse.Parser,
            cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleGetResponse> RoleGetAsync(string role, CancellationToken cancellationToken = default) =>
        ReadAsync("RoleGet", new AuthRoleGetRequest { Role = role }, AuthRoleGetResponse.Parser, cancellationToken);

    /// <inheritdoc/>
    public Task<AuthRoleListResponse> RoleListAsync(CancellationToken cancellationToken = default) =>
        ReadAsync("RoleList", new AuthRoleListRequest(), AuthRoleListResponse.Parser, cancellationToken);

    // A name that is not UTF-8 must be deleted before etcd 3.7 runs, but a string field would replace its bytes. A
    // range request with only a key has the same encoding as a request with only a name. Null for an ordinary name.
    private static RangeRequest? AsBytes(string name) =>
        ByteText.MayHoldBytes(name) ? new RangeRequest { Key = ByteString.CopyFrom(ByteText.Bytes(name)) } : null;

    private Task<TResponse> ReadAsync<TResponse>(
        string method, IMessage request, MessageParser<TResponse> parser, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse> =>
        _client.CallAsync(
            new ClientMethod<TResponse>($"/etcdserverpb.Auth/{method}", parser, RetryClass.Repeatable), request,
            cancellationToken);

    private Task<TResponse> WriteAsync<TResponse>(
        string method, IMessage request, MessageParser<TResponse> parser, CancellationToken cancellationToken)
        where TResponse : IMessage<TResponse> =>
        _client.CallAsync(
            new ClientMethod<TResponse>(
                $"/etcdserverpb.Auth/{method}", parser, RetryClass.Once), request, cancellationToken);
}
