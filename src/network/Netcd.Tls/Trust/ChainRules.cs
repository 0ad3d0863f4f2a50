using Netcd.Base.GoSyntax;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>What Go requires of a chain beside its signatures. Each method returns Go's error text, or null.</summary>
internal static class ChainRules
{
    public const string Expired = "x509: certificate has expired or is not yet valid";

    private const string AnyUsage = "2.5.29.37.0";

    /// <summary>Checks what applies to every certificate, including the trusted one.</summary>
    public static string? RefuseOne(Certificate certificate, DateTimeOffset now) => certificate switch
    {
        { Extensions.HasUnknownCritical: true } => "x509: unhandled critical extension",
        _ when now < certificate.NotBefore =>
            $"{Expired}: current time {GoTime.Short(now)} is before {GoTime.Short(certificate.NotBefore)}",
        _ when now > certificate.NotAfter =>
            $"{Expired}: current time {GoTime.Short(now)} is after {GoTime.Short(certificate.NotAfter)}",
        _ => null,
    };

    /// <param name="issuer">A certificate that has signed the last one of the chain so far.</param>
    /// <param name="isTrusted">Whether it is in the CA file. Only then may it be of version 1 or 2.</param>
    /// <param name="intermediates">The number of CAs between it and the leaf.</param>
    /// <param name="now">The time of the handshake.</param>
    public static string? RefuseIssuer(Certificate issuer, bool isTrusted, int intermediates, DateTimeOffset now) =>
        RefuseOne(issuer, now) ?? issuer.Extensions switch
        {
            { IsAuthority: not true } when !isTrusted =>
                "x509: certificate is not authorized to sign other certificates",
            { PathLengthMax: { } max } when intermediates > max =>
                "x509: too many intermediates for path length constraint",
            _ => null,
        };

    /// <summary>Checks the policies, usages and name constraints of a chain that begins with the leaf.</summary>
    public static string? RefuseWhole(Certificate[] chain, string usage)
    {
        if (!PolicyCheck.Allows(chain))
        {
            return "x509: no valid chains built: 1 candidate chains with invalid policies";
        }

        if (!chain.Select(static one => one.Extensions.Usages)
            .All(usages => usages.Count == 0 || usages.Contains(usage) || usages.Contains(AnyUsage)))
        {
            return "x509: certificate specifies an incompatible key usage";
        }

        return NameConstraintCheck.Refuse(chain) is { } name
            ? $"x509: a root or intermediate certificate is not authorized to sign for this name: {name}"
            : null;
    }
}
