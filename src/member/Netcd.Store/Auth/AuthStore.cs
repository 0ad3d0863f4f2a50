using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Netcd.Base;
using Netcd.Store.Ranges;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Store.Auth;

/// <summary>
/// The auth store: buckets <c>auth</c>, <c>authUsers</c> and <c>authRoles</c>, and their content in memory, as a
/// sequence of immutable states. The applier changes it inside a write section; any thread may read
/// <see cref="State"/>. A rejected change has no effect. Upstream: server/auth/store.go.
/// </summary>
public sealed class AuthStore
{
    /// <summary>
    /// Maximum length of a user's or role's name in bytes. Names are keys in bbolt, and etcd crashes if a request has a
    /// longer one.
    /// </summary>
    public const int NameBytesMax = Bbolt.BboltLimits.KeyBytesMax;

    private Backend _backend;
    private volatile AuthState _state;

    /// <summary>Reads the store. In a new backend it first writes the revision, as etcd does.</summary>
    /// <exception cref="CorruptionException">A record is damaged.</exception>
    public AuthStore(Backend backend)
    {
        _backend = backend;
        if (backend.Get(BucketId.Auth, "authRevision"u8) is null)
        {
            using (backend.EnterWrite())
            {
                WriteRevision(1);
            }

            backend.Commit();
        }

        _state = Read(backend);
    }

    /// <summary>The current state; each change replaces it.</summary>
    public AuthState State => _state;

    /// <summary>Switches to the content of another backend. Called by the applier.</summary>
    /// <exception cref="CorruptionException">A record is damaged.</exception>
    public void Replace(Backend backend)
    {
        _state = Read(backend);
        _backend = backend;
    }

    public AuthStatus Enable()
    {
        if (_state.IsEnabled)
        {
            return AuthStatus.Ok;
        }

        if (_state.FindUser(AuthUser.Root) is not { } root)
        {
            return AuthStatus.RootUserNotExist;
        }

        if (!root.IsRoot)
        {
            return AuthStatus.RootRoleNotExist;
        }

        _backend.Put(BucketId.Auth, "authEnabled"u8, [1]);
        _state = new AuthState(isEnabled: true, _state.Revision, _state.Users, _state.Roles);
        return AuthStatus.Ok;
    }

    /// <summary>Turns auth off; false if it was off already, so that nothing changed.</summary>
    public bool Disable()
    {
        if (!_state.IsEnabled)
        {
            return false;
        }

        _backend.Put(BucketId.Auth, "authEnabled"u8, [0]);
        WriteRevision(_state.Revision + 1);
        _state = new AuthState(isEnabled: false, _state.Revision + 1, _state.Users, _state.Roles);
        return true;
    }

    /// <param name="name">The user's name.</param>
    /// <param name="password">The bcrypt hash; ignored for a user without password.</param>
    /// <param name="options">Null means no options.</param>
    public AuthStatus AddUser(ReadOnlySpan<byte> name, ReadOnlySpan<byte> password, AuthUserOptions? options)
    {
        if (CheckName(name, AuthStatus.UserEmpty) is var wrong && wrong != AuthStatus.Ok)
        {
            return wrong;
        }

        if (_state.FindUser(name) is not null)
        {
            return AuthStatus.UserAlreadyExists;
        }

        options ??= AuthUserOptions.None;
        Put(new AuthUser(name.ToArray(), options.NoPassword ? [] : password.ToArray(), [], options));
        return AuthStatus.Ok;
    }

    public AuthStatus DeleteUser(ReadOnlySpan<byte> name)
    {
        if (_state.IsEnabled && name.SequenceEqual(AuthUser.Root))
        {
            return AuthStatus.InvalidManagement;
        }

        if (_state.FindUser(name) is not { } user)
        {
            return AuthStatus.UserNotFound;
        }

        _backend.Delete(BucketId.AuthUsers, name);
        var users = CopyOf(_state.Users);
        users.Remove(user.Name);
        Advance(users, _state.Roles);
        return AuthStatus.Ok;
    }

