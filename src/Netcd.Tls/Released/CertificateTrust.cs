using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Certificates;
using Netcd.Tls.Dialing;
using Netcd.Tls.Files;
using Netcd.Tls.Trust;

namespace Netcd.Grpc.Tls;

/// <summary>
/// Decides whether a certificate is trusted, in the same way as Go's crypto/x509: every certificate in the CA file is
/// trusted, whether it is a root or not. Nothing is downloaded. Error texts are Go's.
/// </summary>
public static class CertificateTrust
{
    public const string ServerUsage = Verifier.ServerUsage;
    public const string ClientUsage = Verifier.ClientUsage;

    /// <summary>Creates the policy for one chain. The framework changes the object, so it cannot be reused.</summary>
    /// <param name="authorities">The trusted CA certificates; null for the system's.</param>
    /// <param name="usage">The purpose that the certificate must allow.</param>
    /// <param name="time">The time at which the certificate must be valid; null for the time of the handshake.</param>
    public static X509ChainPolicy Policy(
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
    public static string? Refuse(X509Certificate2 certificate, X509Chain chain)
    {
        var policy = chain.ChainPolicy;
        var isOfSystem = policy.TrustMode != X509ChainTrustMode.CustomRootTrust;
        if (isOfSystem && !OperatingSystem.IsLinux())
        {
            return chain.ChainStatus is [var first, ..] ? $"certificate is not valid: {first.Status}" : null;
        }

        var usage = policy.ApplicationPolicy is [{ Value: { } wanted }, ..] ? wanted : ServerUsage;
        var now = policy.VerificationTimeIgnored ? DateTimeOffset.UtcNow : new DateTimeOffset(policy.VerificationTime);
        var authorities = isOfSystem ? null : new CertificatePool(policy.CustomTrustStore
            .Select(static authority => CertificateFile.TryParse(authority.RawData))
            .OfType<Certificate>());
        if (Verifier.Parse(FrameworkTls.Sent(certificate, chain), usage == ClientUsage, out var refusal) is { } sent)
        {
            refusal = Verifier.Refuse(sent, authorities, usage, host: null, now, out _);
        }

        return refusal?.StartsWith("x509: ", StringComparison.Ordinal) == true ? refusal["x509: ".Length..] : refusal;
    }

    /// <summary>Whether a server's certificate is valid for a host name. The common name is ignored.</summary>
    public static bool HasHostname(X509Certificate2 certificate, string name) =>
        CertificateFile.TryParse(certificate.RawData) is { } parsed && HostNames.Refuse(parsed, name) is null;
}
