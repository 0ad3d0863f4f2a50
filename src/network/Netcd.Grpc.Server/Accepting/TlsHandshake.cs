using System.Buffers;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.Logging;
using Netcd.Grpc.Server.Sockets;
using Netcd.Tls;
using Netcd.Tls.Serving;

namespace Netcd.Grpc.Server.Accepting;

/// <summary>Passes the bytes of a TLS handshake between a connection and <see cref="ServerHandshake"/>.</summary>
/// <remarks><c>admission</c> is <see cref="ListenerOptions.AdmitsHttp2"/>, or null if that is true already.</remarks>
internal sealed class TlsHandshake(
    PolledConnection connection, TlsServer server, Patience patience, Task<bool>? admission) : IDisposable
{
    private const string Closed = "EOF";
    private const string Reset = "read: connection reset by peer";

    private readonly ServerHandshake _handshake = new(server) { PrefersHttp1 = admission is not null };

    /// <summary>
    /// Performs the handshake, turns on encryption, and sets the <see cref="PeerIdentity"/> and Kestrel's TLS features
    /// on the connection. Returns false if the client is not admitted, or if the handshake failed, which has then been
    /// logged. It starts and ends while the client's time is counted.
    /// </summary>
    public async Task<bool> RunAsync(ListenerOptions listener, ILogger logger)
    {
        try
        {
            var first = await ProtocolSniffer.SniffAsync(connection.Transport.Input, patience.Token);
            if (first != WireProtocol.Tls)
            {
                throw new AuthenticationException(first == WireProtocol.Closed ? Closed : TlsErrorText.NotTls);
            }

            if (!await ExchangeAsync())
            {
                connection.Abort();
                return false;
            }

            if (listener.ClientSan is { } san && _handshake.Client is { } client
                && await san.RefuseAsync(client.Certificate, connection.RemoteEndPoint, patience.Token) is { } wrong)
            {
                throw new AuthenticationException(wrong);
            }
        }
        catch (Exception error) when (error is AuthenticationException or IOException or OperationCanceledException)
        {
            var text = TextOf(error);
            HostLog.Rejected(
                logger, listener.Kind, connection.RemoteEndPoint?.ToString() ?? "", _handshake.ServerName, text,
                hasLeft: text is Closed or Reset);
            return false;
        }

        Start();
        return true;
    }

    public void Dispose() => _handshake.Dispose();

    private string TextOf(Exception error) => error switch
    {
        OperationCanceledException => connection.ConnectionClosed.IsCancellationRequested ? Closed : "i/o timeout",
        ConnectionResetException => Reset,
        IOException => Closed,
        _ => error.Message,
    };

    // What the client sends after the handshake stays in the transport. After a failure, the alert is not flushed yet.
    private async Task<bool> ExchangeAsync()
    {
        var work = new HandshakeWork(server.Turns, patience);
        var input = connection.Transport.Input;
        for (var isComplete = false; !isComplete;)
        {
            var read = input.TryRead(out var ready) ? ready : await input.ReadAsync(patience.Token);
            if (read.Buffer.IsEmpty)
            {
                throw new EndOfStreamException();
            }

            await work.BeginAsync();
            try
            {
                isComplete = Step(read.Buffer);
            }
            finally
            {
                work.Rest();
            }

            if (!await IsAdmittedAsync())
            {
                return false;
            }

            await connection.Transport.Output.FlushAsync(patience.Token);
        }

        return true;
    }

    // Some gRPC clients take a finished handshake for a server that is ready.
    private async ValueTask<bool> IsAdmittedAsync()
    {
        if (admission is null || !_handshake.HasSelectedHttp2)
        {
            return true;
        }

        patience.End();
        await ((Task)admission.WaitAsync(connection.ConnectionClosed))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        patience.Begin();
        return admission is { IsCompletedSuccessfully: true, Result: true };
    }

    private bool Step(ReadOnlySequence<byte> received)
    {
        // A client that closes its side before our first answer cannot finish, so it does not get a signature.
        if (!_handshake.HasBegun && connection.ConnectionClosed.IsCancellationRequested)
        {
            throw new EndOfStreamException();
        }

        var isComplete = _handshake.Step(received.FirstSpan, out var consumed, connection.Transport.Output);
        connection.Transport.Input.AdvanceTo(received.GetPosition(consumed));
        return isComplete;
    }

    private void Start()
    {
        var (client, session) = (_handshake.Client, _handshake.TakeSession());
        var features = new TlsFeatures(session, client?.FrameworkCertificate);
        connection.Features.Set<ITlsConnectionFeature>(features);
        connection.Features.Set<ITlsHandshakeFeature>(features);
        connection.Features.Set<ITlsApplicationProtocolFeature>(features);
        var name = connection.Usage.Certificate = client?.Certificate.CommonName ?? "";
        var peer = new PeerIdentity(connection.RemoteEndPoint, client?.FrameworkCertificate, name);
        connection.Features.Set(peer with { Usage = connection.Usage });
        connection.StartTls(session);
    }
}