    /// <summary>Replaces a user's password hash. A user without password stays without one.</summary>
    public AuthStatus ChangePassword(ReadOnlySpan<byte> name, ReadOnlySpan<byte> password)
    {
        if (_state.FindUser(name) is not { } user)
        {
            return AuthStatus.UserNotFound;
        }

        Put(user with { Password = user.HasNoPassword ? [] : password.ToArray() });
        return AuthStatus.Ok;
    }

    /// <summary>If the user already has the role, nothing happens, and the revision stays the same.</summary>
    public AuthStatus GrantRole(ReadOnlySpan<byte> name, ReadOnlySpan<byte> role)
    {
        if (_state.FindUser(name) is not { } user)
        {
            return AuthStatus.UserNotFound;
        }

        // Role root need not exist.
        if (!role.SequenceEqual(AuthUser.Root) && _state.FindRole(role) is null)
        {
            return AuthStatus.RoleNotFound;
        }

        if (!user.HasRole(role))
        {
            byte[][] roles = [.. user.Roles, role.ToArray()];
            Array.Sort(roles, KeyComparer.Instance);
            Put(user with { Roles = roles });
        }

        return AuthStatus.Ok;
    }

    public AuthStatus RevokeRole(ReadOnlySpan<byte> name, ReadOnlySpan<byte> role)
    {
        if (_state.IsEnabled && name.SequenceEqual(AuthUser.Root) && role.SequenceEqual(AuthUser.Root))
        {
            return AuthStatus.InvalidManagement;
        }

        if (_state.FindUser(name) is not { } user)
        {
            return AuthStatus.UserNotFound;
        }

        if (!user.HasRole(role))
        {
            return AuthStatus.RoleNotGranted;
        }

        Put(user with { Roles = Without(user.Roles, role) });
        return AuthStatus.Ok;
    }

    public AuthStatus AddRole(ReadOnlySpan<byte> name)
    {
        if (CheckName(name, AuthStatus.RoleEmpty) is var wrong && wrong != AuthStatus.Ok)
        {
            return wrong;
        }

        if (_state.FindRole(name) is not null)
        {
            return AuthStatus.RoleAlreadyExists;
        }

        Put(new AuthRole(name.ToArray(), []));
        return AuthStatus.Ok;
    }

    /// <summary>Deletes a role and takes it from all users.</summary>
    public AuthStatus DeleteRole(ReadOnlySpan<byte> name)
    {
        if (_state.IsEnabled && name.SequenceEqual(AuthUser.Root))
        {
            return AuthStatus.InvalidManagement;
        }

        if (_state.FindRole(name) is not { } role)
        {
            return AuthStatus.RoleNotFound;
        }

        _backend.Delete(BucketId.AuthRoles, name);
        var users = CopyOf(_state.Users);
        foreach (var (userName, known) in _state.Users)
        {
            if (known.User.HasRole(name))
            {
                var user = known.User with { Roles = Without(known.User.Roles, name) };
                _backend.Put(BucketId.AuthUsers, userName, AuthRecord.Encode(user));
                users[userName] = new KnownUser(user);
            }
        }

        var roles = CopyOf(_state.Roles);
        roles.Remove(role.Name);
        Advance(users, roles);
        return AuthStatus.Ok;
    }

    /// <param name="name">The role's name.</param>
    /// <param name="permission">Null if the request has none.</param>
    public AuthStatus GrantPermission(ReadOnlySpan<byte> name, AuthPermission? permission)
    {
        if (permission is null)
        {
            return AuthStatus.PermissionNotGiven;
        }

        if (!AuthPermission.IsValidRange(permission.Key, permission.RangeEnd))
        {
            return AuthStatus.InvalidManagement;
        }

        if (_state.FindRole(name) is not { } role)
        {
            return AuthStatus.RoleNotFound;
        }

        // Only the first permission with this key is compared; one with the same range after it is not found.
        var permissions = role.Permissions.ToList();
        var index = permissions.FindIndex(held => held.Key.AsSpan().SequenceCompareTo(permission.Key) >= 0);
        if (index >= 0 && permissions[index].HasRange(permission.Key, permission.RangeEnd))
        {
            permissions[index] = permissions[index] with { Type = permission.Type };
        }
        else
        {
            permissions.Add(permission);
            PatternSort<AuthPermission, PermissionOrder>.Sort(CollectionsMarshal.AsSpan(permissions), default);
        }

        Put(role with { Permissions = permissions });
        return AuthStatus.Ok;
    }

