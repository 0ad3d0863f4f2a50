using Google.Protobuf;
using Netcd.Conformance.Infrastructure;
using Netcd.Grpc.Client;
using Netcd.Proto.EtcdServer;
using Netcd.TestKit;

namespace Netcd.Conformance;

/// <summary>
/// Uses data that real etcd 3.5.30 wrote with authentication on. For every method, both programs must answer a call
/// without a user in the same way, and likewise a call with an unknown token.
/// </summary>
public sealed class AuthFixtureTests
{
    private const int AttemptsMax = 5;

    private static readonly ByteString Key = V3Client.Bytes("/reg/a/0002");

    private static readonly (string Path, IMessage Request)[] Calls =
    [
        ("/etcdserverpb.KV/Range", new RangeRequest { Key = Key }),
        ("/etcdserverpb.KV/Range", new RangeRequest { Key = Key, Serializable = true }),
        ("/etcdserverpb.KV/Range", new RangeRequest()),
        ("/etcdserverpb.KV/Put", new PutRequest { Key = Key }),
        ("/etcdserverpb.KV/Put", new PutRequest()),
        ("/etcdserverpb.KV/Put", new PutRequest { Key = Key, Lease = 99 }),
        ("/etcdserverpb.KV/DeleteRange", new DeleteRangeRequest { Key = Key }),
        ("/etcdserverpb.KV/Txn", new TxnRequest()),
        ("/etcdserverpb.KV/Txn", new TxnRequest { Success = { new RequestOp { RequestTxn = new TxnRequest() } } }),
        ("/etcdserverpb.KV/Txn", new TxnRequest { Compare = { new Compare { Key = Key } } }),
        ("/etcdserverpb.KV/Txn", new TxnRequest { Success = { Operation(new RangeRequest { Key = Key }) } }),
        ("/etcdserverpb.KV/Txn", new TxnRequest { Success = { Operation(new PutRequest { Key = Key }) } }),
        ("/etcdserverpb.KV/Compact", new CompactionRequest { Revision = 1 }),
        ("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { TTL = 100 }),
        ("/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { TTL = 9_000_000_001 }),
        ("/etcdserverpb.Lease/LeaseRevoke", new LeaseRevokeRequest { ID = 1001 }),
        ("/etcdserverpb.Lease/LeaseRevoke", new LeaseRevokeRequest { ID = 5 }),
        ("/etcdserverpb.Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = 1001 }),
        ("/etcdserverpb.Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = 1001, Keys = true }),
        ("/etcdserverpb.Lease/LeaseTimeToLive", new LeaseTimeToLiveRequest { ID = 5, Keys = true }),
        ("/etcdserverpb.Lease/LeaseLeases", new LeaseLeasesRequest()),
        ("/etcdserverpb.Cluster/MemberList", new MemberListRequest()),
        ("/etcdserverpb.Cluster/MemberList", new MemberListRequest { Linearizable = true }),
        ("/etcdserverpb.Cluster/MemberAdd", new MemberAddRequest { PeerURLs = { "http://127.0.0.1:1" } }),
        ("/etcdserverpb.Cluster/MemberRemove", new MemberRemoveRequest { ID = 1 }),
        ("/etcdserverpb.Cluster/MemberUpdate", new MemberUpdateRequest { ID = 1, PeerURLs = { "http://127.0.0.1:1" } }),
        ("/etcdserverpb.Cluster/MemberPromote", new MemberPromoteRequest { ID = 1 }),
        ("/etcdserverpb.Maintenance/Alarm", new AlarmRequest()),
        ("/etcdserverpb.Maintenance/Status", new StatusRequest()),
        ("/etcdserverpb.Maintenance/Hash", new HashRequest()),
        ("/etcdserverpb.Maintenance/HashKV", new HashKVRequest()),
        ("/etcdserverpb.Maintenance/MoveLeader", new MoveLeaderRequest { TargetID = 1 }),
        ("/etcdserverpb.Maintenance/Downgrade", new DowngradeRequest { Version = "3.4.0" }),
        ("/etcdserverpb.Maintenance/Defragment", new DefragmentRequest()),
        ("/etcdserverpb.Auth/AuthStatus", new AuthStatusRequest()),
        ("/etcdserverpb.Auth/AuthEnable", new AuthEnableRequest()),
        ("/etcdserverpb.Auth/AuthDisable", new AuthDisableRequest()),
        ("/etcdserverpb.Auth/UserAdd", new AuthUserAddRequest { Name = "u", Password = "p" }),
        ("/etcdserverpb.Auth/UserGet", new AuthUserGetRequest { Name = "alice" }),
        ("/etcdserverpb.Auth/UserList", new AuthUserListRequest()),
        ("/etcdserverpb.Auth/UserDelete", new AuthUserDeleteRequest { Name = "u" }),
        ("/etcdserverpb.Auth/UserChangePassword", new AuthUserChangePasswordRequest { Name = "u", Password = "p" }),
        ("/etcdserverpb.Auth/UserGrantRole", new AuthUserGrantRoleRequest { User = "u", Role = "r" }),
        ("/etcdserverpb.Auth/UserRevokeRole", new AuthUserRevokeRoleRequest { Name = "u", Role = "r" }),
        ("/etcdserverpb.Auth/RoleAdd", new AuthRoleAddRequest { Name = "r" }),
        ("/etcdserverpb.Auth/RoleGet", new AuthRoleGetRequest { Role = "reader" }),
        ("/etcdserverpb.Auth/RoleList", new AuthRoleListRequest()),
        ("/etcdserverpb.Auth/RoleDelete", new AuthRoleDeleteRequest { Role = "r" }),
        ("/etcdserverpb.Auth/RoleGrantPermission", new AuthRoleGrantPermissionRequest { Name = "r" }),
        ("/etcdserverpb.Auth/RoleRevokePermission", new AuthRoleRevokePermissionRequest { Role = "r", Key = Key }),
    ];

    private static readonly CallOptions Limited = new() { Timeout = TimeSpan.FromSeconds(90) };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_without_a_user_are_answered_like_by_etcd(bool withUnknownToken)
    {
        var options = withUnknownToken ? Limited with { Metadata = [new("token", "nobody.517")] } : Limited;
        using var directory = new TemporaryDirectory();
        await using var go = await StartAsync(ServerKind.Go, directory.File("go"));
        await using var netcd = await StartAsync(ServerKind.Netcd, directory.File("netcd"));
        using var goClient = new V3Client(go.ClientUrl);
        using var ourClient = new V3Client(netcd.ClientUrl);
        var differences = new List<string>();
        foreach (var (path, request) in Calls)
        {
            var expected = await AskAsync(goClient, path, request, options);
            var given = await AskAsync(ourClient, path, request, options);

            // As in etcd 3.7, this needs no user.
            if (request is AuthStatusRequest && !withUnknownToken)
            {
                Assert.Equal("OK", given);
                continue;
            }

            if (expected != given)
            {
                differences.Add($"{path} {request}\n  Go:    {expected}\n  netcd: {given}");
            }
        }

        foreach (var (path, request) in new (string, IMessage)[]
        {
            ("/etcdserverpb.Watch/Watch", new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key } }),
            ("/etcdserverpb.Lease/LeaseKeepAlive", new LeaseKeepAliveRequest { ID = 1001 }),
            ("/etcdserverpb.Maintenance/Snapshot", new SnapshotRequest()),
        })
        {
            var expected = await FirstOfAsync(goClient.Channel, path, request, options);
            var given = await FirstOfAsync(ourClient.Channel, path, request, options);
            if (expected != given)
            {
                differences.Add($"{path}\n  Go:    {expected}\n  netcd: {given}");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
        Assert.False(netcd.HasExited);
    }

    private static Task<EtcdServer> StartAsync(ServerKind kind, string directory)
    {
        Directory.CreateDirectory(directory);
        Fixtures.Unpack("etcd-3.5.30-datadir.tar.gz", directory);
        var client = $"http://127.0.0.1:{FreePorts.Take()}";
        return EtcdServer.StartWithAsync(
            kind, client, "--name=fix1", $"--data-dir={directory}/data", $"--listen-client-urls={client}",
            $"--advertise-client-urls={client}", $"--listen-peer-urls=http://127.0.0.1:{FreePorts.Take()}",
            "--initial-advertise-peer-urls=http://127.0.0.1:41380", "--initial-cluster=fix1=http://127.0.0.1:41380");
    }

    /// <summary>
    /// For Defragment, Hash, HashKV and Snapshot, etcd 3.5 returns the auth store's internal text. etcd 3.6, whose
    /// version netcd reports, returns the same text as for all other methods. Upstream: isPermitted in
    /// server/etcdserver/api/v3rpc/maintenance.go.
    /// </summary>
    private static string AsSaidBy36(string answer) => answer switch
    {
        "Unknown: auth: user name is empty" => "InvalidArgument: etcdserver: user name is empty",
        "Unknown: auth: invalid auth token" => "Unauthenticated: etcdserver: invalid auth token",
        _ => answer,
    };

    private static RequestOp Operation(IMessage request) =>
        request is RangeRequest range
            ? new RequestOp { RequestRange = range }
            : new RequestOp { RequestPut = (PutRequest)request };

    // The responses of allowed calls have their own tests.
    private static async Task<string> AskAsync(V3Client client, string path, IMessage request, CallOptions options)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await client.Channel.CallAsync(path, request.ToByteArray(), options);
                return "OK";
            }
            catch (GrpcException outOfTime)
                when (Transient.IsSaidIn(outOfTime.Status.Message) && client.MayRepeat && attempt < AttemptsMax)
            {
                // A call without a user changes nothing, so it can be repeated.
            }
            catch (GrpcException refused)
            {
                return AsSaidBy36($"{refused.Code}: {refused.Status.Message}");
            }
        }
    }

    private static async Task<string> FirstOfAsync(
        GrpcChannel channel, string path, IMessage request, CallOptions options)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(90));
        try
        {
            return path switch
            {
                "/etcdserverpb.Watch/Watch" => await FirstAsync(WatchResponse.Parser, response =>
                    $"created={response.Created} canceled={response.Canceled} {response.CancelReason}"),
                "/etcdserverpb.Lease/LeaseKeepAlive" => await FirstAsync(
                    LeaseKeepAliveResponse.Parser, response => $"{response.ID} {response.TTL}"),
                _ => await FirstAsync(SnapshotResponse.Parser, _ => "OK"),
            };
        }
        catch (GrpcException refused)
        {
            return AsSaidBy36($"{refused.Code}: {refused.Status.Message}");
        }

        async Task<string> FirstAsync<T>(MessageParser<T> parser, Func<T, string> tell)
            where T : IMessage<T>
        {
            using var call = channel.OpenStream(path, parser, options);
            await call.WriteAsync(request, limit.Token);
            if (request is SnapshotRequest)
            {
                call.CompleteWriting();
            }

            await foreach (var response in call.ReadAllAsync(limit.Token))
            {
                return tell(response);
            }

            return "nothing";
        }
    }
}
