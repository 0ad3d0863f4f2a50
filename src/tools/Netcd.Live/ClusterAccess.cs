using Netcd.Base;
using Netcd.Client;
using Netcd.Inspect.Access;
using Netcd.Inspect.Reading;

namespace Netcd.Live;

/// <summary>Reads the leases, users and roles of a running cluster. Its methods throw the client's errors.</summary>
public sealed class ClusterAccess(ClusterReader cluster) : IAccessReader
{
    private EtcdClient Client => cluster.Client;

    public async Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellation) =>
        [.. (await Client.Leases.LeasesAsync(cancellation)).Leases.Select(static lease => lease.ID)];

    public async Task<LeaseFacts?> FindLeaseAsync(long id, int keysMax, CancellationToken cancellation)
    {
        var lease = await Client.Leases.TimeToLiveAsync(id, withKeys: keysMax > 0, cancellation);
        return lease is { TTL: < 0, GrantedTTL: 0 } ? null : new LeaseFacts(
            lease.GrantedTTL,
            Math.Max(0, lease.TTL),
            [.. lease.Keys.Select(static key => key.Memory).Order(KeyComparer.Instance).Take(keysMax)]);
    }

    // It does not ask whether logins are enabled, because that request ends members of etcd 3.4.
    public async Task<Accounts> ReadAccountsAsync(int limit, CancellationToken cancellation)
    {
        var userNames = (await Client.Auth.UserListAsync(cancellation)).Users;
        var roleNames = (await Client.Auth.RoleListAsync(cancellation)).Roles;
        List<(string, IReadOnlyList<string>)> users = [];
        foreach (var name in userNames.Take(limit))
        {
            users.Add((name, (await Client.Auth.UserGetAsync(name, cancellation)).Roles));
        }

        List<(string, IReadOnlyList<(string, KeySpan)>)> roles = [];
        foreach (var name in roleNames.Take(limit))
        {
            var permissions = (await Client.Auth.RoleGetAsync(name, cancellation)).Perm.Select(static one =>
                ($"{one.PermType}".ToLowerInvariant(), new KeySpan(one.Key.Memory, one.RangeEnd.Memory)));
            roles.Add((name, [.. permissions]));
        }

        return new Accounts(users, roles, userNames.Count + roleNames.Count - users.Count - roles.Count);
    }
}
