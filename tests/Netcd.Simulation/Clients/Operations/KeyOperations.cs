using Google.Protobuf;
using Netcd.Base;
using Netcd.Proto.EtcdServer;
using Netcd.Simulation.Clients.Transport;
using Netcd.Simulation.Model;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients.Operations;

/// <summary>What clients do with the KV service.</summary>
internal sealed class KeyOperations(ClientSide side, KeyRequests requests)
{
    // Stays well below --max-request-bytes.
    private const int RequestBytesMax = 1_200_000;

    private static readonly ApiMethod RangeStream = ApiMethod.Named("RangeStream");

    private int _burstPutsLeft = 350;
    private long _nearQuotaBytesLeft = 1_000_000;

    private Prng Prng => side.Prng;

    public Task PutAsync(SimClient client) => client.WriteAsync(requests.Put(requests.Key()));

    public Task DeleteAsync(SimClient client) =>
        client.WriteAsync(requests.Delete(Prng.Percent(70) ? ModelRange.One(requests.Key()) : Prng.Percent(75) ? requests.Bounded() : requests.Span()));

    public Task GetAsync(SimClient client) => side.ReadAsync(client.NewCall(requests.Range(ModelRange.One(requests.Key()))));

    public Task ListAsync(SimClient client) => side.ReadAsync(client.NewCall(requests.Range(requests.Span())));

    public Task TxnAsync(SimClient client, bool writes) => RunAsync(client, requests.Txn(writes));

    public Task CompactAsync(SimClient client) => side.WriteAsync(client.NewRootCall(new CompactionRequest
    {
        Revision = Prng.Percent(40) ? side.Model.Now.Revision : requests.Revision(),
        Physical = Prng.Percent(30),
    }));

    public async Task RecreateAsync(SimClient client)
    {
        var key = requests.Key();
        for (var left = Prng.Next(2, 7); left > 0; left--)
        {
            await client.WriteAsync(Prng.Percent(left == 1 ? 60 : 35) ? requests.Delete(ModelRange.One(key)) : new PutRequest { Key = key, Value = requests.Value() });
        }

        if (side.Plan.Has(ClientAction.Compact) && Prng.Percent(50))
        {
            await CompactAsync(client);
        }
    }

    public async Task FillAsync(SimClient client)
    {
        var most = Math.Min(requests.Keys.Count, 128);
        var count = Prng.Wild(Math.Min(most, 8), most);
        var puts = requests.Keys.Skip(Prng.Next(requests.Keys.Count - count + 1)).Take(count)
            .Select(key => new PutRequest { Key = key, Value = requests.Value() }).ToList();
        await (Prng.Percent(70)
            ? RunAsync(client, new TxnRequest { Success = { puts.Select(static put => new RequestOp { RequestPut = put }) } })
            : Task.WhenAll(puts.Take(40).Select(client.WriteAsync)));
        if (count > 1 && Prng.Percent(60))
        {
            await ThinOutAsync(client, puts.ConvertAll(static put => put.Key));
        }
    }

    public Task BurstAsync(SimClient client)
    {
        var (link, count) = (client.NextLink(), Math.Min(_burstPutsLeft, Prng.Wild(30, 160)));
        _burstPutsLeft -= count;
        var length = Prng.Wild(60, 2000);
        return Task.WhenAll(Enumerable.Range(0, count).Select(_ =>
            side.WriteAsync(client.NewCall(new PutRequest { Key = requests.Key(), Value = requests.Value(length) }, link: link))));
    }

    /// <summary>The large put is mostly in a branch that does not run. It counts all the same, and leaves the room for the next try.</summary>
    public Task NearQuotaAsync(SimClient client)
    {
        var link = client.NextLink();
        if (!link.Run.IsServing || link.FreeBytes > _nearQuotaBytesLeft)
        {
            return Task.CompletedTask;
        }

        var large = new PutRequest { Key = requests.Key() };
        var operation = new RequestOp { RequestPut = large };
        for (var depth = Prng.Next(1, 3); depth > 0; depth--)
        {
            var txn = new TxnRequest();
            var (branch, other) = Prng.Percent(20) ? (txn.Success, txn.Failure) : (txn.Failure, txn.Success);
            branch.Add(operation);
            if (requests.Key() is var key && key != large.Key)
            {
                (Prng.Percent(50) ? branch : other).Add(new RequestOp { RequestPut = new PutRequest { Key = key } });
            }

            operation = new RequestOp { RequestTxn = txn };
        }

        var spare = Prng.Percent(50) ? Prng.Next(0, 1) : Prng.Next(-200, 1000);
        large.Value = ByteString.CopyFromUtf8(new string('q', (int)Math.Max(0, link.FreeBytes - spare - ModelValidation.CostOf(operation.RequestTxn))));
        _nearQuotaBytesLeft -= large.Value.Length;
        side.World.Tally.Add("transactions near the quota");
        return side.WriteAsync(client.NewCall(operation.RequestTxn, link: link));
    }

