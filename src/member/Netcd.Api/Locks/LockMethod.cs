using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Errors;
using Netcd.Api.Inner;
using Netcd.Api.Wire;
using Netcd.Proto.EtcdServer;
using Netcd.Proto.Lock;

namespace Netcd.Api.Locks;

/// <summary>
/// Lock.Lock: creates a key under the name for the caller's lease, and waits until it is the oldest. Upstream:
/// server/etcdserver/api/v3lock/lock.go, client/v3/concurrency/mutex.go.
/// </summary>
internal sealed class LockMethod(ApiContext api, InnerMethods inner)
    : WaitingMethod<LockRequest>(
        api, inner, Rpc.Lock, RequestShapes.LockRequest, LockRequest.Parser)
{
    public override async Task<IMessage> RunAsync(
        LockRequest request, InnerCaller caller, CancellationToken cancellation)
    {
        var line = KeyLine.Of(caller, request.Name);
        var lease = await line.SessionAsync(request.Lease);
        var key = line.KeyOf(lease);
        await line.EnterAsync(key, cancellation);
        var waitsSince = 0L;
        long createRevision;
        ResponseHeader header;
        try
        {
            var entered = await caller.TxnAsync(Enter(line, key, lease), cancellation);
            caller.KeepUser();
            createRevision = entered.Succeeded
                ? entered.Header.Revision
                : entered.Responses[0].ResponseRange.Kvs[0].CreateRevision;
            var isOwner = entered.Responses is [_, { ResponseRange.Kvs: var oldest }]
                && (oldest.Count == 0 || oldest[0].CreateRevision == createRevision);
            waitsSince = entered.Succeeded || !isOwner ? createRevision : 0;
            cancellation.ThrowIfCancellationRequested();
            header = isOwner
                ? entered.Header
                : await line.UntilOldestAsync(key, createRevision, cancellation)
                    ?? throw new InnerCallException(ErrorTable.SessionExpired);
        }
        catch
        {
            await line.LeaveAsync(key, waitsSince);
            throw;
        }

        await line.WinAsync(key, createRevision);
        return new LockResponse { Header = header, Key = key };
    }

    private static TxnRequest Enter(KeyLine line, ByteString key, long lease)
    {
        var oldest = new RequestOp { RequestRange = line.Oldest() };
        var enter = new TxnRequest
        {
            Compare = { KeyCompare.CreatedAt(key, 0) },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Lease = lease } } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = key } }, oldest },
        };

        // Reading the oldest key saves a round for a free lock. In a long queue, it would hold up all writes.
        if (!line.IsContended)
        {
            enter.Success.Add(oldest);
        }

        return enter;
    }
}
