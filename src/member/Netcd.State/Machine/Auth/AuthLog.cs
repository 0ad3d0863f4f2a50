using System.Text;
using Netcd.Base;
using Netcd.State.Machine.Requests;
using Netcd.Store.Auth;

namespace Netcd.State.Machine.Auth;

/// <summary>
/// Logs which users, roles and permissions were changed. Audits search for these lines, so the messages and fields are
/// etcd's. They only contain names, keys and kinds of permissions. Upstream: server/auth/store.go.
/// </summary>
public sealed class AuthLog(IMemberLog log)
{
    private static readonly string[] PermissionNames = ["READ", "WRITE", "READWRITE"];

    /// <summary>Logs a request that was carried out, or refused because of its content.</summary>
    internal void Changed(
        InternalRequestKind kind, in AuthRequestView request, AuthStatus status, AuthState before, AuthState after)
    {
        if (status == AuthStatus.InvalidManagement)
        {
            Refused(kind, request);
        }
        else if (status == AuthStatus.Ok)
        {
            if (kind <= InternalRequestKind.AuthDisable)
            {
                Switched(kind, before);
            }
            else if (kind < InternalRequestKind.AuthRoleAdd)
            {
                UserChanged(kind, request, before, after);
            }
            else
            {
                RoleChanged(kind, request);
            }
        }
    }

    private void Refused(InternalRequestKind kind, in AuthRequestView request)
    {
        switch (kind)
        {
            case InternalRequestKind.AuthUserDelete:
                Write(RaftLogLevel.Error, "cannot delete 'root' user", ("user-name", Text(request.Name)));
                break;
            case InternalRequestKind.AuthUserRevokeRole:
                Write(
                    RaftLogLevel.Error,
                    "'root' user cannot revoke 'root' role",
                    ("user-name", Text(request.Name)),
                    ("role-name", Text(request.Second)));
                break;
            case InternalRequestKind.AuthRoleDelete:
                Write(RaftLogLevel.Error, "cannot delete 'root' role", ("role-name", Text(request.Name)));
                break;
            default:
                break;
        }
    }

    private void Switched(InternalRequestKind kind, AuthState before)
    {
        if (kind == InternalRequestKind.AuthEnable)
        {
            Write(before.IsEnabled
                ? "authentication is already enabled; ignored auth enable request"
                : "enabled authentication");
        }
        else if (before.IsEnabled)
        {
            Write("disabled authentication");
        }
    }

    private void UserChanged(
        InternalRequestKind kind, in AuthRequestView request, AuthState before, AuthState after)
    {
        var name = ("user-name", Text(request.Name));
        var old = Roles(before, request.Name);
        switch (kind)
        {
            case InternalRequestKind.AuthUserAdd:
                Write("added a user", name);
                break;
            case InternalRequestKind.AuthUserDelete:
                Write("deleted a user", name, ("user-roles", old));
                break;
            case InternalRequestKind.AuthUserChangePassword:
                Write("changed a password of a user", name, ("user-roles", old));
                break;
            case InternalRequestKind.AuthUserGrantRole when ReferenceEquals(before, after):
                Write(
                    RaftLogLevel.Warning,
                    "ignored grant role request to a user",
                    name,
                    ("user-roles", old),
                    ("duplicate-role-name", Text(request.Second)));
                break;
            case InternalRequestKind.AuthUserGrantRole:
                Write(
                    "granted a role to a user",
                    name,
                    ("user-roles", Roles(after, request.Name)),
                    ("added-role-name", Text(request.Second)));
                break;
            case InternalRequestKind.AuthUserRevokeRole:
                Write(
                    "revoked a role from a user",
                    name,
                    ("old-user-roles", old),
                    ("new-user-roles", Roles(after, request.Name)),
                    ("revoked-role-name", Text(request.Second)));
                break;
            default:
                break;
        }
    }

    private void RoleChanged(InternalRequestKind kind, in AuthRequestView request)
    {
        var name = Text(request.Name);
        switch (kind)
        {
            case InternalRequestKind.AuthRoleAdd:
                Write("created a role", ("role-name", name));
                break;
            case InternalRequestKind.AuthRoleDelete:
                Write("deleted a role", ("role-name", name));
                break;
            case InternalRequestKind.AuthRoleGrantPermission:
                var permission = AuthRecord.DecodePermission(request.Second);
                var type = (int)permission.Type;
                Write(
                    "granted/updated a permission to a user",
                    ("user-name", name),
                    ("permission-name", (uint)type < PermissionNames.Length ? PermissionNames[type] : ""),
                    ("key", Text(permission.Key)),
                    ("range-end", Text(permission.RangeEnd)));
                break;
            case InternalRequestKind.AuthRoleRevokePermission:
                Write(
                    "revoked a permission on range",
                    ("role-name", name),
                    ("key", Text(request.Second)),
                    ("range-end", Text(request.Third)));
                break;
            default:
                break;
        }
    }

    private static string[] Roles(AuthState state, ReadOnlySpan<byte> user) =>
        [.. state.FindUser(user)?.Roles.Select(role => Text(role)) ?? []];

    private static string Text(ReadOnlySpan<byte> name) => Encoding.UTF8.GetString(name);

    private void Write(string message, params ReadOnlySpan<(string Key, object? Value)> fields) =>
        log.Log(RaftLogLevel.Information, message, fields);

    private void Write(
        RaftLogLevel level, string message, params ReadOnlySpan<(string Key, object? Value)> fields) =>
        log.Log(level, message, fields);
}
