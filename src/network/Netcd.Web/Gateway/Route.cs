using Netcd.Grpc;
using Netcd.Web.Gateway.Json;

namespace Netcd.Web.Gateway;

/// <summary>The method that a path of the gateway calls.</summary>
/// <param name="MethodPath">The path of the gRPC method.</param>
/// <param name="Method">The method; null if it is not served.</param>
/// <param name="Request">The shape of its requests.</param>
/// <param name="Response">The shape of its responses.</param>
internal sealed record Route(
    string MethodPath, Method? Method, GatewayMessageShape Request, GatewayMessageShape Response);
