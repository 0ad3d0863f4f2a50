using System.Buffers;
using System.Security.Authentication;
using Netcd.Base;
using Netcd.Native.Tls;

namespace Netcd.Tls.Serving;

/// <summary>The server's side of one handshake. It does no I/O on the connection. Belongs to one owner.</summary>
public sealed class ServerHandshake(TlsServer server) : IDisposable
{
    private TlsSession? _session;
    private VerifiedClients? _clients;
    private string? _refusal;

    /// <inheritdoc cref="TlsSession.PrefersHttp1"/>
    public bool PrefersHttp1 { get; init; }

    /// <summary>Whether <see cref="Step"/> has been called.</summary>
    public bool HasBegun => _clients is not null;

    /// <summary>Whether ALPN has selected HTTP/2. That is known before the server sends anything.</summary>
    public bool HasSelectedHttp2 => _session?.ApplicationProtocol() is [(byte)'h', (byte)'2'];

    /// <summary>The client, after its certificate has been verified.</summary>
    public VerifiedClient? Client { get; private set; }

    /// <summary>The host name that the client requested; empty if there is none.</summary>
    public string ServerName => _session?.ServerName ?? "";

    /// <summary>Continues the handshake, and returns true when it is complete. It computes, and reads files.</summary>
    /// <param name="received">Bytes from the client.</param>
    /// <param name="consumed">The number of bytes that belong to the handshake.</param>
    /// <param name="output">Gets the bytes for the client, after a failure the alert.</param>
    /// <exception cref="AuthenticationException">The handshake failed. The message is Go's if it is known.</exception>
    public bool Step(ReadOnlySpan<byte> received, out int consumed, IBufferWriter<byte> output)
    {
        if (_session is null)
        {
            (var context, _clients) = server.Current();
            _session = new TlsSession(context) { PrefersHttp1 = PrefersHttp1 };
        }

        try
        {
            var isComplete = _session.Handshake(received, out consumed, output, Verify);
            Invariant.Check(!isComplete || Client is not null || !server.Options.RequiresClientCertificate);
            return isComplete;
        }
        catch (AuthenticationException failure)
        {
            throw new AuthenticationException(_refusal ?? TlsErrorText.Of(failure.Message, isServer: true), failure);
        }
    }

    /// <summary>Gives away the session of a completed handshake.</summary>
    public TlsSession TakeSession()
    {
        var session = _session ?? throw new InvalidOperationException("the handshake has no session");
        _session = null;
        return session;
    }

    public void Dispose() => _session?.Dispose();

    private CertificateVerdict Verify(byte[][] sent)
    {
        var client = _clients?.Verify(sent, out _refusal);
        _refusal ??= client is null ? null : server.Files.Revoked(client.Sent);
        Client = _refusal is null ? client : null;
        return Client is not null ? CertificateVerdict.Accepted : TlsErrorText.VerdictOf(_refusal);
    }
}
