using System.Net.Security;
using System.Security.Authentication;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.Logging;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Grpc.Server.Accepting;
using Netcd.Grpc.Server.Sockets;
using Netcd.Native.Tls;

namespace Netcd.Grpc.Server.Tls;

/// <summary>
/// The TLS configuration of listeners: certificate, key, trusted CAs and revocation list. The files are read again when
/// they change. Thread safe; connections and listeners share it.
/// </summary>
public sealed class TlsServer
{
    private readonly TlsServerOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly TlsFiles _files;
    private readonly ClientCertificateCheck _check;
    private readonly ClientSan _san;
    private readonly TlsCipherSuite[] _cipherSuites;
    private readonly HandshakeTurns _turns = new(Environment.ProcessorCount);

    // Guards _setup, which is made for the first handshake, and again when the files have changed.
    private readonly Lock _gate = new();
    private TlsSetup? _setup;

    /// <exception cref="TlsConfigurationException">
    /// A file is missing or invalid, or the options contradict each other.
    /// </exception>
    public TlsServer(TlsServerOptions options, TimeProvider time, ILogger logger)
    {
        if (Contradiction(options) is { } error)
        {
            throw new TlsConfigurationException(error);
        }

        _options = options;
        _time = time;
        _logger = logger;
        _files = new TlsFiles(options, time, logger);
        _check = new ClientCertificateCheck(options, _files, time);
        _san = new ClientSan(options.NamesOf);
        _cipherSuites = CipherSuites.Offered(options.CipherSuites);
    }

    /// <summary>Whether handshakes are waiting for a processor.</summary>
    internal bool IsBusy => _turns.HasWaiting;

    /// <summary>
    /// Performs the handshake, turns on encryption, and sets the <see cref="PeerIdentity"/> and Kestrel's TLS features
    /// on the connection. Returns false if the handshake failed, which has then been logged. It starts and ends while
    /// the client's time is counted.
    /// </summary>
    internal async Task<bool> HandshakeAsync(PolledConnection connection, string kind, Patience patience)
    {
        using var handshake = new TlsHandshake(
            connection.Transport, new HandshakeWork(_turns, patience), patience, connection.ConnectionClosed);
        try
        {
            var first = await ProtocolSniffer.SniffAsync(connection.Transport.Input, patience.Token);
            if (first != WireProtocol.Tls)
            {
                throw new AuthenticationException(
                    first == WireProtocol.Closed ? "EOF" : "tls: first record does not look like a TLS handshake");
            }

            await handshake.RunAsync(CurrentSetup);
            Invariant.Check(handshake.Client is not null || !_options.RequiresClientCertificate);
            if (_options.VerifiesClientSan && handshake.Client is { } client
                && await _san.RefuseAsync(client.Certificate, connection.RemoteEndPoint, patience.Token) is { } wrong)
            {
                throw new AuthenticationException(wrong);
            }
        }
        catch (Exception error) when (error is AuthenticationException or IOException or OperationCanceledException)
        {
            var isClosed = connection.ConnectionClosed.IsCancellationRequested;
            var text = handshake.Refusal ?? TlsErrorText.For(error, isClosed);
            HostLog.Rejected(_logger, kind, connection.RemoteEndPoint?.ToString() ?? "", handshake.ServerName, text);
            return false;
        }

        var session = handshake.TakeSession();
        SetFeatures(connection, handshake.Client, session);
        connection.StartTls(session);
        return true;
    }

    private static string? Contradiction(TlsServerOptions options)
    {
        if (options.CertFile.Length == 0 || options.KeyFile.Length == 0)
        {
            return $"KeyFile and CertFile must both be present[key: {options.KeyFile}, cert: {options.CertFile}]";
        }

        return options.AllowedCommonNames.Count > 0 && options.AllowedHostnames.Count > 0
            ? $"AllowedCNs and AllowedHostnames are mutually exclusive (cns={List(options.AllowedCommonNames)}, "
                + $"hostnames={List(options.AllowedHostnames)})"
            : CipherSuites.Validate(options.CipherSuites);
    }

    private static string List(IReadOnlyList<string> items) => $"[{string.Join(' ', items.Select(GoText.Quote))}]";

    private static void SetFeatures(ConnectionContext connection, VerifiedClient? client, TlsSession session)
    {
        var features = new TlsFeatures(session, client?.Certificate);
        connection.Features.Set<ITlsConnectionFeature>(features);
        connection.Features.Set<ITlsHandshakeFeature>(features);
        connection.Features.Set<ITlsApplicationProtocolFeature>(features);
        connection.Features.Set(
            new PeerIdentity(connection.RemoteEndPoint, client?.Certificate, client?.CommonName ?? ""));
    }

    // An old context is left to the garbage collector, because a handshake that has just got it may still need it.
    private TlsSetup CurrentSetup()
    {
        lock (_gate)
        {
            var material = _files.Current();
            if (!ReferenceEquals(_setup?.Material, material))
            {
                _setup = new TlsSetup(material, ContextOf(material), new VerifiedClients(_check, material, _time));
            }

            return _setup;
        }
    }

    private TlsContext ContextOf(TlsMaterial material) => new(new TlsContextOptions
    {
        Certificate = material.Certificate.TargetCertificate,
        Issuers = material.Certificate.IntermediateCertificates,
        CipherSuites = _cipherSuites,
        AllowsTls12 = _options.MinVersion != SslProtocols.Tls13,
        AllowsTls13 = _options.MaxVersion != SslProtocols.Tls12,
        RequiresClientCertificate = _options.RequiresClientCertificate,
        ClientAuthorities = [.. material.TrustedCAs ?? []],
    });
}
