using Google.Protobuf;
using Netcd.Base;
using Netcd.Conformance.Differential;
using Netcd.Proto.Auth;
using Netcd.Proto.Election;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Lock;
using static Netcd.Conformance.Infrastructure.V3Client;

namespace Netcd.Conformance.Wire;

/// <summary>
/// Generates requests for every method. None ends a member of etcd 3.5.30, changes the members, waits for ever, or
/// takes the login from root or alice.
/// </summary>
internal sealed class WireRequests(Prng prng)
{
    /// <summary>An election that always has a leader. Its key sorts before all that are deleted.</summary>
    public const string Election = "!election";

    private static readonly string[] Hashes = ["", "QR==", "QUJD", "QUJD RA==", "QUJD\nRA==", "QQ", "=", "QQ==QQ=="];

    public static IReadOnlyList<string> Users { get; } = ["alice", "u1", "u2", ""];

    public static IReadOnlyList<string> Roles { get; } = ["r0", "r1", "r2", ""];

    public RequestGenerator Keys { get; } = new(prng);

    /// <summary>Returns a request that may change the state, or whose answer differs between members.</summary>
    public (string Method, IMessage Request) Any() => prng.Next(100) switch
    {
        < 72 => OfKeys(),
        < 88 => OfUsers(),
        < 94 => OfLocks(),
        < 97 => OfMembers(),
        _ => Read(),
    };

    /// <summary>Returns a request that changes nothing, and that equal members answer alike.</summary>
    public (string Method, IMessage Request) Read() => prng.Next(40) switch
    {
        0 => ("UserGet", new AuthUserGetRequest { Name = Pick(Users) }),
        1 => ("RoleGet", new AuthRoleGetRequest { Role = Pick(Roles) }),
        2 => ("UserList", new AuthUserListRequest()),
        3 => ("RoleList", new AuthRoleListRequest()),
        4 => ("AuthStatus", new AuthStatusRequest()),
        5 => ("MemberList", new MemberListRequest { Linearizable = prng.Percent(50) }),
        6 => ("Leader", new LeaderRequest { Name = Bytes(prng.Percent(50) ? Election : "none") }),
        7 => ("Observe", new LeaderRequest { Name = Bytes(Election) }),
        8 => ("LeaseKeepAlive", new LeaseKeepAliveRequest { ID = Lease() }),
        9 or 10 => ("Watch", Watch()),
        _ => ReadOfKeys(),
    };

    private (string, IMessage) OfKeys()
    {
        var (path, request) = Keys.Next();
        return (path[(path.LastIndexOf('/') + 1)..], request);
    }

    private (string, IMessage) ReadOfKeys()
    {
        while (true)
        {
            var (method, request) = OfKeys();
            if (request is RangeRequest or LeaseTimeToLiveRequest or LeaseLeasesRequest or AlarmRequest
                || (request is TxnRequest txn && txn.Success.Concat(txn.Failure).All(one => one.RequestRange is not null)))
            {
                return (method, request);
            }
        }
    }

    private (string, IMessage) OfUsers() => prng.Next(14) switch
    {
        0 => ("UserAdd", new AuthUserAddRequest
        {
            Name = Pick(Users), Password = "pw", HashedPassword = Pick(Hashes),
            Options = prng.Percent(70) ? new UserAddOptions { NoPassword = prng.Percent(50) } : null,
        }),
        1 => ("UserDelete", new AuthUserDeleteRequest { Name = Stranger() }),
        2 => ("UserChangePassword", new AuthUserChangePasswordRequest
        {
            Name = Stranger(), Password = prng.Percent(20) ? "pw" : "", HashedPassword = Pick(Hashes),
        }),
        3 or 4 => ("UserGrantRole", new AuthUserGrantRoleRequest { User = Pick(Users), Role = Pick(Roles) }),
        5 => ("UserRevokeRole", new AuthUserRevokeRoleRequest { Name = Pick(Users), Role = Pick(Roles) }),
        6 or 7 => ("RoleAdd", new AuthRoleAddRequest { Name = Pick(Roles) }),
        8 when prng.Percent(30) => ("RoleDelete", new AuthRoleDeleteRequest { Role = Pick(Roles) }),
        9 => ("RoleRevokePermission", new AuthRoleRevokePermissionRequest
        {
            Role = Pick(Roles), Key = Key(), RangeEnd = RangeEnd(),
        }),
        10 when prng.Percent(30) => ("Authenticate", new AuthenticateRequest { Name = Pick(Users), Password = "pw" }),
        _ => ("RoleGrantPermission", new AuthRoleGrantPermissionRequest
        {
            Name = Pick(Roles),
            Perm = prng.Percent(95)
                ? new Permission { PermType = (Permission.Types.Type)prng.Next(-1, 3), Key = Key(), RangeEnd = RangeEnd() }
                : null,
        }),
    };

