using System.Net;
using System.Net.Sockets;

namespace Netcd.Grpc.Server;

/// <summary>It is not possible to listen on an address. The message is that of Go's net package.</summary>
public sealed class ListenException(EndPoint endPoint, string reason, Exception problem)
    : IOException($"listen {Network(endPoint)} {endPoint}: bind: {reason}", problem)
{
    public ListenException(EndPoint endPoint, SocketException problem)
        : this(endPoint, ReasonOf(problem), problem)
    {
    }

    public EndPoint EndPoint { get; } = endPoint;

    /// <summary>The reason, with the system's text.</summary>
    public string Reason { get; } = reason;

    private static string Network(EndPoint endPoint) => endPoint is UnixDomainSocketEndPoint ? "unix" : "tcp";

    private static string ReasonOf(SocketException problem) => problem.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse => "address already in use",
        SocketError.AddressNotAvailable => "cannot assign requested address",
        SocketError.AccessDenied => "permission denied",
        _ => problem.Message.ToLowerInvariant(),
    };
}
