using System.Diagnostics;
using Google.Protobuf;
using Netcd.Base;
using Netcd.Load.Connections;
using Netcd.Load.GrpcGo;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Kubernetes;

/// <summary>Makes the calls of all resource types, records their latencies, and checks their revisions.</summary>
internal sealed class ImitatedStorage : IDisposable
{
    private static readonly TimeSpan PingLimit = TimeSpan.FromSeconds(10);

    private readonly LoadDialer _dialer;
    private readonly List<GoConnection> _connections = [];
    private readonly Prng _random = new(1);
    private readonly byte[] _noise = new byte[1 << 20];

    public ImitatedStorage(LoadOptions options)
    {
        _dialer = new LoadDialer(options);
        _random.Fill(_noise);
    }

    /// <summary>The prefix of all keys. Each run has its own, so it changes no other keys.</summary>
    public string Root { get; } = $"/load-{Random.Shared.Next():x8}/";

    /// <summary>The highest revision in any answer so far.</summary>
    public long Revision { get; private set; }

    /// <summary>The revision of the last compaction that was requested.</summary>
    public long CompactedRevision { get; set; }

    /// <summary>The number of events that came so late that their previous value had been compacted.</summary>
    public int EventsBehindCompaction { get; set; }

    public List<long> CallLatencies { get; } = [];

    /// <summary>The times from sending a write to receiving its event.</summary>
    public List<long> EventLatencies { get; } = [];

    /// <summary>Returns a request for all keys with a prefix that ends in a slash.</summary>
    public static RangeRequest Below(string prefix) =>
        new() { Key = ByteString.CopyFromUtf8(prefix), RangeEnd = ByteString.CopyFromUtf8(prefix[..^1] + "0") };

    public async Task<GoConnection> ConnectAsync()
    {
        var connection = await GoConnection.OpenAsync(_dialer);
        _connections.Add(connection);
        return connection;
    }

    /// <summary>Returns random bytes. Their length differs from the given one by up to a quarter.</summary>
    public ByteString NewValue(int bytes) => UnsafeByteOperations.UnsafeWrap(
        _noise.AsMemory(_random.Next(_noise.Length / 2), _random.Next(bytes * 3 / 4, bytes * 5 / 4)));

    public async Task<T> CallAsync<T>(GoConnection connection, string method, IMessage request, MessageParser<T> parser)
        where T : IMessage<T>
    {
        var began = Stopwatch.GetTimestamp();
        var answer = await connection.CallAsync(method, request, parser);
        CallLatencies.Add(Stopwatch.GetTimestamp() - began);
        return answer;
    }

    public async Task<RangeResponse> RangeAsync(GoConnection connection, RangeRequest request)
    {
        var known = Revision;
        var answer = await CallAsync(connection, "KV/Range", request, RangeResponse.Parser);
        Observe(answer.Header, known);
        return answer;
    }

    /// <summary>Writes a key if it has the given mod revision, and reads it otherwise. No value deletes it.</summary>
    public async Task<TxnResponse> WriteIfAsync(
        GoConnection connection, ByteString key, long modRevision, ByteString? value, long lease = 0)
    {
        var write = value is null
            ? new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key } }
            : new RequestOp { RequestPut = new PutRequest { Key = key, Value = value, Lease = lease } };
        var guard = new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = modRevision };
        var request = new TxnRequest
        {
            Compare = { guard },
            Success = { write },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
        };
        var known = Revision;
        var answer = await CallAsync(connection, "KV/Txn", request, TxnResponse.Parser);
        Observe(answer.Header, answer.Succeeded ? known + 1 : known);
        return answer;
    }

    public void CheckPings() => _connections.ForEach(connection => connection.CheckPing(PingLimit));

    public void Dispose() => _connections.ForEach(connection => connection.Dispose());

    private void Observe(ResponseHeader header, long revisionMin)
    {
        LoadException.ThrowUnless(header.Revision >= revisionMin, "an answer has an outdated revision");
        Revision = Math.Max(Revision, header.Revision);
    }
}
