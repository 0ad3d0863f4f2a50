using Microsoft.Extensions.Logging;
using Netcd.Api.Calls;
using Netcd.Api.Kv;
using Netcd.Base.Protobuf;
using Netcd.Grpc.Server;
using Netcd.Server.Loops.SlowRequests;
using Netcd.State.Machine.Requests;

namespace Netcd.Api.Metrics;

/// <summary>
/// Writes the log line "request stats" for a unary call. Upstream: logUnaryRequestStats in
/// server/etcdserver/api/v3rpc/interceptor.go. Counts and sizes are the same as there, including -1 if there is none.
/// </summary>
internal static class RequestStats
{
    private const int RangeCountField = 4;
    private const int DeletedField = 2;
    private const int SucceededField = 2;

    public static void Write(ILogger logger, LogLevel level, TimeProvider time, in CallEnd end)
    {
        var (requestCount, requestSize, responseCount, responseSize, content) = TryDescribe(end);
        StructuredLog.Write(
            logger,
            level,
            "request stats",
            ("start time", time.GetUtcNow() - end.Took),
            ("time spent", end.Took),
            ("remote", end.Peer.RemoteEndPoint?.ToString() ?? "No remote client info."),
            ("response type", end.Method.Path),
            ("request count", requestCount),
            ("request size", requestSize),
            ("response count", responseCount),
            ("response size", responseSize),
            ("request content", content));
    }

    // At the debug level, malformed requests are logged too.
    private static (long, long, long, long, string) TryDescribe(in CallEnd end)
    {
        try
        {
            return Describe(end);
        }
        catch (ProtoException)
        {
            return (-1, -1, -1, -1, "");
        }
    }

    // Returns the count and size of the request, the count and size of the response, and the contents of the request.
    private static (long, long, long, long, string) Describe(in CallEnd end)
    {
        var size = end.Source?.Length ?? end.Answer.Length;
        switch (end.Method.Path)
        {
            case "/etcdserverpb.KV/Range":
                var count = end.Source is SelectionSource source
                    ? source.Count
                    : Number(end.Answer, RangeCountField);
                return (0, end.Request.Length, count, size, RequestText.OfRange(end.Request));
            case "/etcdserverpb.KV/Put":
                return (1, end.Request.Length, 0, size, RequestText.OfPut(end.Request));
            case "/etcdserverpb.KV/DeleteRange":
                var deleted = Number(end.Answer, DeletedField);
                return (0, end.Request.Length, deleted, size, RequestText.OfDeleteRange(end.Request));
            case "/etcdserverpb.KV/Txn" when size == 0:
                return (0, 0, 0, 0, "");
            case "/etcdserverpb.KV/Txn":
                var txn = TxnRequestView.Parse(end.Request);
                var succeeded = Number(end.Answer, SucceededField) != 0;
                var requestSize = 0L;
                foreach (var operation in txn.Branch(succeeded))
                {
                    requestSize += operation.Length;
                }

                var requestCount = succeeded ? txn.SuccessCount : txn.FailureCount;
                return (requestCount, requestSize, 0, size, RequestText.OfTxn(end.Request));
            default:
                return (-1, -1, -1, -1, "");
        }
    }

    private static long Number(ReadOnlySpan<byte> message, int field)
    {
        var number = 0L;
        var reader = new ProtoReader(message);
        while (reader.TryReadTag(out var tag, out var wireType))
        {
            if (tag == field && wireType == WireType.Varint)
            {
                number = reader.ReadInt64(wireType);
            }
            else
            {
                reader.Skip(wireType);
            }
        }

        return number;
    }
}
