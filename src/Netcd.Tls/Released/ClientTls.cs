using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Grpc.Tls;

/// <summary>TLS options for connections to a server, with the checks and error texts of Go's client.</summary>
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

    /// <summary>
    /// Accepts servers whose certificate is valid for the host name and signed by one of these CAs, or by one of the
    /// system's if <paramref name="authorities"/> is null.
    /// </summary>
    public static void Trust(this SslClientAuthenticationOptions options, X509Certificate2Collection? authorities)
    {
        options.CertificateRevocationCheckMode = X509RevocationMode.NoCheck;
        options.CertificateChainPolicy = CertificateTrust.Policy(authorities, CertificateTrust.ServerUsage);
        options.RemoteCertificateValidationCallback = static (sender, certificate, chain, _) =>
            Check((sender as SslStream)?.TargetHostName ?? "", certificate as X509Certificate2, chain);
    }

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

    /// <summary>
    /// Checks a server's certificate. Throws if it is rejected, so that the caller who connects learns the reason.
    /// </summary>
    /// <exception cref="AuthenticationException">The certificate is not trusted, or is for another host.</exception>
    public static bool Check(string host, X509Certificate2? certificate, X509Chain? chain)
    {
        if (certificate is null || chain is null)
        {
            throw new AuthenticationException("tls: server didn't provide a certificate");
        }

        if (CertificateTrust.Refuse(certificate, chain) is { } error)
        {
            throw new AuthenticationException($"tls: failed to verify certificate: x509: {error}");
        }

        return CertificateTrust.HasHostname(certificate, host)
            ? true
            : throw new AuthenticationException(
                $"tls: failed to verify certificate: x509: certificate is not valid for {host}");
    }
}
