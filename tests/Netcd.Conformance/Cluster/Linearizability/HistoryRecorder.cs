using System.Collections.Concurrent;
using System.Diagnostics;
using Google.Protobuf;
using Netcd.Conformance.Infrastructure;
using Netcd.Proto.EtcdServer;

namespace Netcd.Conformance.Cluster.Linearizability;

/// <summary>Clients that read and write a few keys concurrently, each through one member, and record all
/// results.</summary>
internal sealed class HistoryRecorder(EtcdCluster cluster, int clientsPerMember, int seed) : IAsyncDisposable
{
    private const string Prefix = "h/";
    private const int Keys = 6;

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromMilliseconds(1500);

    private readonly ConcurrentQueue<Operation> _history = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly List<Task> _clients = [];
    private volatile bool _isStopping;
    private int _values;

    /// <summary>How many writes have been acknowledged so far.</summary>
    public int Writes => _history.Count(operation => operation is { IsAnswered: true, HasWritten: true });

    public void Start()
    {
        foreach (var (number, member) in cluster.Members.Index())
        {
            for (var i = 0; i < clientsPerMember; i++)
            {
                var random = new Random(seed + (number * 100) + i);
                _clients.Add(Task.Run(() => ClientAsync(member, random)));
            }
        }
    }

    /// <summary>Asserts that the members agree and that the history is linearizable. Returns a summary.</summary>
    public async Task<string> StopAndCheckAsync()
    {
        await DisposeAsync();
        await cluster.AssertSameHashesAsync();
        Operation[] history = [.. _history];
        var violation = LinearizabilityChecker.FindViolation(history, await ReadEventsAsync(cluster.Members[0]));
        Assert.True(violation is null, violation);
        return $"{history.Length} operations, {history.Count(operation => !operation.IsAnswered)} writes without an answer, "
            + "linearizable";
    }

    public async ValueTask DisposeAsync()
    {
        _isStopping = true;
        await Task.WhenAll(_clients);
    }

    private static async Task<IReadOnlyList<StoreEvent>> ReadEventsAsync(ManagedMember member)
    {
        var last = (await member.Client.PutAsync("end", "end")).Header.Revision;
        var events = new List<StoreEvent>();
        using var call = member.Client.Watch();
        await call.WriteAsync(
            new WatchRequest
            {
                CreateRequest = new WatchCreateRequest
                {
                    Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0), StartRevision = 1,
                },
            });
        await foreach (var response in call.ReadAllAsync())
        {
            Assert.False(response.Canceled, response.CancelReason);
            foreach (var change in response.Events)
            {
                var isPut = change.Type == Netcd.Proto.Mvcc.Event.Types.EventType.Put;
                var key = change.Kv.Key.ToStringUtf8();
                if (key.StartsWith(Prefix, StringComparison.Ordinal))
                {
                    events.Add(
                        new StoreEvent(key, isPut ? change.Kv.Value.ToStringUtf8() : null, change.Kv.ModRevision));
                }

                if (change.Kv.ModRevision == last)
                {
                    return events;
                }
            }
        }

        throw new InvalidOperationException("the watch ended");
    }

    private async Task ClientAsync(ManagedMember member, Random random)
    {
        using var client = member.NewClient(AnswerLimit);
        while (!_isStopping)
        {
            var operation = NewOperation(random);
            try
            {
                _history.Enqueue(await AskAsync(client, operation));
            }
            catch (Exception problem) when (EtcdCluster.IsLost(problem))
            {
                // A read without an answer gives no information.
                if (operation.Kind != OperationKind.Get)
                {
                    _history.Enqueue(operation);
                }
            }

            await Task.Delay(random.Next(1, 12));
        }
    }

    private Operation NewOperation(Random random)
    {
        var kind = random.Next(10) switch
        {
            < 4 => OperationKind.Get,
            < 7 => OperationKind.Put,
            < 8 => OperationKind.Delete,
            _ => OperationKind.CompareAndPut,
        };
        var value = kind is OperationKind.Put or OperationKind.CompareAndPut
            ? $"v{Interlocked.Increment(ref _values)}"
            : "";
        return new Operation($"{Prefix}{random.Next(Keys)}", kind, _clock.Elapsed, TimeSpan.MaxValue)
        {
            Written = value,
        };
    }

    private async Task<Operation> AskAsync(V3Client client, Operation operation)
    {
        switch (operation.Kind)
        {
            case OperationKind.Get:
                var read = await client.RangeAsync(new RangeRequest { Key = V3Client.Bytes(operation.Key) });
                return Seen(operation, read.Kvs.FirstOrDefault(), read.Header);
            case OperationKind.Put:
                var put = await client.PutAsync(operation.Key, operation.Written);
                return operation with { Returned = _clock.Elapsed, HasWritten = true, Revision = put.Header.Revision };
            case OperationKind.Delete:
                var deletion = await client.DeleteAsync(operation.Key);
                return operation with
                {
                    Returned = _clock.Elapsed, HasWritten = deletion.Deleted > 0, Revision = deletion.Header.Revision,
                };
            default:
                return await CompareAsync(client, operation);
        }
    }

    // The expected revision comes from a serializable read, which may be outdated, so some comparisons fail.
    private async Task<Operation> CompareAsync(V3Client client, Operation operation)
    {
        var key = V3Client.Bytes(operation.Key);
        var read = await client.RangeAsync(new RangeRequest { Key = key, Serializable = true });
        var expected = read.Kvs.FirstOrDefault()?.ModRevision ?? 0;
        var txn = new TxnRequest();
        txn.Compare.Add(
            new Compare
            {
                Key = key, Target = Compare.Types.CompareTarget.Mod, Result = Compare.Types.CompareResult.Equal,
                ModRevision = expected,
            });
        txn.Success.Add(
            new RequestOp { RequestPut = new PutRequest { Key = key, Value = ByteString.CopyFromUtf8(operation.Written) } });
        txn.Failure.Add(new RequestOp { RequestRange = new RangeRequest { Key = key } });
        operation = operation with { Expected = expected };
        TxnResponse answer;
        try
        {
            answer = await client.TxnAsync(txn);
        }
        catch (Exception problem) when (EtcdCluster.IsLost(problem))
        {
            return operation;
        }

        return answer.Succeeded
            ? operation with { Returned = _clock.Elapsed, HasWritten = true, Revision = answer.Header.Revision }
            : Seen(operation, answer.Responses[0].ResponseRange.Kvs.FirstOrDefault(), answer.Header);
    }

    private Operation Seen(Operation operation, Netcd.Proto.Mvcc.KeyValue? kv, ResponseHeader header) =>
        operation with
        {
            Returned = _clock.Elapsed, Seen = kv?.Value.ToStringUtf8(), SeenRevision = kv?.ModRevision ?? 0,
            Revision = header.Revision,
        };
}
