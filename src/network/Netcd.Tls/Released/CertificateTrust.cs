using System.ComponentModel;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Dialing;
using Netcd.Tls.Trust;

namespace Netcd.Grpc.Tls;

/// <inheritdoc cref="FrameworkTrust"/>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class CertificateTrust
{
    public const string ServerUsage = Verifier.ServerUsage;
    public const string ClientUsage = Verifier.ClientUsage;

    /// <inheritdoc cref="FrameworkTrust.Policy"/>
    public static X509ChainPolicy Policy(
        X509Certificate2Collection? authorities, string usage, DateTimeOffset? time = null) =>
        FrameworkTrust.Policy(authorities, usage, time);

    /// <inheritdoc cref="FrameworkTrust.Refuse"/>
    public static string? Refuse(X509Certificate2 certificate, X509Chain chain) =>
        FrameworkTrust.Refuse(certificate, chain);

    /// <inheritdoc cref="FrameworkTrust.HasHostname"/>
    public static bool HasHostname(X509Certificate2 certificate, string name) =>
        FrameworkTrust.HasHostname(certificate, name);
}
