using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Native.Tls;

/// <summary>What a TLS server offers and asks for.</summary>
public sealed record TlsContextOptions
{
    /// <summary>The server's certificate with its RSA or ECDSA key.</summary>
    public required X509Certificate2 Certificate { get; init; }

    /// <summary>The certificates that are sent after it.</summary>
    public IReadOnlyList<X509Certificate2> Issuers { get; init; } = [];

    /// <summary>Suites of both versions, the preferred ones first. Those that OpenSSL lacks are ignored.</summary>
    public required IReadOnlyList<TlsCipherSuite> CipherSuites { get; init; }

    public bool AllowsTls12 { get; init; } = true;

    public bool AllowsTls13 { get; init; } = true;

    public bool RequiresClientCertificate { get; init; }

    /// <summary>The CAs whose names are sent to clients, which may use them to choose their certificate.</summary>
    public IReadOnlyList<X509Certificate2> ClientAuthorities { get; init; } = [];
}
