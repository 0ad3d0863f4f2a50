using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace Netcd.Grpc.Server.Accepting;

/// <summary>Creates the listening sockets.</summary>
internal static class ListenSocket
{
    private const int Backlog = 4096;
    private const int SocketLevel = 1;
    private const int ReuseAddress = 2;
    private const int ReusePort = 15;
    private const int IpProtocolTcp = 6;
    private const int TcpCongestion = 13;
    private const int TcpNotSentLowWater = 25;

    // The kernel's TCP_CA_NAME_MAX.
    private const int NameBytesMax = 16;

    /// <summary>
    /// Returns a bound socket like the transport's own, except that a socket on a loopback address gets a congestion
    /// algorithm without pacing. BBR, where it is the system's default, makes every 64 KiB wait for a timer. On a path
    /// without a bottleneck this only costs time: a quarter of the CPU for a long list (docs/adr/0006). Connections
    /// inherit the algorithm from the listening socket. Changing it later does not help, because the pacing stays once
    /// BBR has been active on a connection.
    /// </summary>
    /// <exception cref="ListenException">The address is in use or does not belong to this machine.</exception>
    public static Socket Bind(
        EndPoint endpoint, bool reusesPort = false, bool reusesAddress = false, int? unsentBytesMax = null)
    {
        Socket socket;
        try
        {
            socket = endpoint is IPEndPoint internet && (reusesPort || reusesAddress)
                ? BindShared(internet, reusesPort, reusesAddress)
                : SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
        }
        catch (SocketException problem)
        {
            throw new ListenException(endpoint, problem);
        }

        if (OperatingSystem.IsLinux() && endpoint is IPEndPoint { Address: var own } && IPAddress.IsLoopback(own))
        {
            AvoidPacing(socket);
        }

        if (OperatingSystem.IsLinux() && endpoint is IPEndPoint && unsentBytesMax is { } unsent)
        {
            socket.SetRawSocketOption(IpProtocolTcp, TcpNotSentLowWater, BitConverter.GetBytes(unsent));
        }

        return socket;
    }

    /// <summary>Returns a socket like that of <see cref="Bind"/>, for which the system takes connections.</summary>
    /// <exception cref="ListenException">The address is in use or does not belong to this machine.</exception>
    public static Socket Listen(EndPoint endpoint, bool reusesPort, bool reusesAddress, int? unsentBytesMax)
    {
        var socket = Bind(endpoint, reusesPort, reusesAddress, unsentBytesMax);
        try
        {
            socket.Listen(Backlog);
            return socket;
        }
        catch (SocketException problem)
        {
            // Another socket that shares the address started to listen first.
            socket.Dispose();
            throw new ListenException(endpoint, problem);
        }
    }

    /// <summary>Returns a socket that keeps others from an address, except those that may share it.</summary>
    /// <exception cref="ListenException">The address is in use or does not belong to this machine.</exception>
    public static Socket Reserve(EndPoint endpoint, bool reusesPort)
    {
        var socket = Bind(endpoint, reusesPort);
        try
        {
            // Only a socket that listens excludes others. On a shared port it would take their connections.
            if (!reusesPort)
            {
                socket.Listen();
            }

            return socket;
        }
        catch (SocketException problem)
        {
            socket.Dispose();
            throw new ListenException(endpoint, problem);
        }
    }

    // The options must be set before the bind, and the transport's own method binds at once.
    private static Socket BindShared(IPEndPoint endpoint, bool reusesPort, bool reusesAddress)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (reusesPort)
            {
                socket.SetRawSocketOption(SocketLevel, ReusePort, BitConverter.GetBytes(1));
            }

            if (reusesAddress)
            {
                socket.SetRawSocketOption(SocketLevel, ReuseAddress, BitConverter.GetBytes(1));
            }

            if (endpoint.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(endpoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static void AvoidPacing(Socket socket)
    {
        try
        {
            Span<byte> name = stackalloc byte[NameBytesMax];
            var length = socket.GetRawSocketOption(IpProtocolTcp, TcpCongestion, name);
            if (name[..length].StartsWith("bbr"u8))
            {
                // Every kernel has this algorithm and lets every user select it.
                socket.SetRawSocketOption(IpProtocolTcp, TcpCongestion, "reno"u8);
            }
        }
        catch (SocketException)
        {
            // The kernel or a sandbox does not allow the change, so keep the default.
        }
    }
}
