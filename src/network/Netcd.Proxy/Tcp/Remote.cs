using System.Net;
using System.Net.Sockets;
using Netcd.Grpc.Dialing;
using Netcd.Grpc.Server;
using Netcd.Proxy.Discovery;

namespace Netcd.Proxy.Tcp;

/// <summary>An endpoint, and whether the last connection to it succeeded.</summary>
internal sealed class Remote(SrvEndpoint record)
{
    private volatile bool _isActive = true;

    public SrvEndpoint Record { get; } = record;

    public MemberEndpoint Endpoint => Record.Target;

    public bool IsActive
    {
        get => _isActive;
        set => _isActive = value;
    }

    /// <summary>Connects to the endpoint. Returns null if that fails.</summary>
    public async Task<Socket?> TryConnectAsync(CancellationToken cancellation)
    {
        try
        {
            // Members may listen on a wildcard address. For a client, that means the local machine.
            IPAddress[] local = [IPAddress.Loopback, IPAddress.IPv6Loopback];
            return await (IPAddress.TryParse(Endpoint.Host, out var address) && WildcardAddress.IsAny(address)
                ? TcpDialer.ConnectAsync(local, Endpoint.Port, TcpKeepAlive.OfGateway, cancellation)
                : TcpDialer.ConnectAsync(Endpoint.Host, Endpoint.Port, TcpKeepAlive.OfGateway, cancellation));
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
