using System.Security.Cryptography;
using Netcd.Tls.Dialing;

namespace Netcd.Daemon.Discovery;

/// <summary>
/// The TLS options for connections to the discovery service, from the flags. Source: newTLSConfig in etcd's
/// client/v3/config.go.
/// </summary>
internal static class DiscoveryTls
{
    /// <summary>Reads the flags. Returns null if endpoints without a scheme use plaintext.</summary>
    /// <exception cref="DiscoveryException">A file is missing, or does not contain a certificate.</exception>
    public static TlsClient? Of(DiscoveryOptions options)
    {
        var (certificate, key) = (options.CertFile, options.KeyFile);
        var trust = options.TrustedCAFile;
        var isUnverified = options.SkipsVerification;
        if (certificate.Length == 0 && key.Length == 0 && trust.Length == 0 && !isUnverified
            && options.IsInsecure)
        {
            return null;
        }

        if (certificate.Length == 0 != (key.Length == 0))
        {
            throw new DiscoveryException($"KeyFile and CertFile must both be present[key: {key}, cert: {certificate}]");
        }

        var tls = new TlsClientOptions
        {
            CertFile = certificate,
            KeyFile = key,
            TrustedCAFile = trust,
            SkipsVerification = isUnverified,
            TriesFirstPair = true,
        };
        try
        {
            return new TlsClient(tls, TimeProvider.System);
        }
        catch (Exception problem) when (problem is CryptographicException or IOException)
        {
            throw new DiscoveryException(problem.Message, problem);
        }
    }
}
