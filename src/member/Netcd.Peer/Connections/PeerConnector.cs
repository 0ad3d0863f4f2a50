using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Netcd.Grpc.Dialing;
using Netcd.Tls.Dialing;

namespace Netcd.Peer.Connections;

/// <summary>
/// Opens connections to peers for HTTP/1.1. No protocol is negotiated, because Go's peer ports would choose HTTP/2.
/// </summary>
/// <param name="tls">Null if this member has no peer certificate; https URLs then fail.</param>
/// <param name="timeout">Time limit for connecting and the handshake together.</param>
/// <param name="time">The clock for the time limit.</param>
/// <param name="local">The local address of connections; null leaves the choice to the system.</param>
internal sealed class PeerConnector(
    TlsClient? tls, TimeSpan timeout, TimeProvider time, IPAddress? local = null) : IPeerNetwork
{
    /// <exception cref="SocketException">The connection failed.</exception>
    /// <exception cref="AuthenticationException">TLS failed.</exception>
    /// <exception cref="IOException">The peer ended the connection during the handshake.</exception>
    /// <exception cref="TimeoutException">The time limit was exceeded.</exception>
    public async Task<PeerConnection> ConnectAsync(PeerUrl url, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await using var timer = time.CreateTimer(
            static state => ((CancellationTokenSource)state!).Cancel(), // Not null: passed here.
            limit,
            timeout,
            Timeout.InfiniteTimeSpan);
        try
        {
            return await ConnectCoreAsync(url, limit.Token);
        }
        catch (OperationCanceledException late) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"dial {url.Authority}: i/o timeout", late);
        }
        catch (SocketException unknown) when (
            unknown.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain)
        {
            // The system's own words may be just "Resource temporarily unavailable".
            var reason = unknown.SocketErrorCode == SocketError.TryAgain ? "no answer from DNS" : "no such host";
            throw new SocketException((int)unknown.SocketErrorCode, $"dial tcp: lookup {url.Host}: {reason}");
        }
    }

    /// <inheritdoc/>
    public HttpMessageHandler NewHandler(TimeSpan? lifetime, int connectionsMax) => new SocketsHttpHandler
    {
        MaxConnectionsPerServer = connectionsMax,
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        ActivityHeadersPropagator = null,
        PooledConnectionIdleTimeout = PeerLimits.IdleConnectionTimeout,
        PooledConnectionLifetime = lifetime ?? Timeout.InfiniteTimeSpan,
        MaxResponseHeadersLength = PeerLimits.ResponseHeadBytesMax / 1024,
        ConnectTimeout = Timeout.InfiniteTimeSpan,
        ConnectCallback = async (context, cancellation) =>
        {
            try
            {
                return (await ConnectAsync(PeerHttp.UrlOf(context.InitialRequestMessage), cancellation)).Stream;
            }
            catch (Exception refused) when (refused is AuthenticationException or TimeoutException)
            {
                throw new HttpRequestException(refused.Message, refused);
            }
        },
    };

    private async Task<PeerConnection> ConnectCoreAsync(PeerUrl url, CancellationToken cancellation)
    {
        var socket = url.SocketFile is null
            ? await TcpDialer.ConnectAsync(url.Host, url.Port, Prepare, cancellation)
            : new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            if (url.SocketFile is { } file)
            {
                await socket.ConnectAsync(new UnixDomainSocketEndPoint(file), cancellation);
            }

            return url.IsTls
                ? await AuthenticateAsync(socket, url, cancellation)
                : new PeerConnection(socket, new NetworkStream(socket, ownsSocket: true));
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private void Prepare(Socket socket)
    {
        TcpKeepAlive.OfServer(socket);
        if (local is not null)
        {
            // The socket supports both versions of IP, and uses IPv6 addresses for both.
            socket.Bind(new IPEndPoint(local.MapToIPv6(), 0));
        }
    }

    private async Task<PeerConnection> AuthenticateAsync(Socket socket, PeerUrl url, CancellationToken cancellation)
    {
        if (tls is null)
        {
            throw new AuthenticationException(
                $"cannot dial {url.Text}: KeyFile and CertFile are not presented");
        }

        var connection = new NetworkStream(socket, ownsSocket: true);
        return new PeerConnection(socket, await tls.AuthenticateAsync(connection, url.Host, false, cancellation));
    }
}
