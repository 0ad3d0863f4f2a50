using Netcd.Proto.EtcdServer;
using Netcd.Proto.Lock;
using static Netcd.Load.Neighbours.Requests;

namespace Netcd.Load.Neighbours;

/// <summary>Rows with many leases, or with many keys on one lease.</summary>
internal static class LeaseRows
{
    // No lease that the server numbers itself has such a small id.
    private const long LargeLease = 1;
    private const int LongSeconds = 3600;

    public static NeighbourRow[] All =>
    [
        new("puts 50 times as a user to a lease with {0} keys", 100_000, scene =>
            scene.ConnectAs("user").CallMany("KV/Put", 50, 50, number => Put(Key(number), 1, LargeLease)))
        {
            HasAuth = true, Prepare = AttachKeysForUser,
        },
        new("lists the {0} keys of a lease 10 times", 100_000, scene => ListKeys(scene, scene.Connect()))
        {
            Prepare = AttachKeys,
        },
        new("lists the {0} keys of a lease 10 times as a user", 100_000, scene =>
            ListKeys(scene, scene.ConnectAs("user")))
        {
            HasAuth = true, Prepare = AttachKeysForUser,
        },
        new("revokes a lease with {0} keys", 100_000, scene =>
            scene.Connect().Call("Lease/LeaseRevoke", new LeaseRevokeRequest { ID = LargeLease }))
        {
            Prepare = AttachKeys, ConsumesState = true,
        },
        new("lists {0} leases 10 times", 100_000, scene => scene.Connect()
            .CallMany("Lease/LeaseLeases", 10, 10, _ => new LeaseLeasesRequest()).ExpectBytes(scene.Size))
        {
            Prepare = GrantMany,
        },
        .. new NeighbourRow("sends {0} renewals on one stream", 262_144, FloodRenewals).AndProxied(),
        new("queues {0} waiters on one lock and leaves", 2000, QueueOnLock) { Prepare = GrantMany },
    ];

    private static void GrantMany(Scene scene) => scene.Connect().CallMany(
        "Lease/LeaseGrant", scene.Size, 1000, number => new LeaseGrantRequest { ID = number + 1, TTL = LongSeconds });

    // Each waiter has a lease of its own, and adds a key.
    private static void QueueOnLock(Scene scene)
    {
        var (waiters, observer) = (scene.Connect(), scene.Connect());
        for (var lease = 1; lease <= scene.Size; lease++)
        {
            waiters.Start("/v3lockpb.Lock/Lock", new LockRequest { Name = Bytes($"{Written}lock"), Lease = lease });
        }

        waiters.Flush();
        var count = new RangeRequest(List(Written)) { CountOnly = true };
        while (RangeResponse.Parser.ParseFrom(observer.Call("KV/Range", count).Last).Count < scene.Size)
        {
            Thread.Sleep(50);
        }
    }

    private static void AttachKeys(Scene scene)
    {
        var connection = scene.ConnectToMember();
        Fill(connection, scene.Size, 1, Grant(connection, LongSeconds, LargeLease));
    }

    private static void AttachKeysForUser(Scene scene)
    {
        AttachKeys(scene);
        AddUser(scene.Connect(), "user");
        scene.Connect().Call("Auth/RoleGrantPermission", Permit("user", Stored));
    }

    private static void ListKeys(Scene scene, RawConnection connection) => connection
        .CallMany("Lease/LeaseTimeToLive", 10, 10, _ => new LeaseTimeToLiveRequest { ID = LargeLease, Keys = true })
        .ExpectBytes(scene.Size);

    private static void FloodRenewals(Scene scene)
    {
        var connection = scene.Connect();

        // A proxy answers only when it renews the lease itself, after a third of this time.
        var request = new LeaseKeepAliveRequest { ID = Grant(connection, 6) };
        var stream = connection.Open("Lease/LeaseKeepAlive");
        for (var number = 0; number < scene.Size; number++)
        {
            connection.Send(stream, request);
        }

        connection.Receive(stream, scene.Size);
        LoadException.ThrowUnless(LeaseKeepAliveResponse.Parser.ParseFrom(stream.Last).TTL > 0, "the lease is gone");
    }
}
