using System.ComponentModel;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Dialing;

namespace Netcd.Grpc.Tls;

/// <summary>TLS options for connections to a server, with the checks and error texts of Go's client.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClientTls
{
    /// <summary>Reads the certificates of a CA file.</summary>
    /// <exception cref="CryptographicException">The file contains no certificate, or a damaged one. The message names
    /// the file.</exception>
    public static X509Certificate2Collection ReadAuthorities(string path) =>
        PemCertificates.ReadAuthorities(PemFile.Read(path));

    /// <summary>
    /// Reads a client certificate with its key, and the intermediate certificates after it in the file.
    /// </summary>
    /// <exception cref="CryptographicException">The certificate and key do not match, or a file is invalid. The message
    /// names the files.</exception>
    public static SslStreamCertificateContext ReadCertificate(string certificate, string key) =>
        ReadCertificate(PemFile.Read(certificate), PemFile.Read(key));

    /// <inheritdoc cref="ReadCertificate(string, string)"/>
    public static SslStreamCertificateContext ReadCertificate(PemFile certificate, PemFile key)
    {
        var (leaf, issuers) = PemCertificates.ReadPair(certificate, key);
        return SslStreamCertificateContext.Create(leaf, issuers, offline: true);
    }

    /// <inheritdoc cref="FrameworkTrust.Apply"/>
    public static void Trust(this SslClientAuthenticationOptions options, X509Certificate2Collection? authorities) =>
        FrameworkTrust.Apply(options, authorities);

    /// <summary>Accepts any server certificate.</summary>
    public static void TrustAnybody(this SslClientAuthenticationOptions options)
    {
        // The framework still builds the chain. Without this it would download missing issuers from an address in the
        // certificate.
        options.Trust(authorities: null);
#pragma warning disable CA5359, MA0039 // The flag asks for exactly this, and says in its name what it costs.
        options.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
#pragma warning restore CA5359, MA0039
    }

    /// <inheritdoc cref="FrameworkTrust.Check"/>
    public static bool Check(string host, X509Certificate2? certificate, X509Chain? chain) =>
        FrameworkTrust.Check(host, certificate, chain);
}
