using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Netcd.Grpc.Server.Sockets;

namespace Netcd.Grpc.Server.Accepting;

/// <summary>
/// Starts every accepted connection: the TLS handshake if the listener has TLS, then the detection of the protocol from
/// the first bytes, then the protocol itself.
/// </summary>
internal sealed class ConnectionStarter(
    ListenerOptions listener,
    GrpcLimits limits,
    TimeProvider time,
    ILogger logger,
    HalfOpenGate halfOpen,
    ConnectionDelegate http2,
    ConnectionDelegate http1)
{
    public async Task ServeAsync(ConnectionContext connection)
    {
        var polled = (PolledConnection)connection;
        listener.Slots?.Assign(polled);
        connection.Features.Set(listener);
        connection.RemoteEndPoint = WildcardAddress.Plain(connection.RemoteEndPoint);
        connection.Features.Set(new PeerIdentity(connection.RemoteEndPoint, null, "") { Usage = polled.Usage });
        polled.Usage.OpenedAt = time.GetTimestamp();
        listener.Connections?.Add(polled.Usage);
        try
        {
            await ContinueAsync(connection, await EnterAsync(polled));
        }
        catch (Exception error) when (error is OperationCanceledException or IOException or ConnectionResetException)
        {
            // The client disconnected, or took too long to send its first bytes.
            connection.Abort();
        }
        catch (Exception error)
        {
            HostLog.ConnectionFailed(logger, error);
            connection.Abort();
        }
        finally
        {
            listener.Connections?.Remove(polled.Usage);

            // Close it before its slot is free, because the slots limit the descriptors.
            await connection.DisposeAsync();
            listener.Slots?.Release(polled);
        }
    }

    private async Task ContinueAsync(ConnectionContext connection, WireProtocol protocol)
    {
        switch (protocol)
        {
            case WireProtocol.Http2 when await AdmitsHttp2Async(connection):
                await http2(connection);
                break;
            case WireProtocol.Http2:
                connection.Abort();
                break;
            case WireProtocol.Http1:
                await ServeHttp1Async(connection);
                break;
            case WireProtocol.Closed:
                // Reset it, unless the alert of a failed handshake has to reach the client.
                if (connection.Transport.Output.UnflushedBytes == 0)
                {
                    connection.Abort();
                }

                break;
        }
    }

    private Task<bool> AdmitsHttp2Async(ConnectionContext connection) =>
        listener.AdmitsHttp2?.WaitAsync(connection.ConnectionClosed) ?? Task.FromResult(true);

    private async Task ServeHttp1Async(ConnectionContext connection)
    {
        // Kestrel drops a request when its client closes its side. But nc does that and then waits for the answer.
        // Peers never close only their side, and their messages must not wait behind the work of clients.
        var isPeer = listener.Kind == "peer";
        var hop = new PoolHop(isPeer ? null : new InlineLimit());
        using var halfClose = isPeer ? null : new HalfCloseTimer(time, connection.ConnectionClosed);
        if (halfClose is not null)
        {
            connection.Features.Set(new ClientEnd(connection.ConnectionClosed));
            connection.ConnectionClosed = halfClose.Gone;
        }

        // Kestrel's HTTP/1 and the application behind it may block, so they must not run on the thread that polls the
        // sockets.
        var transport = connection.Transport;
        connection.Transport = new DuplexPipe(
            new PoolPipeReader(transport.Input, hop), new PoolPipeWriter(transport.Output, hop, halfClose));
        await Task.Yield();
        await http1(connection);
        connection.Transport = transport;
    }

    private async Task<WireProtocol> EnterAsync(PolledConnection connection)
    {
        using var patience = new Patience(
            listener.Tls is null ? limits.PrefaceTimeout : limits.HandshakeTimeout,
            halfOpen,
            time,
            () => listener.Tls is { Turns.HasWaiting: true });
        patience.Begin();
        var server = listener.Tls;
        if (server is null)
        {
            var plain = await ProtocolSniffer.SniffAsync(connection.Transport.Input, patience.Token);
            return plain == WireProtocol.Tls ? WireProtocol.Closed : plain;
        }

        if (listener.AllowsPlaintext)
        {
            var first = await ProtocolSniffer.SniffAsync(connection.Transport.Input, patience.Token);
            if (first != WireProtocol.Tls)
            {
                return first;
            }
        }

        var admission = listener.AdmitsHttp2 is { IsCompletedSuccessfully: true, Result: true }
            ? null
            : listener.AdmitsHttp2;
        using var handshake = new TlsHandshake(connection, server, patience, admission);
        if (!await handshake.RunAsync(listener, logger))
        {
            return WireProtocol.Closed;
        }

        patience.End();
        patience.Renew(limits.PrefaceTimeout);
        patience.Begin();
        var inner = await ProtocolSniffer.SniffAsync(connection.Transport.Input, patience.Token);
        return inner == WireProtocol.Tls ? WireProtocol.Closed : inner;
    }
}