    public AuthStatus RevokePermission(ReadOnlySpan<byte> name, ReadOnlySpan<byte> key, ReadOnlySpan<byte> rangeEnd)
    {
        if (_state.FindRole(name) is not { } role)
        {
            return AuthStatus.RoleNotFound;
        }

        var left = new List<AuthPermission>();
        foreach (var permission in role.Permissions)
        {
            if (!permission.HasRange(key, rangeEnd))
            {
                left.Add(permission);
            }
        }

        if (left.Count == role.Permissions.Count)
        {
            return AuthStatus.PermissionNotGranted;
        }

        Put(role with { Permissions = left });
        return AuthStatus.Ok;
    }

    /// <summary>Decides about a login whose password was already checked: whether the user may get a token.</summary>
    public AuthStatus Authenticate(ReadOnlySpan<byte> name) =>
        !_state.IsEnabled ? AuthStatus.AuthNotEnabled
        : _state.FindUser(name) is null or { HasNoPassword: true } ? AuthStatus.AuthFailed
        : AuthStatus.Ok;

    /// <summary>Returns the state that a backend has.</summary>
    internal static AuthState Read(Backend backend)
    {
        var users = new Dictionary<byte[], KnownUser>(KeyComparer.Instance);
        foreach (var (name, record) in backend.Scan(BucketId.AuthUsers))
        {
            users[name] = new KnownUser(AuthRecord.DecodeUser(record));
        }

        var roles = new Dictionary<byte[], AuthRole>(KeyComparer.Instance);
        foreach (var (name, record) in backend.Scan(BucketId.AuthRoles))
        {
            roles[name] = AuthRecord.DecodeRole(record);
        }

        var revision = backend.Get(BucketId.Auth, "authRevision"u8) is { Length: sizeof(ulong) } bytes
            ? BinaryPrimitives.ReadUInt64BigEndian(bytes)
            : 0;
        return new AuthState(backend.Get(BucketId.Auth, "authEnabled"u8) is [1], revision, users, roles);
    }

    private static AuthStatus CheckName(ReadOnlySpan<byte> name, AuthStatus empty) =>
        name.IsEmpty ? empty : name.Length > NameBytesMax ? AuthStatus.InvalidManagement : AuthStatus.Ok;

    private static Dictionary<byte[], T> CopyOf<T>(Dictionary<byte[], T> source) =>
        new(source, KeyComparer.Instance);

    private static byte[][] Without(IReadOnlyList<byte[]> roles, ReadOnlySpan<byte> role)
    {
        var left = new List<byte[]>(roles.Count);
        foreach (var held in roles)
        {
            if (!role.SequenceEqual(held))
            {
                left.Add(held);
            }
        }

        return [.. left];
    }

    private void Put(AuthUser user)
    {
        _backend.Put(BucketId.AuthUsers, user.Name, AuthRecord.Encode(user));
        var users = CopyOf(_state.Users);
        users[user.Name] = new KnownUser(user);
        Advance(users, _state.Roles);
    }

    private void Put(AuthRole role)
    {
        _backend.Put(BucketId.AuthRoles, role.Name, AuthRecord.Encode(role));
        var roles = CopyOf(_state.Roles);
        roles[role.Name] = role;
        var users = CopyOf(_state.Users);
        foreach (var (name, known) in _state.Users)
        {
            if (known.User.HasRole(role.Name))
            {
                users[name] = new KnownUser(known.User);
            }
        }

        Advance(users, roles);
    }

    private void Advance(Dictionary<byte[], KnownUser> users, Dictionary<byte[], AuthRole> roles)
    {
        WriteRevision(_state.Revision + 1);
        _state = new AuthState(_state.IsEnabled, _state.Revision + 1, users, roles);
    }

    private void WriteRevision(ulong revision)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, revision);
        _backend.Put(BucketId.Auth, "authRevision"u8, bytes);
    }
}