    // Each name belongs to one lease, so that no call has to wait for another.
    private (string, IMessage) OfLocks()
    {
        var lease = Lease();
        var name = Bytes($"b{lease}");
        var key = Bytes($"b{lease}/{lease:x}");
        var leader = new LeaderKey { Name = name, Key = key, Lease = lease, Rev = Keys.Revision + prng.Next(9) };
        return prng.Next(5) switch
        {
            0 => ("Lock", new LockRequest { Name = name, Lease = lease }),
            1 => ("Unlock", new UnlockRequest { Key = key }),
            2 => ("Campaign", new CampaignRequest { Name = name, Lease = lease, Value = Key() }),
            3 => ("Proclaim", new ProclaimRequest { Leader = prng.Percent(90) ? leader : null, Value = Key() }),
            _ => ("Resign", new ResignRequest { Leader = prng.Percent(90) ? leader : null }),
        };
    }

    private (string, IMessage) OfMembers() => prng.Next(12) switch
    {
        0 => ("MemberAdd", new MemberAddRequest { PeerURLs = { "http://a:1", "no URL" }, IsLearner = true }),
        1 => ("MemberRemove", new MemberRemoveRequest { ID = 77 }),
        2 => ("MemberUpdate", new MemberUpdateRequest { ID = 77, PeerURLs = { "http://127.0.0.1:1" } }),
        3 => ("MemberPromote", new MemberPromoteRequest { ID = 77 }),
        4 => ("MoveLeader", new MoveLeaderRequest { TargetID = 77 }),
        5 => ("Downgrade", new DowngradeRequest { Version = "3.1" }),
        6 => ("Hash", new HashRequest()),
        7 => ("RangeStream", new RangeRequest { Key = Key(), RangeEnd = RangeEnd(), Limit = prng.Next(3) }),
        8 when prng.Percent(10) => ("Defragment", new DefragmentRequest()),
        9 when prng.Percent(10) => ("Snapshot", new SnapshotRequest()),
        10 => ("Alarm", new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Deactivate, MemberID = 77, Alarm = AlarmType.Corrupt,
        }),
        _ => ("Status", new StatusRequest()),
    };

    private WatchRequest Watch()
    {
        var create = new WatchCreateRequest
        {
            Key = Key(), RangeEnd = prng.Percent(50) ? ByteString.Empty : Bytes("z"), PrevKv = prng.Percent(50),
            WatchId = prng.Next(3), Fragment = prng.Percent(20),
        };
        create.Filters.AddRange(Enumerable.Range(0, prng.Next(3)).Select(kind => (WatchCreateRequest.Types.FilterType)kind));
        return new WatchRequest { CreateRequest = create };
    }

    private string Pick(IReadOnlyList<string> items) => items[prng.Next(items.Count)];

    private string Stranger() => Users[prng.Next(1, Users.Count - 1)];

    private long Lease() => prng.Next(1, 6);

    private ByteString Key() => Bytes(((char)('a' + prng.Next(6))).ToString());

    private ByteString RangeEnd() => prng.Next(4) switch
    {
        0 => ByteString.Empty,
        1 => ByteString.CopyFrom(0),
        2 => Bytes("z"),
        _ => Key(),
    };
}
