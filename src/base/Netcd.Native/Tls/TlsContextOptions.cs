using System.Net.Security;
using System.Runtime.InteropServices;

namespace Netcd.Native.Tls;

/// <summary>What one side of TLS connections offers and asks for.</summary>
public sealed record TlsContextOptions
{
    public required bool IsServer { get; init; }

    /// <summary>The certificates to send, in DER, our own first. A client may have none.</summary>
    public IReadOnlyList<byte[]> Chain { get; init; } = [];

    /// <summary>The private key of the first certificate, as OpenSSL's EVP_PKEY.</summary>
    public SafeHandle? Key { get; init; }

    /// <summary>Suites of both versions, the preferred ones first. Those that OpenSSL lacks are ignored.</summary>
    public required IReadOnlyList<TlsCipherSuite> CipherSuites { get; init; }

    public bool AllowsTls12 { get; init; } = true;

    public bool AllowsTls13 { get; init; } = true;

    /// <summary>Whether a server asks for certificates. A client always does.</summary>
    public bool RequiresClientCertificate { get; init; }

    /// <summary>The subjects of CAs, in DER. Clients may use them to choose their certificate.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> AuthorityNames { get; init; } = [];
}
