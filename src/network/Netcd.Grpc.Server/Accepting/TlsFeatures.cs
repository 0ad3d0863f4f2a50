using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using TlsSession = Netcd.Native.Tls.TlsSession;

namespace Netcd.Grpc.Server.Accepting;

/// <summary>The features that ASP.NET Core expects of an encrypted connection.</summary>
internal sealed class TlsFeatures(TlsSession session, X509Certificate2? certificate)
    : ITlsConnectionFeature, ITlsHandshakeFeature, ITlsApplicationProtocolFeature
{
    public X509Certificate2? ClientCertificate { get; set; } = certificate;

    public ReadOnlyMemory<byte> ApplicationProtocol { get; } = session.ApplicationProtocol();

    public SslProtocols Protocol { get; } = session.Protocol;

    public TlsCipherSuite? NegotiatedCipherSuite { get; } = session.CipherSuite;

    public string HostName { get; } = session.ServerName;

#pragma warning disable SYSLIB0058 // Members of the interface, obsolete and never read here.
    public CipherAlgorithmType CipherAlgorithm => default;

    public int CipherStrength => 0;

    public HashAlgorithmType HashAlgorithm => default;

    public int HashStrength => 0;

    public ExchangeAlgorithmType KeyExchangeAlgorithm => default;

    public int KeyExchangeStrength => 0;
#pragma warning restore SYSLIB0058

    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) =>
        Task.FromResult(ClientCertificate);
}
