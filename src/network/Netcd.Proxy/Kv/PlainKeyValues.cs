using Google.Protobuf;
using Netcd.Client;
using Netcd.Proto.EtcdServer;
using Netcd.Proxy.Calls;

namespace Netcd.Proxy.Kv;

/// <summary>
/// Key-value operations at the members, without a namespace. A list is passed on as bytes, because the objects of its
/// keys would cause long garbage collections, which stop all clients.
/// </summary>
/// <remarks>Only a namespace, ordering and leasing would need to look into a list.</remarks>
internal sealed class PlainKeyValues(EtcdClient client) : MemberKeyValues(client), IKeyValues
{
    public Task<byte[]> RangeBytesAsync(RangeRequest request, ForwardedCaller caller, CancellationToken cancellation) =>
        caller.View(Client)
            .CallAsync("/etcdserverpb.KV/Range", request.ToByteArray(), isRepeatable: true, cancellation);
}
