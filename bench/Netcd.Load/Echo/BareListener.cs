using System.Net;
using System.Net.Sockets;

namespace Netcd.Load.Echo;

/// <summary>Opens the port of a bare server.</summary>
internal static class BareListener
{
    // IPPROTO_TCP and TCP_CONGESTION.
    private const int TcpLevel = 6;
    private const int CongestionOption = 13;

    /// <summary>Listens, and prints the ready line of etcd.</summary>
    public static Socket Open(int port)
    {
        // Connections inherit the options. Like netcd on loopback, it uses no pacing (docs/adr/0006).
        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        listener.SetRawSocketOption(TcpLevel, CongestionOption, "reno"u8);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        listener.Listen();
        Console.Out.WriteLine("serving client traffic");
        return listener;
    }
}
