using Netcd.Proto.Auth;

namespace Netcd.Client;

/// <summary>Manages users, roles and permissions. <see cref="AuthClient"/> implements it.</summary>
/// <example>
/// In a test with NSubstitute:
/// <code>
/// auth.StatusAsync().Returns(new AuthStatusResponse { Enabled = true });
/// </code>
/// </example>
public interface IAuthClient
{
    /// <summary>Turns authentication on. From then on, calls need a user.</summary>
    Task<AuthEnableResponse> EnableAsync(CancellationToken cancellationToken = default);

    /// <summary>Turns authentication off.</summary>
    Task<AuthDisableResponse> DisableAsync(CancellationToken cancellationToken = default);

    /// <summary>Returns whether authentication is on.</summary>
    Task<AuthStatusResponse> StatusAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Exchanges a name and password for a token. The client does this itself for the user in its options.
    /// </summary>
    Task<AuthenticateResponse> AuthenticateAsync(
        string name, string password, CancellationToken cancellationToken = default);

    /// <summary>Adds a user.</summary>
    /// <param name="name">The user's name.</param>
    /// <param name="password">The user's password. Leave it empty if <paramref name="noPassword"/> is true.</param>
    /// <param name="noPassword">Whether the user can log in only with a certificate.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task<AuthUserAddResponse> UserAddAsync(
        string name, string password, bool noPassword = false, CancellationToken cancellationToken = default);

    /// <summary>Deletes a user.</summary>
    Task<AuthUserDeleteResponse> UserDeleteAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Changes a user's password.</summary>
    Task<AuthUserChangePasswordResponse> UserChangePasswordAsync(
        string name, string password, CancellationToken cancellationToken = default);

    /// <summary>Grants a role to a user.</summary>
    Task<AuthUserGrantRoleResponse> UserGrantRoleAsync(
        string name, string role, CancellationToken cancellationToken = default);

    /// <summary>Revokes a role from a user.</summary>
    Task<AuthUserRevokeRoleResponse> UserRevokeRoleAsync(
        string name, string role, CancellationToken cancellationToken = default);

    /// <summary>Returns a user's roles.</summary>
    Task<AuthUserGetResponse> UserGetAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Returns the names of all users.</summary>
    Task<AuthUserListResponse> UserListAsync(CancellationToken cancellationToken = default);

    /// <summary>Adds a role.</summary>
    Task<AuthRoleAddResponse> RoleAddAsync(string name, CancellationToken cancellationToken = default);

    /// <summary>Deletes a role.</summary>
    Task<AuthRoleDeleteResponse> RoleDeleteAsync(string role, CancellationToken cancellationToken = default);

    /// <summary>Grants a permission to a role.</summary>
    Task<AuthRoleGrantPermissionResponse> RoleGrantPermissionAsync(
        string name, KeyRange range, Permission.Types.Type type, CancellationToken cancellationToken = default);

    /// <summary>Revokes a permission from a role.</summary>
    Task<AuthRoleRevokePermissionResponse> RoleRevokePermissionAsync(
        string role, KeyRange range, CancellationToken cancellationToken = default);

    /// <summary>Returns a role's permissions.</summary>
    Task<AuthRoleGetResponse> RoleGetAsync(string role, CancellationToken cancellationToken = default);

    /// <summary>Returns the names of all roles.</summary>
    Task<AuthRoleListResponse> RoleListAsync(CancellationToken cancellationToken = default);
}
