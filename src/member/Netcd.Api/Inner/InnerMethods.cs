using Google.Protobuf;
using Netcd.Api.Access;
using Netcd.Api.Calls;
using Netcd.Api.Kv;
using Netcd.Api.Leases;
using Netcd.Api.Watch;
using Netcd.Base;
using Netcd.Grpc;

namespace Netcd.Api.Inner;

/// <summary>
/// The methods that locks and elections use. They are of the same types as those that clients call, but are not in the
/// metrics. In etcd, too, inner calls bypass the interceptors that count.
/// </summary>
internal sealed class InnerMethods
{
    public InnerMethods(ApiContext api)
    {
        var uncounted = api.Uncounted();
        Callers = api.Callers;
        Range = new RangeMethod(uncounted).Method;
        DeleteRange = new DeleteRangeMethod(uncounted).Method;
        Txn = new TxnMethod(uncounted).Method;
        Watch = new ApiWatchMethod(uncounted).Method;
        LeaseGrant = new LeaseGrantMethod(uncounted).Method;
    }

    /// <summary>The keys with which calls of this member wait for locks and elections.</summary>
    public KeyClaims<ByteString> Claims { get; } = new(remembersOwners: false);

    public QueueTails Tails { get; } = new();

    public CallerGate Callers { get; }

    public Method Range { get; }

    public Method DeleteRange { get; }

    public Method Txn { get; }

    public Method Watch { get; }

    public Method LeaseGrant { get; }
}
