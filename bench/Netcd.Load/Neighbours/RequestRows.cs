using System.IO.Compression;
using Google.Protobuf;
using Netcd.Proto.EtcdServer;
using static Netcd.Load.Neighbours.Requests;

namespace Netcd.Load.Neighbours;

/// <summary>Rows with large requests.</summary>
internal static class RequestRows
{
    // Three levels of this width stay within the default of --max-txn-ops.
    private const int NestingWidth = 38;

    public static NeighbourRow[] All =>
    [
        new("nested transaction of {0} operations without a login", 55_000, scene =>
        {
            var connection = scene.ConnectAs(null);
            connection.Finish(connection.Start("KV/Txn", Nested(scene.Size))).ExpectRefusal("user name is empty");
        }) { HasAuth = true },
        .. new NeighbourRow("nested transaction of {0} operations", 55_000, scene =>
            scene.Connect().Call("KV/Txn", Nested(scene.Size)).ExpectBytes(scene.Size)).AndProxied(),
        new("flat transaction of {0} operations", 55_000, scene =>
            scene.Connect().Call("KV/Txn", Txn(Writes(scene.Size))).ExpectBytes(scene.Size))
        {
            Flags = ["--max-txn-ops=55000"],
        },
        .. new NeighbourRow("64 puts of {0} bytes at once", ValueBytesMax, scene =>
            scene.Connect().CallMany("KV/Put", 64, 64, number => Put(Key(number, Written), scene.Size))).AndProxied(),
        new("sends {0} puts of 1 MiB at once", 256, scene =>
            scene.Connect().CallMany("KV/Put", scene.Size, scene.Size, _ => Put(Written, 1 << 20))),
        new("sends {0} short puts at once", 100_000, scene =>
            scene.Connect().CallMany("KV/Put", scene.Size, scene.Size, _ => Put(Written, 1))),
        .. new NeighbourRow("16 puts with {0} bytes of unknown fields", ValueBytesMax, scene =>
            SendPadded(scene, "KV/Put", Put(Written, 1), [15 << 3, 1])).AndProxied(),
        new("16 puts that repeat a field for {0} bytes", ValueBytesMax, scene =>
            SendPadded(scene, "KV/Put", Put(Written, 1), [3 << 3, 0x80, 0])),
        new("16 reads with {0} bytes of unknown fields", ValueBytesMax, scene =>
            SendPadded(scene, "KV/Range", Get(Stored), [15 << 3, 1])),
        new("200 gzip reads that inflate to {0} bytes", ValueBytesMax, scene =>
        {
            var (connection, request) = (scene.Connect(("grpc-encoding", "gzip")), Gzip(Get(new('k', scene.Size))));
            connection.CallMany(200, 200, _ => connection.Start("KV/Range", request, isCompressed: true));
        }),
        .. new NeighbourRow("1,000 reads with {0} bytes of headers", 59_000, scene =>
            scene.Connect([.. Enumerable.Range(0, scene.Size / 100).Select(Header)])
                .CallMany("KV/Range", 1000, 100, _ => Get(Stored))).AndProxied(),
    ];

    /// <summary>Returns a transaction of deletes and puts, in three levels.</summary>
    public static TxnRequest Nested(int count)
    {
        var operations = Writes(count);
        while (operations.Length > NestingWidth + 2)
        {
            operations = [.. operations.Chunk(NestingWidth).Select(part => new RequestOp { RequestTxn = Txn(part) })];
        }

        return Txn(operations);
    }

    public static byte[] Gzip(IMessage message)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Optimal))
        {
            gzip.Write(message.ToByteArray());
        }

        return bytes.ToArray();
    }

    private static RequestOp[] Writes(int count) =>
    [
        .. Enumerable.Range(0, count).Select(number => number < count / 2
            ? new RequestOp { RequestDeleteRange = new() { Key = Bytes(Key(number, Written)) } }
            : new RequestOp { RequestPut = Put(Key(number, Written), 0) }),
    ];

    // HTTP/2 counts 32 bytes for each field, so this one has 100.
    private static (string, string) Header(int number) => ($"x-{number:d6}", new string('v', 60));

    private static void SendPadded(Scene scene, string method, IMessage request, byte[] field)
    {
        byte[] padded =
            [.. request.ToByteArray(), .. Enumerable.Repeat(field, scene.Size / field.Length).SelectMany(part => part)];
        var connection = scene.Connect();
        connection.CallMany(16, 16, _ => connection.Start(method, padded));
    }
}
