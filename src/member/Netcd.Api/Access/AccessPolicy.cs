namespace Netcd.Api.Access;

/// <summary>
/// The rule for who may call each method. There is no default rule: a method without a line here does not compile.
/// </summary>
internal static class AccessPolicy
{
    // Disable the warning about numbers without a name. The warning about a missing method stays enabled, as an error.
#pragma warning disable CS8524
    public static AccessRule Of(Rpc rpc) => rpc switch
    {
        Rpc.KvRange => AccessRule.Keys,
        Rpc.KvRangeStream => AccessRule.Keys,
        Rpc.KvPut => AccessRule.Applied,
        Rpc.KvDeleteRange => AccessRule.Applied,
        Rpc.KvTxn => AccessRule.Applied,
        Rpc.KvCompact => AccessRule.Root,

        Rpc.Watch => AccessRule.Keys,

        Rpc.LeaseGrant => AccessRule.User,
        Rpc.LeaseRevoke => AccessRule.User,
        Rpc.LeaseKeepAlive => AccessRule.User,
        Rpc.LeaseTimeToLive => AccessRule.User,
        Rpc.LeaseLeases => AccessRule.User,

        Rpc.MemberAdd => AccessRule.Root,
        Rpc.MemberRemove => AccessRule.Root,
        Rpc.MemberUpdate => AccessRule.Root,
        Rpc.MemberList => AccessRule.User,
        Rpc.MemberPromote => AccessRule.Root,

        // Only root may change alarms. The method itself checks that.
        Rpc.Alarm => AccessRule.User,
        Rpc.Status => AccessRule.User,
        Rpc.Defragment => AccessRule.Root,
        Rpc.Hash => AccessRule.Root,
        Rpc.HashKv => AccessRule.Root,
        Rpc.Snapshot => AccessRule.Root,
        Rpc.MoveLeader => AccessRule.Root,
        Rpc.Downgrade => AccessRule.Root,

        Rpc.Clients => AccessRule.Root,
        Rpc.Erase => AccessRule.Root,

        Rpc.AuthEnable => AccessRule.Applied,
        Rpc.AuthDisable => AccessRule.Applied,
        Rpc.AuthStatus => AccessRule.Applied,
        Rpc.Authenticate => AccessRule.Open,
        Rpc.UserAdd => AccessRule.Applied,
        Rpc.UserGet => AccessRule.Applied,
        Rpc.UserList => AccessRule.Applied,
        Rpc.UserDelete => AccessRule.Applied,
        Rpc.UserChangePassword => AccessRule.Applied,
        Rpc.UserGrantRole => AccessRule.Applied,
        Rpc.UserRevokeRole => AccessRule.Applied,
        Rpc.RoleAdd => AccessRule.Applied,
        Rpc.RoleGet => AccessRule.Applied,
        Rpc.RoleList => AccessRule.Applied,
        Rpc.RoleDelete => AccessRule.Applied,
        Rpc.RoleGrantPermission => AccessRule.Applied,
        Rpc.RoleRevokePermission => AccessRule.Applied,

        // These methods call those above on behalf of the caller, so the rules of those apply.
        Rpc.Lock => AccessRule.Applied,
        Rpc.Unlock => AccessRule.Applied,
        Rpc.Campaign => AccessRule.Applied,
        Rpc.Proclaim => AccessRule.Applied,
        Rpc.Leader => AccessRule.Keys,
        Rpc.Observe => AccessRule.Keys,
        Rpc.Resign => AccessRule.Applied,

        Rpc.HealthCheck => AccessRule.Open,
        Rpc.HealthList => AccessRule.Open,
        Rpc.HealthWatch => AccessRule.Open,
    };
#pragma warning restore CS8524
}
