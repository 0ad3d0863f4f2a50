using Netcd.Base;

namespace Netcd.Store.Auth;

/// <summary>
/// Users, roles, revision and the enabled flag as of one log entry, so that all answers of one object agree with each
/// other. Immutable and thread safe. The answers are those of server/auth/store.go.
/// </summary>
public sealed class AuthState
{
    private readonly Dictionary<byte[], KnownUser>.AlternateLookup<ReadOnlySpan<byte>> _usersBySpan;
    private readonly Dictionary<byte[], AuthRole>.AlternateLookup<ReadOnlySpan<byte>> _rolesBySpan;

    internal AuthState(
        bool isEnabled, ulong revision, Dictionary<byte[], KnownUser> users, Dictionary<byte[], AuthRole> roles)
    {
        IsEnabled = isEnabled;
        Revision = revision;
        Users = users;
        Roles = roles;
        _usersBySpan = users.GetAlternateLookup<ReadOnlySpan<byte>>();
        _rolesBySpan = roles.GetAlternateLookup<ReadOnlySpan<byte>>();
    }

    public bool IsEnabled { get; }

    public ulong Revision { get; }

    internal Dictionary<byte[], KnownUser> Users { get; }

    internal Dictionary<byte[], AuthRole> Roles { get; }

    /// <summary>Returns the state after auth is enabled, which does not change the revision.</summary>
    public AuthState AsEnabled() => new(isEnabled: true, Revision, Users, Roles);

    public AuthUser? FindUser(ReadOnlySpan<byte> name) =>
        _usersBySpan.TryGetValue(name, out var known) ? known.User : null;

    public AuthRole? FindRole(ReadOnlySpan<byte> name) => _rolesBySpan.TryGetValue(name, out var role) ? role : null;

    /// <summary>Names of all users, ascending.</summary>
    public IReadOnlyList<byte[]> UserNames() => [.. Users.Keys.Order(KeyComparer.Instance)];

    /// <summary>
    /// Names of all roles, ascending. Like etcd's list, it ends before names that begin with 0xFF
    /// (server/auth/store.go, getAllRoles).
    /// </summary>
    public IReadOnlyList<byte[]> RoleNames() =>
        [.. Roles.Keys.Where(static name => name[0] != 0xFF).Order(KeyComparer.Instance)];

    /// <summary>Checks whether a user has role root. Always succeeds while auth is off.</summary>
    public AuthStatus CheckRoot(ReadOnlySpan<byte> name)
    {
        if (!IsEnabled)
        {
            return AuthStatus.Ok;
        }

        if (name.IsEmpty)
        {
            return AuthStatus.UserEmpty;
        }

        return FindUser(name) is not { } user ? AuthStatus.UserNotFound
            : user.IsRoot ? AuthStatus.Ok
            : AuthStatus.PermissionDenied;
    }

    /// <inheritdoc cref="Check"/>
    public AuthStatus CheckRead(
        ReadOnlySpan<byte> name, ulong revision, ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd) =>
        IsEnabled ? Check(name, revision, key, rangeEnd, isWrite: false) : AuthStatus.Ok;

    /// <inheritdoc cref="Check"/>
    public AuthStatus CheckWrite(
        ReadOnlySpan<byte> name, ulong revision, ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd) =>
        IsEnabled ? Check(name, revision, key, rangeEnd, isWrite: true) : AuthStatus.Ok;

    /// <summary>Returns the keys that a user who is not root may read or write while auth is on.</summary>
    /// <param name="name">The user's name.</param>
    /// <param name="revision">The revision at which the user was found; 0 for an anonymous request.</param>
    /// <param name="isWrite">Whether the keys are for writing instead of reading.</param>
    /// <param name="otherwise">The answer for any other key.</param>
    public KeyRangeSet AllowedKeys(ReadOnlySpan<byte> name, ulong revision, bool isWrite, out AuthStatus otherwise) =>
        FindPermissions(name, revision, out otherwise) is not { } permissions ? KeyRangeSet.None
        : isWrite ? permissions.Write
        : permissions.Read;

    /// <summary>Checks whether a user may read or write a range of keys.</summary>
    /// <param name="name">The user's name.</param>
    /// <param name="revision">The revision at which the user was found; 0 for an anonymous request.</param>
    /// <param name="key">First key.</param>
    /// <param name="rangeEnd">As in requests: empty for that key alone, one zero byte for all keys from it on.</param>
    /// <param name="isWrite">Whether to check for writing instead of reading.</param>
    private AuthStatus Check(
        ReadOnlySpan<byte> name, ulong revision, ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd, bool isWrite)
    {
        return FindPermissions(name, revision, out var refusal) is { } permissions
            && (permissions.IsRoot || (isWrite ? permissions.Write : permissions.Read).Covers(key, rangeEnd))
                ? AuthStatus.Ok
                : refusal;
    }

    private UserPermissions? FindPermissions(ReadOnlySpan<byte> name, ulong revision, out AuthStatus refusal)
    {
        refusal = revision == 0 ? AuthStatus.UserEmpty
            : revision < Revision ? AuthStatus.OldRevision
            : AuthStatus.PermissionDenied;
        return refusal == AuthStatus.PermissionDenied && _usersBySpan.TryGetValue(name, out var known)
            ? known.PermissionsIn(Roles)
            : null;
    }
}
