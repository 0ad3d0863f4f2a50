using Google.Protobuf;
using Netcd.Base;
using Netcd.Inspect.Access;
using Netcd.Inspect.Reading;
using Netcd.Store.Auth;
using Netcd.Store.Schema;
using Netcd.Store.Storage;

namespace Netcd.Offline.Reading;

/// <summary>The leases, users and roles in a file, which it reads once. Thread safe.</summary>
internal sealed class StoredAccess(IStoreReader keys, Backend backend) : IAccessReader
{
    private readonly Lazy<(Dictionary<long, long> Leases, AuthState Auth)> _content = new(() => Read(backend));

    public Task<IReadOnlyList<long>> ListLeasesAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<long>>([.. _content.Value.Leases.Keys]);

    public async Task<LeaseFacts?> FindLeaseAsync(long id, int keysMax, CancellationToken cancellation) =>
        !_content.Value.Leases.TryGetValue(id, out var seconds) ? null : new LeaseFacts(
            seconds,
            RemainingSeconds: null,
            await keys.ReadKeysAsync(KeySpan.All, 0, withValues: false, cancellation).Where(key => key.Lease == id)
                .Select(static key => key.Key).Take(keysMax).ToListAsync(cancellation));

    public Task<Accounts> ReadAccountsAsync(int limit, CancellationToken cancellation)
    {
        var auth = _content.Value.Auth;
        var (userNames, roleNames) = (auth.UserNames(), auth.RoleNames());
        List<(string, IReadOnlyList<string>)> users =
        [
            .. userNames.Take(limit).Select(name =>
                (Text(name), (IReadOnlyList<string>)[.. auth.FindUser(name)?.Roles.Select(Text) ?? []])),
        ];
        List<(string, IReadOnlyList<(string, KeySpan)>)> roles =
            [.. roleNames.Take(limit).Select(name => (Text(name), PermissionsOf(auth.FindRole(name))))];
        return Task.FromResult(
            new Accounts(users, roles, userNames.Count + roleNames.Count - users.Count - roles.Count)
            {
                IsEnabled = auth.IsEnabled,
            });
    }

    private static string Text(byte[] name) => VisibleText.Of(name);

    private static IReadOnlyList<(string, KeySpan)> PermissionsOf(AuthRole? role) =>
    [
        .. role?.Permissions.Select(static one =>
            ($"{one.Type}".ToLowerInvariant(), new KeySpan(one.Key, one.RangeEnd))) ?? [],
    ];

    private static (Dictionary<long, long>, AuthState) Read(Backend backend)
    {
        try
        {
            var leases = new Dictionary<long, long>();
            foreach (var record in backend.Scan(BucketId.Lease))
            {
                var lease = Proto.Lease.Lease.Parser.ParseFrom(record.Value);
                leases[lease.ID] = lease.TTL;
            }

            return (leases, new AuthStore(backend).State);
        }
        catch (Exception problem) when (FileReader.IsExpected(problem) || problem is InvalidProtocolBufferException)
        {
            throw new StoreReadException(problem.Message, problem);
        }
    }
}