    public async Task SwapAsync(SimClient client)
    {
        var key = requests.Key();
        var read = client.NewCall(new RangeRequest { Key = key });
        await side.ReadAsync(read);
        var revision = read.Response<RangeResponse>().Kvs.FirstOrDefault()?.ModRevision ?? 0;
        await client.WriteAsync(new TxnRequest
        {
            Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = revision } },
            Success =
            {
                Prng.Percent(80) ? new RequestOp { RequestPut = requests.Put(key) } : new RequestOp { RequestDeleteRange = requests.Delete(ModelRange.One(key)) },
            },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } } },
        });
    }

    public async Task WriteThenReadAsync(SimClient client)
    {
        var key = requests.Key();
        await client.WriteAsync(requests.Put(key));
        side.Serving.ForEach(link => side.Start(() => side.ReadAsync(client.NewCall(new RangeRequest { Key = key }, link: link))));
    }

    /// <summary>Lists in pages at the revision of the first one, as Kubernetes does.</summary>
    public async Task PagesAsync(SimClient client)
    {
        var span = requests.Span();
        var request = new RangeRequest { Key = span.Key, RangeEnd = span.End, Limit = Prng.Wild(1, 50), Serializable = Prng.Percent(30) };
        for (var pages = 0; pages < 20; pages++)
        {
            var call = client.NewCall(request);
            await side.ReadAsync(call);
            if (call.Header is not { } header || call.Response<RangeResponse>() is not { More: true, Kvs: [.., var last] })
            {
                return;
            }

            request = new RangeRequest(request)
            {
                Key = ByteString.CopyFrom([.. last.Key.Span, 0]),
                Revision = request.Revision > 0 ? request.Revision : header.Revision,
            };
            if (request.Key == request.RangeEnd)
            {
                return;
            }
        }
    }

    public async Task RangeStreamAsync(SimClient client)
    {
        var request = requests.Range(requests.Span());
        var call = side.Encoded(client.NewCall(request, RangeStream));
        call.IsLinearizable = !request.Serializable;
        var merged = new RangeResponse();
        new SimStreamCall(side.Network, call, message => merged.MergeFrom(RangeStreamResponse.Parser.ParseFrom(message.Bytes).RangeResponse)).SendOnly();
        await call.Ended;
        side.Reads.CheckStream(call, merged);
    }

    public Task InvalidAsync(SimClient client) => Prng.Next(5) switch
    {
        0 => side.ReadAsync(client.NewCall(new RangeRequest())),
        1 => client.WriteAsync(new PutRequest { Value = requests.Value() }),
        2 => client.WriteAsync(new DeleteRangeRequest { RangeEnd = ModelRange.Zero }),
        3 => client.WriteAsync(new PutRequest { Key = requests.Key(), Value = ModelRange.Zero, IgnoreValue = true }),
        _ => client.WriteAsync(new PutRequest { Key = requests.Key(), Lease = 1, IgnoreLease = true }),
    };

    // A compaction keeps the deletions of its own revision, so a put comes between.
    private async Task ThinOutAsync(SimClient client, List<ByteString> keys)
    {
        for (var left = Prng.Next(1, 3); left > 0; left--)
        {
            var first = Prng.Next(keys.Count - 1);
            await client.WriteAsync(requests.Delete(new ModelRange(keys[first], keys[Math.Min(keys.Count - 1, first + Prng.Wild(2, 24))])));
        }

        if (side.Plan.Has(ClientAction.Compact))
        {
            await PutAsync(client);
            await side.WriteAsync(client.NewRootCall(new CompactionRequest { Revision = side.Model.Now.Revision, Physical = true }));
            await Task.WhenAll(ListAsync(client), ListAsync(client), ListAsync(client));
        }
    }

    private Task RunAsync(SimClient client, TxnRequest txn) => txn.CalculateSize() > RequestBytesMax ? Task.CompletedTask
        : ModelValidation.IsReadOnly(txn) ? side.ReadAsync(client.NewCall(txn))
        : client.WriteAsync(txn);
}
