using System.Collections.Immutable;
using Google.Protobuf;
using Netcd.Grpc;
using Netcd.Proto.Auth;
using Netcd.Proto.EtcdServer;

namespace Netcd.Simulation.Model;

/// <summary>Users and roles after one entry. Source: server/auth/store.go.</summary>
internal sealed record ModelAuth
{
    public const string Root = "root";

    private static readonly ImmutableSortedSet<string> NoRoles = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    public bool IsEnabled { get; private init; }

    public ulong Revision { get; private init; } = 1;

    /// <summary>The entry that has last switched authentication off.</summary>
    public int DisabledAt { get; private init; }

    public ImmutableSortedDictionary<string, ModelUser> Users { get; private init; } =
        ImmutableSortedDictionary.Create<string, ModelUser>(StringComparer.Ordinal);

    public ImmutableSortedDictionary<string, ImmutableList<Permission>> Roles { get; private init; } =
        ImmutableSortedDictionary.Create<string, ImmutableList<Permission>>(StringComparer.Ordinal);

    private ModelAuth Next => this with { Revision = Revision + 1 };

    /// <summary>Whether the token of a login is still valid. It ends with its user, its password, and authentication itself.</summary>
    public bool Accepts(string name, int loginIndex) =>
        Users.TryGetValue(name, out var user) && user.PasswordSetAt < loginIndex && DisabledAt < loginIndex;

    /// <summary>Returns the state after a request, and the answer.</summary>
    /// <param name="request">The request.</param>
    /// <param name="index">Its entry.</param>
    /// <param name="password">The password whose hash is in the request.</param>
    public (ModelAuth State, ModelAnswer Answer) Apply(IMessage request, int index, string? password) => request switch
    {
        AuthEnableRequest => IsEnabled ? Done(this, new AuthEnableResponse())
            : !Users.TryGetValue(Root, out var root) ? Refused(ModelErrors.NoRootUser)
            : !root.Roles.Contains(Root) ? Refused(ModelErrors.NoRootRole)
            : Done(this with { IsEnabled = true }, new AuthEnableResponse()),
        AuthDisableRequest => Done(IsEnabled ? Next with { IsEnabled = false, DisabledAt = index } : this, new AuthDisableResponse()),
        AuthStatusRequest => Done(this, new AuthStatusResponse { Enabled = IsEnabled, AuthRevision = Revision }),
        AuthUserListRequest => Done(this, new AuthUserListResponse { Users = { Users.Keys } }),
        AuthRoleListRequest => Done(this, new AuthRoleListResponse { Roles = { Roles.Keys } }),

        AuthUserAddRequest add => Users.ContainsKey(add.Name)
            ? Refused(ModelErrors.UserExists)
            : Done(With(add.Name, new ModelUser(add.Options?.NoPassword == true ? null : password, index, NoRoles)), new AuthUserAddResponse()),
        AuthUserDeleteRequest { Name: Root } or AuthRoleDeleteRequest { Role: Root } or AuthUserRevokeRoleRequest { Name: Root, Role: Root }
            when IsEnabled => Refused(ModelErrors.InvalidManagement),
        AuthUserDeleteRequest delete => OfUser(delete.Name, _ => Done(Next with { Users = Users.Remove(delete.Name) }, new AuthUserDeleteResponse())),
        AuthUserGetRequest get => OfUser(get.Name, user => Done(this, new AuthUserGetResponse { Roles = { user.Roles } })),
        AuthUserChangePasswordRequest change => OfUser(change.Name, user => Done(
            With(change.Name, user with { Password = user.Password is null ? null : password, PasswordSetAt = index }),
            new AuthUserChangePasswordResponse())),
        AuthUserGrantRoleRequest grant => OfUser(grant.User, user => grant.Role != Root && !Roles.ContainsKey(grant.Role)
            ? Refused(ModelErrors.RoleNotFound)
            : Done(
                user.Roles.Contains(grant.Role) ? this : With(grant.User, user with { Roles = user.Roles.Add(grant.Role) }),
                new AuthUserGrantRoleResponse())),
        AuthUserRevokeRoleRequest revoke => OfUser(revoke.Name, user => user.Roles.Contains(revoke.Role)
            ? Done(With(revoke.Name, user with { Roles = user.Roles.Remove(revoke.Role) }), new AuthUserRevokeRoleResponse())
            : Refused(ModelErrors.RoleNotGranted)),

        AuthRoleAddRequest add => Roles.ContainsKey(add.Name) ? Refused(ModelErrors.RoleExists) : Done(With(add.Name, []), new AuthRoleAddResponse()),
        AuthRoleDeleteRequest delete => OfRole(delete.Role, _ => Done(Without(delete.Role), new AuthRoleDeleteResponse())),
        AuthRoleGetRequest get => OfRole(get.Role, granted => Done(this, new AuthRoleGetResponse
        {
            Perm = { get.Role == Root ? [new Permission { PermType = Permission.Types.Type.Readwrite, RangeEnd = ModelRange.Zero }] : granted },
        })),
        AuthRoleGrantPermissionRequest grant => OfRole(grant.Name, granted =>
            Done(With(grant.Name, Grant(granted, grant.Perm)), new AuthRoleGrantPermissionResponse())),
        AuthRoleRevokePermissionRequest revoke => OfRole(revoke.Role, granted =>
            granted.RemoveAll(one => one.Key == revoke.Key && one.RangeEnd == revoke.RangeEnd) is var left && left.Count < granted.Count
                ? Done(With(revoke.Role, left), new AuthRoleRevokePermissionResponse())
                : Refused(ModelErrors.PermissionNotGranted)),
        _ => throw new NotSupportedException($"the model does not know {request.Descriptor.Name}"),
    };

    private static (ModelAuth, ModelAnswer) Done(ModelAuth state, IMessage response) => (state, ModelAnswer.Of(response));

    // etcd looks only at the first permission with the key, so a range may be listed twice.
    private static ImmutableList<Permission> Grant(ImmutableList<Permission> granted, Permission permission)
    {
        var first = granted.FindIndex(one => one.Key == permission.Key);
        return first >= 0 && granted[first].RangeEnd == permission.RangeEnd
            ? granted.SetItem(first, permission)
            : granted.Insert(granted.Count(one => ModelRange.Order(one.Key, permission.Key) <= 0), permission);
    }

    private (ModelAuth, ModelAnswer) Refused(Status status) => (this, new ModelAnswer(status));

    private (ModelAuth, ModelAnswer) OfUser(string name, Func<ModelUser, (ModelAuth, ModelAnswer)> then) =>
        Users.TryGetValue(name, out var user) ? then(user) : Refused(ModelErrors.UserNotFound);

    private (ModelAuth, ModelAnswer) OfRole(string name, Func<ImmutableList<Permission>, (ModelAuth, ModelAnswer)> then) =>
        Roles.TryGetValue(name, out var granted) ? then(granted) : Refused(ModelErrors.RoleNotFound);

    private ModelAuth With(string name, ModelUser user) => Next with { Users = Users.SetItem(name, user) };

    private ModelAuth With(string role, ImmutableList<Permission> granted) => Next with { Roles = Roles.SetItem(role, granted) };

    private ModelAuth Without(string role) => Next with
    {
        Roles = Roles.Remove(role),
        Users = Users.SetItems(Users.Select(user => KeyValuePair.Create(user.Key, user.Value with { Roles = user.Value.Roles.Remove(role) }))),
    };
}
