using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>What a certificate is good for, to explain a refusal. It verifies no signature.</summary>
public static class CertificateUse
{
    private const string AnyUsage = "2.5.29.37.0";

    /// <summary>Returns the issuer as text, such as <c>CN=etcd-ca</c>.</summary>
    public static string IssuerOf(Certificate certificate) => certificate.Issuer.ToString();

    /// <summary>Returns the ID of the issuer's key in hexadecimal; empty if the certificate does not tell it.</summary>
    public static string IssuerKeyOf(Certificate certificate) =>
        Convert.ToHexStringLower(certificate.Extensions.AuthorityKeyId.Span);

    public static bool IsForServers(Certificate certificate) => Allows(certificate, Verifier.ServerUsage);

    public static bool IsForClients(Certificate certificate) => Allows(certificate, Verifier.ClientUsage);

    /// <summary>Returns Go's reason why the certificate is not valid for a host; null if it is.</summary>
    public static string? RefuseHost(Certificate certificate, string host) => HostNames.Refuse(certificate, host);

    private static bool Allows(Certificate certificate, string usage) =>
        certificate.Extensions.Usages is var usages
        && (usages.Count == 0 || usages.Contains(usage) || usages.Contains(AnyUsage));
}
