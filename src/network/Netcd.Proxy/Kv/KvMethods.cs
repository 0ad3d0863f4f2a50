using Google.Protobuf;
using Netcd.Client;
using Netcd.Grpc;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Kv;

/// <summary>
/// The KV service with its cache. Source: server/proxy/grpcproxy/kv.go. Unlike there, writes remove cached responses
/// both before and after they happen, and calls with a token are always answered by a member, because the cache does
/// not know anybody's permissions.
/// </summary>
internal sealed class KvMethods(IKeyValues members, RangeCache cache, ProxyMetrics metrics)
{
    private const string Service = "etcdserverpb.KV";

    public void AddTo(MethodList methods)
    {
        methods.Answer<RangeRequest>(Service, "Range", RangeRequest.Parser, RangeAsync);
        methods.Answer(Service, "Put", PutRequest.Parser, PutAsync);
        methods.Answer(Service, "DeleteRange", DeleteRangeRequest.Parser, DeleteRangeAsync);
        methods.Answer(Service, "Txn", TxnRequest.Parser, TxnAsync);
        methods.Answer(Service, "Compact", CompactionRequest.Parser, CompactAsync);
    }

    public ValueTask<byte[]> RangeAsync(RangeRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        if (request.Serializable && caller.Token.Length == 0)
        {
            switch (cache.Look(request, out var answer))
            {
                case CacheVerdict.Hit:
                    metrics.CacheHits.Increment();
                    return ValueTask.FromResult(answer);
                case CacheVerdict.Compacted:
                    metrics.CacheHits.Increment();
                    throw new EtcdException(StatusCode.OutOfRange, EtcdErrors.Compacted);
                default:
                    metrics.CacheMisses.Increment();
                    break;
            }
        }

        return new ValueTask<byte[]>(ReadAsync(request, caller, cancellation));
    }

    private async Task<byte[]> ReadAsync(RangeRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        var time = cache.Time;
        byte[] answer;
        try
        {
            answer = await members.RangeBytesAsync(request, caller, cancellation);
        }
        catch (EtcdException problem) when (problem.Code is not (StatusCode.Unavailable or StatusCode.DeadlineExceeded))
        {
            // The refusal is the newer response, for example if the list has outgrown --max-recv-bytes.
            cache.Forget(request);
            throw;
        }

        if (caller.Token.Length == 0)
        {
            cache.Add(request, answer, time);
        }
        else
        {
            cache.Forget(request);
        }

        return answer;
    }

    private async Task<PutResponse> PutAsync(PutRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        cache.Invalidate(request.Key, ByteString.Empty);
        try
        {
            return await members.PutAsync(request, caller, cancellation);
        }
        finally
        {
            cache.Invalidate(request.Key, ByteString.Empty);
        }
    }

    private async Task<DeleteRangeResponse> DeleteRangeAsync(
        DeleteRangeRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        cache.Invalidate(request.Key, request.RangeEnd);
        try
        {
            return await members.DeleteRangeAsync(request, caller, cancellation);
        }
        finally
        {
            cache.Invalidate(request.Key, request.RangeEnd);
        }
    }

    public async Task<TxnResponse> TxnAsync(TxnRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        var time = cache.Time;
        if (PartsOf(request) > ProxyLimits.CacheTxnPartsMax)
        {
            try
            {
                return await members.TxnAsync(request, caller, cancellation);
            }
            finally
            {
                cache.Clear();
            }
        }

        TxnResponse response;
        try
        {
            response = await members.TxnAsync(request, caller, cancellation);
        }
        catch
        {
            // The write may have happened.
            InvalidateWrites(request);
            throw;
        }

        // A comparison may show that a key has changed, so older cached reads of it may be outdated.
        foreach (var compare in request.Compare)
        {
            cache.Invalidate(compare.Key, compare.RangeEnd);
        }

        InvalidateWrites(response.Succeeded ? request.Success : request.Failure);
        Keep(request, response, caller.Token.Length == 0 ? response.Header : null, time);
        return response;
    }

    private async Task<CompactionResponse> CompactAsync(
        CompactionRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        var response = await members.CompactAsync(request, caller, cancellation);
        cache.Compact(request.Revision);
        return response;
    }

    private static int PartsOf(TxnRequest request)
    {
        var parts = request.Compare.Count;
        foreach (var operation in request.Success.Concat(request.Failure))
        {
            parts += 1 + (operation.RequestTxn is { } inner ? PartsOf(inner) : 0);
        }

        return parts;
    }

    // Replaces the cached responses to the transaction's reads. Without a header, it only removes them.
    private void Keep(TxnRequest request, TxnResponse response, ResponseHeader? header, long time)
    {
        foreach (var (operation, result) in (response.Succeeded ? request.Success : request.Failure)
            .Zip(response.Responses))
        {
            if (operation.RequestTxn is { } inner && result.ResponseTxn is { } innerResult)
            {
                Keep(inner, innerResult, null, time);
            }
            else if (operation.RequestRange is { } range && result.ResponseRange is { } answer)
            {
                if (header is null)
                {
                    cache.Forget(range);
                    continue;
                }

                // Inside a transaction, a header has only the revision.
                var whole = new RangeResponse
                {
                    Header = header.Clone(), Kvs = { answer.Kvs }, More = answer.More, Count = answer.Count,
                };
                whole.Header.Revision = answer.Header?.Revision ?? header.Revision;
                cache.Add(range, whole.ToByteArray(), time);
            }
        }
    }

    private void InvalidateWrites(TxnRequest request)
    {
        InvalidateWrites(request.Success);
        InvalidateWrites(request.Failure);
    }

    private void InvalidateWrites(IEnumerable<RequestOp> operations)
    {
        foreach (var operation in operations)
        {
            switch (operation.RequestCase)
            {
                case RequestOp.RequestOneofCase.RequestPut:
                    cache.Invalidate(operation.RequestPut.Key, ByteString.Empty);
                    break;
                case RequestOp.RequestOneofCase.RequestDeleteRange:
                    cache.Invalidate(operation.RequestDeleteRange.Key, operation.RequestDeleteRange.RangeEnd);
                    break;
                case RequestOp.RequestOneofCase.RequestTxn:
                    InvalidateWrites(operation.RequestTxn);
                    break;
                default:
                    break;
            }
        }
    }
}
