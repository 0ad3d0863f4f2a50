using System.Net.Sockets;

namespace Netcd.Grpc.Dialing;

/// <summary>
/// Makes the system probe a quiet connection, and close it if the other machine has vanished. The values are those
/// that Go etcd sets.
/// </summary>
public static class TcpKeepAlive
{
    private const int EtcdIdleSeconds = 30;
    private const int GoIdleSeconds = 15;
    private const int IntervalSeconds = 15;
    private const int Probes = 9;

    /// <summary>For connections that a member or a gRPC proxy accepts, and those that a member dials.</summary>
    public static void OfServer(Socket socket) => Set(socket, EtcdIdleSeconds);

    /// <summary>For both sides of <c>etcd gateway</c>, which has Go's defaults.</summary>
    public static void OfGateway(Socket socket) => Set(socket, GoIdleSeconds);

    /// <summary>For connections that a gRPC client dials. As in grpc-go, the system decides the times.</summary>
    public static void OfClient(Socket socket) =>
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);

    private static void Set(Socket socket, int idleSeconds)
    {
        OfClient(socket);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, idleSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, IntervalSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }
        catch (SocketException) when (!OperatingSystem.IsLinux())
        {
            // Not every system has these options. Its own times then apply.
        }
    }
}
