using System.Net.Sockets;
using System.Security.Authentication;
using Netcd.Client.Endpoints;
using Netcd.Grpc.Client;
using Netcd.Grpc.Dialing;

namespace Netcd.Client.Calls;

/// <summary>
/// Error texts for connections that failed or closed before a call, as Go's net, crypto/tls and grpc packages write
/// them.
/// </summary>
internal static class DialErrors
{
    public static string TextOf(Endpoint endpoint, Exception? problem)
    {
        var (network, address) = endpoint.UnixPath is { } path
            ? ("unix", endpoint.MayHaveSecret ? endpoint.Shown : path)
            : ("tcp", endpoint.Address.Authority);
        for (var inner = problem; inner is not null; inner = inner.InnerException)
        {
            switch (inner)
            {
                case TunnelException:
                    return Dialing(inner.Message);
                case SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData }:
                    return Dialing($"dial {network}: lookup {endpoint.Address.DnsSafeHost}: no such host");
                case SocketException socket:
                    return Dialing($"dial {network} {address}: {Words(socket)}");
                case AuthenticationException:
                    var reason = inner.GetBaseException().Message;
                    return $"connection error: desc = \"transport: authentication handshake failed: {reason}\"";
                case NoGreetingException:
                    return $"connection error: desc = \"{inner.Message}\"";
                case HttpProtocolException:
                    return "the connection is draining";
                default:
                    break;
            }
        }

        return Dialing($"dial {network} {address}: i/o timeout");
    }

    private static string Dialing(string text) =>
        $"connection error: desc = \"transport: Error while dialing: {text}\"";

    private static string Words(SocketException problem) => problem.SocketErrorCode switch
    {
        SocketError.ConnectionRefused => "connect: connection refused",
        SocketError.HostUnreachable => "connect: no route to host",
        SocketError.NetworkUnreachable => "connect: network is unreachable",
        SocketError.AddressNotAvailable => "connect: cannot assign requested address",
        SocketError.AccessDenied => "connect: permission denied",
        SocketError.TimedOut => "connect: connection timed out",
        _ => $"connect: {problem.Message.ToLowerInvariant()}",
    };
}
