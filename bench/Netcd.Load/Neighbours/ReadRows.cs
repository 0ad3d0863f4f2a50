using System.Diagnostics;
using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using static Netcd.Load.Neighbours.Requests;

namespace Netcd.Load.Neighbours;

/// <summary>Rows that read or remove much of the store, or read slowly.</summary>
internal static class ReadRows
{
    private const int Keys = 200_000;
    private const int ValueBytes = 100;
    private const int LargeValueBytes = 20_000;

    // The 3,000 large values fit, but not beside their old versions.
    private static readonly string[] SmallQuota = [$"--quota-backend-bytes={100 << 20}"];

    public static NeighbourRow[] All =>
    [
        .. OnKeys("lists {0} keys 4 times at once", scene => ListAll(scene, List())).AndProxied(),
        OnKeys("lists {0} keys sorted by value 4 times at once", scene => ListAll(scene, new(List())
        {
            SortTarget = RangeRequest.Types.SortTarget.Value, SortOrder = RangeRequest.Types.SortOrder.Descend,
        })),
        OnKeys("lists {0} keys and offers gzip", scene =>
        {
            var connection = scene.Connect(("grpc-encoding", "gzip"), ("grpc-accept-encoding", "gzip"));
            connection.CallMany(1, 1, _ => connection.Start("KV/Range", RequestRows.Gzip(List()), isCompressed: true))
                .ExpectBytes(scene.Size);
        }),
        OnKeys("counts {0} keys 50 times at once", scene =>
        {
            var last = scene.Connect().CallMany("KV/Range", 50, 50, _ => new RangeRequest(List()) { CountOnly = true });
            Expect(RangeResponse.Parser.ParseFrom(last.Last).Count, scene.Size, "keys");
        }),
        OnKeys("deletes {0} keys", scene => Expect(Delete(scene.Connect(), Stored), scene.Size, "keys"))
            with { ConsumesState = true },
        OnKeys("hashes {0} keys 16 times at once", scene =>
            scene.Connect().CallMany("Maintenance/HashKV", 16, 16, _ => new HashKVRequest())),
        new("compacts {0} revisions", Keys, scene => Compact(scene.Connect()))
        {
            Prepare = scene =>
            {
                Fill(scene.Connect(), scene.Size / 2, ValueBytes);
                Delete(scene.Connect(), Stored);
            },
            ConsumesState = true,
        },
        OnKeys("reads 128 ranges of {0} keys in a transaction", scene =>
            scene.Connect().Call("KV/Txn", Txn(128, _ => List())).ExpectBytes(128L * scene.Size * ValueBytes))
            with { SizeMax = 5000 },
        .. new NeighbourRow("reads 64 values of {0} bytes in a transaction", 1 << 20, scene =>
            scene.Connect().Call("KV/Txn", Txn(64, number => Get(Key(number)))).ExpectBytes(64L * scene.Size))
        {
            Prepare = scene => Fill(scene.ConnectToMember(), 64, scene.Size),
        }.AndProxied(),
        new("reads an answer of {0} MiB", 2032, scene =>
            scene.Connect().Call("KV/Txn", Txn(127, _ => List())).ExpectBytes((long)scene.Size * 1_000_000))
        {
            Prepare = scene => Fill(scene.ConnectToMember(), 16, (int)(((long)scene.Size << 20) / (127 * 16))),
        },
        Stalled("a list", "KV/Range", List()),
        // The first range fits into the client's window, and the second does not.
        Stalled("a transaction with two ranges", "KV/Txn",
            Txn(2, number => number == 0 ? Between(0, 5) : Between(10, 110))),
        Stalled("a snapshot", "Maintenance/Snapshot", new SnapshotRequest()),
        new("reads {0} values of 20 kB slowly while it renews its own lease", 2500, ReadSlowly) { Prepare = FillLarge },
    ];

    public static NeighbourRow OnKeys(string name, Action<Scene> act) =>
        new(name, Keys, act) { Prepare = scene => Fill(scene.ConnectToMember(), scene.Size, ValueBytes) };

    private static void FillLarge(Scene scene) => Fill(scene.ConnectToMember(), scene.Size, LargeValueBytes);

    private static void ListAll(Scene scene, RangeRequest request) =>
        scene.Connect().CallMany("KV/Range", 4, 4, _ => request).ExpectBytes((long)scene.Size * ValueBytes);

    private static NeighbourRow Stalled(string what, string method, IMessage request) =>
        new($"stalls {what} while {{0}} values of 20 kB are rewritten", 3000, scene =>
        {
            const int WindowBytes = 256 * 1024;
            var (reader, writer) = (scene.ConnectStalled(WindowBytes), scene.Connect());
            var call = reader.Start(method, request);
            reader.WaitUntil(call, () => call.ReceivedBytes > WindowBytes / 2);
            Rewrite(scene, writer);
        })
        {
            Flags = SmallQuota,
            Prepare = scene =>
            {
                FillLarge(scene);
                scene.Connect().Call("Maintenance/Hash", new HashRequest());
            },
        };

    // A full quota is no error of the row: the second client's writes then fail too, and that is the result.
    private static void Rewrite(Scene scene, RawConnection writer)
    {
        try
        {
            foreach (var part in Enumerable.Range(0, scene.Size).Chunk(Math.Max(1, scene.Size / 30)))
            {
                writer.CallMany("KV/Put", part.Length, 8, number => Put(Key(part[number]), LargeValueBytes));
                Compact(writer);

                // Freed pages can be used again only after a backend commit, which is due every 100 ms.
                Thread.Sleep(part.Length);
            }
        }
        catch (LoadException problem) when (problem.Message.Contains("database space exceeded"))
        {
            Thread.Sleep(100);
        }
    }

    // At the maximum, the slow part takes 5 s, which is longer than the lease lasts.
    private static void ReadSlowly(Scene scene)
    {
        var connection = scene.Connect();
        var renewal = new LeaseKeepAliveRequest { ID = Grant(connection, 3) };
        var stream = connection.Open("Lease/LeaseKeepAlive");
        connection.ReadPauseMilliseconds = 500;
        var list = connection.Start("KV/Range", List());
        for (var clock = Stopwatch.StartNew(); clock.ElapsedMilliseconds < 2 * scene.Size; Thread.Sleep(250))
        {
            // The answers queue behind the list, so the client does not wait for them.
            connection.Send(stream, renewal);
            connection.Flush();
        }

        connection.ReadPauseMilliseconds = 0;
        connection.Finish(list);
        list.ExpectSuccess();
        list.ExpectBytes((long)scene.Size * LargeValueBytes);
        var other = scene.Connect();
        LoadException.ThrowUnless(
            Renew(other, other.Open("Lease/LeaseKeepAlive"), renewal.ID), "the slow reader has lost its own lease");
    }
}
