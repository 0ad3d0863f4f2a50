namespace Netcd.Store.Auth;

/// <summary>
/// A user with the permissions of the user's roles, which are combined when they are first needed. Replaced when one of
/// the roles changes.
/// </summary>
internal sealed class KnownUser(AuthUser user)
{
    private UserPermissions? _permissions;

    public AuthUser User { get; } = user;

    // Several threads may compute it at once; they get the same result.
    public UserPermissions PermissionsIn(Dictionary<byte[], AuthRole> roles)
    {
        if (Volatile.Read(ref _permissions) is { } made)
        {
            return made;
        }

        made = new UserPermissions(User, roles);
        Volatile.Write(ref _permissions, made);
        return made;
    }
}
