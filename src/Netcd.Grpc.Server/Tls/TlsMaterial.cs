using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Grpc.Tls;

namespace Netcd.Grpc.Server.Tls;

/// <summary>
/// The certificates loaded from one state of the files. Immutable, so a running handshake can continue to use them.
/// </summary>
/// <param name="Certificate">Our certificate with its intermediate certificates.</param>
/// <param name="TrustedCAs">The CAs that sign client certificates; null for the system's.</param>
internal sealed record TlsMaterial(SslStreamCertificateContext Certificate, X509Certificate2Collection? TrustedCAs)
{
    /// <exception cref="CryptographicException">
    /// The certificate and key do not match, or a file is invalid. The message names the files.
    /// </exception>
    public static TlsMaterial Load(WatchedFile certificate, WatchedFile key, WatchedFile? trustedCAs)
    {
        var authorities = trustedCAs is null ? null : PemCertificates.ReadAuthorities(trustedCAs.Pem);
        var (leaf, issuers) = PemCertificates.ReadPair(certificate.Pem, key.Pem);

        // The context collects the intermediate certificates that we send, also from the CA file.
        var trust = authorities is null
            ? null
            : SslCertificateTrust.CreateForX509Collection(authorities, sendTrustInHandshake: true);
        var context = SslStreamCertificateContext.Create(leaf, issuers, offline: true, trust);
        return new TlsMaterial(context, authorities);
    }
}
