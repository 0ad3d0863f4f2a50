using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Certificates;
using Netcd.Tls.Files;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Dialing;

/// <summary>
/// Judges the certificates of the framework's TLS in the same way as Go's crypto/x509: every certificate in the CA file
/// is trusted, whether it is a root or not. Nothing is downloaded. Error texts are Go's.
/// </summary>
public static class FrameworkTrust
{
    /// <summary>
    /// Accepts servers whose certificate is valid for the host name and signed by one of these CAs, or by one of the
    /// system's if <paramref name="authorities"/> is null.
    /// </summary>
    public static void Apply(SslClientAuthenticationOptions options, X509Certificate2Collection? authorities)
    {
        options.CertificateRevocationCheckMode = X509RevocationMode.NoCheck;
        options.CertificateChainPolicy = Policy(authorities, Verifier.ServerUsage);
        options.RemoteCertificateValidationCallback = static (sender, certificate, chain, _) =>
            Check((sender as SslStream)?.TargetHostName ?? "", certificate as X509Certificate2, chain);
    }

    /// <summary>
    /// Checks a server's certificate. Throws if it is rejected, so that the caller who connects learns the reason.
    /// </summary>
    /// <exception cref="AuthenticationException">The certificate is not trusted, or is for another host.</exception>
    internal static bool Check(string host, X509Certificate2? certificate, X509Chain? chain)
    {
        if (certificate is null || chain is null)
        {
            throw new AuthenticationException("tls: server didn't provide a certificate");
        }

        if (Refuse(certificate, chain) is { } error)
        {
            throw new AuthenticationException($"tls: failed to verify certificate: x509: {error}");
        }

        return HasHostname(certificate, host)
            ? true
            : throw new AuthenticationException(
                $"tls: failed to verify certificate: x509: certificate is not valid for {host}");
    }

    /// <summary>Creates the policy for one chain. The framework changes the object, so it cannot be reused.</summary>
    /// <param name="authorities">The trusted CA certificates; null for the system's.</param>
    /// <param name="usage">The purpose that the certificate must allow.</param>
    /// <param name="time">The time at which the certificate must be valid; null for the time of the handshake.</param>
    internal static X509ChainPolicy Policy(
        X509Certificate2Collection? authorities, string usage, DateTimeOffset? time = null)
    {
        var policy = FrameworkTls.OfflinePolicy(usage);
        if (time is { } moment)
        {
            policy.VerificationTime = moment.LocalDateTime;
        }

        if (authorities is not null)
        {
            policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            policy.CustomTrustStore.AddRange(authorities);
        }

        return policy;
    }

    /// <summary>Returns the reason why a certificate is not trusted; null if it is.</summary>
    /// <param name="certificate">The first certificate that the other side sent.</param>
    /// <param name="chain">The chain that was built for the certificate with <see cref="Policy"/>.</param>
    internal static string? Refuse(X509Certificate2 certificate, X509Chain chain)
    {
        var policy = chain.ChainPolicy;
        var isOfSystem = policy.TrustMode != X509ChainTrustMode.CustomRootTrust;
        if (isOfSystem && !OperatingSystem.IsLinux())
        {
            return chain.ChainStatus is [var first, ..] ? $"certificate is not valid: {first.Status}" : null;
        }

        var usage = policy.ApplicationPolicy is [{ Value: { } wanted }, ..] ? wanted : Verifier.ServerUsage;
        var now = policy.VerificationTimeIgnored ? DateTimeOffset.UtcNow : new DateTimeOffset(policy.VerificationTime);
        var authorities = isOfSystem ? null : new CertificatePool(policy.CustomTrustStore
            .Select(static authority => CertificateFile.TryParse(authority.RawData))
            .OfType<Certificate>());
        var isOfClient = usage == Verifier.ClientUsage;
        if (Verifier.Parse(FrameworkTls.Sent(certificate, chain), isOfClient, out var refusal) is { } sent)
        {
            refusal = Verifier.Refuse(sent, authorities, usage, host: null, now, out _);
        }

        return refusal?.StartsWith("x509: ", StringComparison.Ordinal) == true ? refusal["x509: ".Length..] : refusal;
    }

    /// <summary>Whether a server's certificate is valid for a host name. The common name is ignored.</summary>
    internal static bool HasHostname(X509Certificate2 certificate, string name) =>
        CertificateFile.TryParse(certificate.RawData) is { } parsed && HostNames.Refuse(parsed, name) is null;
}
