using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Grpc.Tls;

namespace Netcd.Grpc.Server.Tls;

/// <summary>
/// Checks client certificates like Go's <c>RequireAndVerifyClientCert</c> together with etcd's own checks: chain to a
/// trusted root, dates, key usage, allow lists and revocation. Nothing is downloaded. Error texts are Go's.
/// </summary>
internal sealed class ClientCertificateCheck(TlsServerOptions options, TlsFiles files, TimeProvider time)
{
    /// <summary>Checks everything except revocation. Returns null and the reason if the client is rejected.</summary>
    /// <param name="sent">The certificates that the client sent, in DER, its own first.</param>
    /// <param name="authorities">The trusted CAs; null for the system's.</param>
    /// <param name="refusal">The reason.</param>
    public VerifiedClient? Verify(byte[][] sent, X509Certificate2Collection? authorities, out string? refusal)
    {
        var now = time.GetUtcNow();
        using var chain = new X509Chain();
        chain.ChainPolicy = CertificateTrust.Policy(authorities, CertificateTrust.ClientUsage, now);
        try
        {
            var certificate = X509CertificateLoader.LoadCertificate(sent[0]);
            foreach (var issuer in sent.AsSpan(1))
            {
                chain.ChainPolicy.ExtraStore.Add(X509CertificateLoader.LoadCertificate(issuer));
            }

            chain.Build(certificate);
            refusal = CertificateTrust.Refuse(certificate, chain) is { } error
                ? $"tls: failed to verify certificate: x509: {error}"
                : IsAllowed(certificate) ? null : "client certificate authentication failed";
            return refusal is null ? new VerifiedClient(certificate, chain, now) : null;
        }
        catch (CryptographicException problem)
        {
            refusal = $"tls: failed to parse client certificate: {problem.Message}";
            return null;
        }
        finally
        {
            // The garbage collector does not see OpenSSL's memory behind these copies.
            foreach (var copy in chain.ChainElements.Select(static element => element.Certificate)
                .Concat(chain.ChainPolicy.ExtraStore))
            {
                copy.Dispose();
            }
        }
    }

    internal bool IsAllowed(X509Certificate2 certificate)
    {
        if (options.AllowedCommonNames.Count > 0)
        {
            return options.AllowedCommonNames.Contains(Subject.CommonName(certificate), StringComparer.Ordinal);
        }

        return options.AllowedHostnames.Count == 0
            || options.AllowedHostnames.Any(name => CertificateTrust.HasHostname(certificate, name));
    }

    /// <summary>Returns the reason why the current revocation list excludes a client; null if it does not.</summary>
    internal string? Revoked(VerifiedClient client)
    {
        var revoked = files.Revoked(out var error);
        if (error is not null || revoked is null)
        {
            return error;
        }

        foreach (var serial in client.Serials)
        {
            if (revoked.Contains(serial))
            {
                return $"transport: certificate serial {Hex(serial)} revoked";
            }
        }

        return null;
    }

    // Formats the serial number like Go's %x of its magnitude, without a leading zero byte.
    private static string Hex(ReadOnlySpan<byte> serial) => Convert.ToHexStringLower(serial.TrimStart((byte)0));
}
