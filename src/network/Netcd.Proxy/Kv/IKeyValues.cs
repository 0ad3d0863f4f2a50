using Google.Protobuf;
using Netcd.Grpc.Server;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Kv;

/// <summary>
/// Key-value operations for the proxy's callers. As in etcd's proxy, implementations wrap one another.
/// </summary>
internal interface IKeyValues
{
    Task<RangeResponse> RangeAsync(RangeRequest request, ForwardedCaller caller, CancellationToken cancellation);

    /// <summary>Returns the response as its client gets it.</summary>
    async Task<byte[]> RangeBytesAsync(RangeRequest request, ForwardedCaller caller, CancellationToken cancellation)
    {
        var response = await RangeAsync(request, caller, cancellation);
        await (response.Kvs.Count > ProxyLimits.BriefKeysMax ? Workers.Web : Workers.None);
        return response.ToByteArray();
    }

    Task<PutResponse> PutAsync(PutRequest request, ForwardedCaller caller, CancellationToken cancellation);

    Task<DeleteRangeResponse> DeleteRangeAsync(
        DeleteRangeRequest request, ForwardedCaller caller, CancellationToken cancellation);

    Task<TxnResponse> TxnAsync(TxnRequest request, ForwardedCaller caller, CancellationToken cancellation);

    Task<CompactionResponse> CompactAsync(
        CompactionRequest request, ForwardedCaller caller, CancellationToken cancellation);
}
