using System.Net.Sockets;
using System.Text;
using Google.Protobuf;
using Netcd.Base.Protobuf;
using Netcd.Load.Connections;
using Netcd.Load.Echo;
using Netcd.Load.Kubernetes;
using Netcd.Load.Polling;
using Netcd.Proto.EtcdServer;

namespace Netcd.Load.Capacity;

/// <summary>
/// The bare server for the imitated API server. On one thread, it gives the same answers as etcd over mutual TLS, and
/// syncs each write before its answer. But it has no Raft, no index and no database: it finds an object by the number
/// in its key, and makes the value anew. It ends when a client leaves.
/// </summary>
internal sealed class BareStore(BareLog log)
{
    private const string Compacted = "etcdserver: mvcc: required revision has been compacted";
    private const double AcceptSeconds = 0.02;

    private readonly Dictionary<string, BareResource> _resources = [];
    private readonly byte[] _answer = new byte[4 << 20];
    private long _revision = 1;
    private long _compacted;
    private bool _hasClientLeft;

    private ResponseHeader Header => new() { Revision = _revision };

    public static Task RunAsync(LoadOptions options) => PollLoop.RunAsync(async loop =>
    {
        using var log = new BareLog(options.Required("sync-file"));
        using var tls = LoadTls.Context(options, isServer: true);
        using var listener = BareListener.Open(options.Endpoints[0].Port);
        var store = new BareStore(log);
        loop.BeforeSending = log.Sync;
        while (!store._hasClientLeft)
        {
            while (listener.Poll(0, SelectMode.SelectRead))
            {
                loop.Add(new BareGrpcConnection(loop, listener.Accept(), tls, store));
            }

            await loop.DelayAsync(AcceptSeconds);
        }

        return 0;
    });

    public void OnClientLeft() => _hasClientLeft = true;

    public void Answer(BareGrpcConnection client, int streamId, string method, ReadOnlySpan<byte> request)
    {
        switch (method)
        {
            case "KV/Range":
                Range(client, streamId, RangeRequest.Parser.ParseFrom(request));
                return;
            case "Watch/Watch":
                var create = WatchRequest.Parser.ParseFrom(request).CreateRequest;
                _ = create is null ? default : Resource(create.Key.Span).Watch = (client, streamId);
                var notice = new WatchResponse { Header = Header, Created = create is not null };
                client.Send(streamId, notice.ToByteArray());
                return;
        }

        log.Append(request);
        _compacted = method == "KV/Compact" ? CompactionRequest.Parser.ParseFrom(request).Revision : _compacted;
        IMessage answer = method switch
        {
            "KV/Txn" => Txn(TxnRequest.Parser.ParseFrom(request)),
            "KV/Compact" => new CompactionResponse { Header = Header },
            "Lease/LeaseGrant" => new LeaseGrantResponse { Header = Header, ID = 1 },
            _ => throw new LoadException($"the bare server has no {method}"),
        };
        client.Send(streamId, answer.ToByteArray());
        client.End(streamId);
    }

    private BareResource Resource(ReadOnlySpan<byte> prefix)
    {
        var name = Encoding.ASCII.GetString(prefix);
        return _resources.GetValueOrDefault(name) ?? (_resources[name] = new BareResource(new ObjectCodec(name)));
    }

    // Other keys are not stored. The load generator never reads them.
    private BareResource? ResourceOf(ReadOnlySpan<byte> key, out int number, out int name) =>
        ObjectCodec.TryReadKey(key, out number, out name) ? Resource(key[..^ObjectCodec.TailBytes]) : null;

    private void Range(BareGrpcConnection client, int streamId, RangeRequest request)
    {
        if (request.Revision > 0 && request.Revision < _compacted)
        {
            client.End(streamId, Compacted);
            return;
        }

        var writer = new ProtoWriter(_answer);
        writer.Delimited(1, Header.ToByteArray());
        var key = request.Key.Span;
        if (request.RangeEnd.IsEmpty)
        {
            var resource = ResourceOf(key, out var number, out _);
            resource?.Codec.Write(ref writer, 2, resource.Table[number]);
        }
        else
        {
            // A later page begins with the last key and a zero.
            var resource = ResourceOf(key[..^1], out var last, out _);
            (resource ?? Resource(key)).WritePage(
                ref writer, resource is null ? 0 : last + 1, request.Revision > 0 ? request.Revision : _revision,
                request.Limit);
        }

        client.Send(streamId, _answer.AsSpan(0, writer.Position));
        client.End(streamId);
    }

    private TxnResponse Txn(TxnRequest request)
    {
        if (request.Compare is [var guard] && ResourceOf(guard.Key.Span, out var guarded, out _) is { } owner
            && owner.Table[guarded] is { Exists: true } found && found.Modified != guard.ModRevision)
        {
            var writer = new ProtoWriter(_answer);
            owner.Codec.Write(ref writer, 2, found);
            var range = RangeResponse.Parser.ParseFrom(_answer, 0, writer.Position);
            return new TxnResponse { Header = Header, Responses = { new ResponseOp { ResponseRange = range } } };
        }

        _revision++;
        foreach (var operation in request.Success)
        {
            var put = operation.RequestPut;
            var key = put?.Key ?? operation.RequestDeleteRange.Key;
            if (ResourceOf(key.Span, out var number, out var name) is { } resource)
            {
                var state = resource.Table[number].After(
                    _revision, number, name, put is null ? null : NoiseValue.Read(put.Value.Span));
                resource.Table.ForgetBefore(_compacted);
                resource.Write(state, _answer);
            }
        }

        return new TxnResponse { Header = Header, Succeeded = true };
    }
}
