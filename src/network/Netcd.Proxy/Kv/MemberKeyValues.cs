using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Kv;

/// <summary>Key-value operations at the members, within the proxy's namespace if it has one.</summary>
internal class MemberKeyValues(EtcdClient client) : IKeyValues
{
    protected EtcdClient Client { get; } = client;

    public Task<RangeResponse> RangeAsync(
        RangeRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        caller.View(Client).Kv.RangeAsync(request, cancellation);

    public Task<PutResponse> PutAsync(PutRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        caller.View(Client).Kv.PutAsync(request, cancellation);

    public Task<DeleteRangeResponse> DeleteRangeAsync(
        DeleteRangeRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        caller.View(Client).Kv.DeleteRangeAsync(request, cancellation);

    public Task<TxnResponse> TxnAsync(TxnRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        caller.View(Client).Kv.TxnAsync(request, cancellation);

    public Task<CompactionResponse> CompactAsync(
        CompactionRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        caller.View(Client).Kv.CompactAsync(request, cancellation);
}
