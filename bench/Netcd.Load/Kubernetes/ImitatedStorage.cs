using System.Diagnostics;
using Google.Protobuf;
using Netcd.Base;
using Netcd.Load.Polling;
using Netcd.Load.Stalls;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Kubernetes;

/// <summary>Makes the calls of all resource types, records their latencies, and checks their revisions.</summary>
internal sealed class ImitatedStorage(PollLoop loop, LoadOptions options)
{
    private static readonly TimeSpan PingLimit = TimeSpan.FromSeconds(10);

    private readonly List<PolledGoConnection> _connections = [];
    private readonly Prng _random = new(1);

    public PollLoop Loop => loop;

    /// <summary>The prefix of all keys. Each run has its own, so it changes no other keys.</summary>
    public string Root { get; } = $"/load-{Random.Shared.Next():x8}/";

    /// <summary>The highest revision in any answer so far.</summary>
    public long Revision { get; private set; }

    /// <summary>The revision of the last compaction that was requested.</summary>
    public long CompactedRevision { get; set; }

    /// <summary>The number of events that came so late that their previous value had been compacted.</summary>
    public int EventsBehindCompaction { get; set; }

    /// <summary>The number of lists that had to be made again because of a compaction.</summary>
    public int RepeatedLists { get; set; }

    /// <summary>While an activity starts, the time at which it was due. Otherwise 0.</summary>
    public long Due { get; set; }

    /// <summary>The time from which a new call counts. A late load generator must not hide a slow server.</summary>
    public long Now => Due == 0 ? Stopwatch.GetTimestamp() : Due;

    public LatencyLog CallLatencies { get; } = new();

    public StallLog? Stalls { get; set; }

    /// <summary>The times from sending a write to receiving its event.</summary>
    public LatencyLog EventLatencies { get; } = new();

    /// <summary>Returns a request for all keys with a prefix that ends in a slash.</summary>
    public static RangeRequest Below(string prefix) =>
        new() { Key = ByteString.CopyFromUtf8(prefix), RangeEnd = ByteString.CopyFromUtf8(prefix[..^1] + "0") };

    public PolledGoConnection Connect()
    {
        _connections.Add(PolledGoConnection.Open(loop, options, _connections.Count));
        return _connections[^1];
    }

    public NoiseValue NewValue(int bytes) => NoiseValue.Next(_random, bytes);

    public Task<T> CallAsync<T>(PolledGoConnection connection, string method, IMessage request)
        where T : IMessage, new() =>
        CallAsync(connection, method, request, new T(), static (answer, fields) => answer.MergeFrom(fields));

    private async Task<T> CallAsync<T>(
        PolledGoConnection connection, string method, IMessage request, T answer, Action<T, ReadOnlySpan<byte>> merge)
    {
        var began = Now;
        try
        {
            return await connection.CallAsync(method, request, answer, merge);
        }
        finally
        {
            var ended = Stopwatch.GetTimestamp();
            CallLatencies.Add(ended - began);
            Stalls?.NoteCall(new Spell(began, ended));
        }
    }

    public async Task<ObjectPage> RangeAsync(PolledGoConnection connection, RangeRequest request, ObjectCodec codec)
    {
        var known = Revision;
        var page = await CallAsync(
            connection, "KV/Range", request, new ObjectPage(codec, (int)request.Limit),
            static (answer, fields) => answer.Merge(fields));
        Observe(page.Revision, known);
        return page;
    }

    /// <summary>Writes a key if it has the given mod revision, and reads it otherwise. No value deletes it.</summary>
    public Task<TxnResponse> WriteIfAsync(
        PolledGoConnection connection, ByteString key, long modRevision, ByteString? value, long lease = 0)
    {
        var write = value is null
            ? new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key } }
            : new RequestOp { RequestPut = new PutRequest { Key = key, Value = value, Lease = lease } };
        var guard = new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = modRevision };
        return TxnAsync(connection, new TxnRequest
        {
            Compare = { guard },
            Success = { write },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
        });
    }

    public async Task<TxnResponse> TxnAsync(PolledGoConnection connection, TxnRequest request)
    {
        var known = Revision;
        var answer = await CallAsync<TxnResponse>(connection, "KV/Txn", request);
        Observe(answer.Header.Revision, answer.Succeeded ? known + 1 : known);
        return answer;
    }

    public void CheckPings() => _connections.ForEach(connection => connection.CheckPing(PingLimit));

    /// <summary>Fails the calls that get no answer, for as long as the loop runs.</summary>
    public async Task EndOverdueCallsAsync()
    {
        while (true)
        {
            await loop.DelayAsync(1);
            _connections.ToList().ForEach(connection => connection.EndOverdueCalls());
        }
    }

    private void Observe(long revision, long revisionMin)
    {
        LoadException.ThrowUnless(revision >= revisionMin, "an answer has an outdated revision");
        Revision = Math.Max(Revision, revision);
    }
}
