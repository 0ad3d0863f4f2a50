namespace Netcd.Store.Auth;

/// <summary>The result of a query to the auth store, or of a change. Upstream: server/auth/store.go.</summary>
public enum AuthStatus
{
    Ok,
    RootUserNotExist,
    RootRoleNotExist,
    UserAlreadyExists,
    UserEmpty,
    UserNotFound,
    RoleAlreadyExists,
    RoleNotFound,
    RoleEmpty,
    AuthFailed,
    NoPasswordUser,
    PermissionNotGiven,
    PermissionDenied,
    RoleNotGranted,
    PermissionNotGranted,
    AuthNotEnabled,
    InvalidManagement,
    OldRevision,
}
