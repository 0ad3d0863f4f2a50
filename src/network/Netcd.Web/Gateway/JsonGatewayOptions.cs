using Netcd.Grpc;
using Netcd.Grpc.Server;

namespace Netcd.Web.Gateway;

/// <summary>What a <see cref="JsonGateway"/> needs besides the methods.</summary>
public sealed record JsonGatewayOptions
{
    /// <summary><c>--max-request-bytes</c>.</summary>
    public required int MaxRequestBytes { get; init; }

    /// <summary>Clock of deadlines and of the budget for long bodies.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Is told of the gateway's calls; null for nobody.</summary>
    public ICallObserver? Observer { get; init; }

    /// <summary>Reports a handler's exception, and returns the status that a gRPC client would get.</summary>
    public required Func<Exception, Method, Status> Fault { get; init; }

    /// <summary>
    /// Whether errors repeat their message in the field <c>error</c>, as up to etcd 3.5. Patroni reads only that.
    /// </summary>
    public Func<bool>? HasErrorField { get; init; }
}
