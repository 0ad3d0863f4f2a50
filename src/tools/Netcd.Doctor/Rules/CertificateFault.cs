using Netcd.Doctor.Observed;

namespace Netcd.Doctor.Rules;

/// <summary>Why a handshake between the observer and a member failed.</summary>
/// <param name="Rule">The name of the finding.</param>
/// <param name="Summary">A sentence with <c>{}</c> in place of the endpoints.</param>
/// <param name="IsOwn">Whether the observer's certificate is at fault. Otherwise the server's is.</param>
/// <param name="Cure">What to do; null if the certificate must be renewed.</param>
internal sealed record CertificateFault(string Rule, string Summary, bool IsOwn, string? Cure)
{
    public const string RenewAuthority = "Renew the CA with its key and subject, and give the new file to all members "
        + "and clients. Then restart the members one at a time, because Go's etcd reads its CAs only at the start.";

    private const string Expired = "certificate-expired";
    private const string Refused = "certificate-refused";
    private const string CheckClocks = "Compare the clocks of this machine and of the one that issued the certificate.";

    public static CertificateFault Of(EndpointObservation seen, Observations all) =>
        seen.Failure?.Kind == FailureKind.ServerCertificate ? OfServer(seen, all) : OfClient(seen, all);

    public static bool HaveSameIssuer(SeenCertificate one, SeenCertificate other) => one.Issuer == other.Issuer
        && (one.IssuerKey == other.IssuerKey || one.IssuerKey.Length == 0 || other.IssuerKey.Length == 0);

    private static CertificateFault OfServer(EndpointObservation seen, Observations all) => seen.Certificate switch
    {
        { } sent when sent.NotAfter < all.Time => new(Expired, "The certificate of {} has expired.", false, null),
        { } sent when sent.NotBefore > all.Time =>
            new(Refused, "The certificate of {} is not valid yet.", false, CheckClocks),
        { WrongHost: not null } => new(
            Refused, "The certificate of {} does not name that host.", false,
            "Use a name or an address that the certificate lists, or issue one that lists this host."),
        { IsForServers: false } => new(
            Refused, "The certificate of {} is not for servers.", false,
            "Give the member a --cert-file with the extended key usage serverAuth."),
        _ when seen.Failure?.Text.Contains("expired", StringComparison.Ordinal) == true => new(
            Expired, "The CA that signed the certificate of {} has expired, or is not valid yet.", false,
            RenewAuthority),
        { } sent when sent.Issuer == sent.Subject => new(
            Refused, "The certificate of {} is self-signed, as with --auto-tls.", false,
            "Name that certificate with --cacert, or add --insecure-transport=false --insecure-skip-tls-verify."),
        _ => new(
            Refused, "The certificate of {} is not from a CA that this client trusts.", false,
            "Name the CA that issued it with --cacert. With kubeadm, that is /etc/kubernetes/pki/etcd/ca.crt."),
    };

    private static CertificateFault OfClient(EndpointObservation seen, Observations all) => all.OwnCertificate switch
    {
        null => new(
            Refused, "A client certificate is needed for {}.", true,
            "Name one with --cert and --key. With kubeadm, use /etc/kubernetes/pki/etcd/healthcheck-client.crt."),
        var own when own.NotAfter < all.Time =>
            new(Expired, "The client certificate has expired, so it is refused by {}.", true, null),
        var own when own.NotBefore > all.Time =>
            new(Refused, "The client certificate is not valid yet, so it is refused by {}.", true, CheckClocks),
        { IsForClients: false } => new(
            Refused, "The certificate in --cert is not for clients, so it is refused by {}.", true,
            "Use a certificate with the extended key usage clientAuth."),
        var own when seen.Certificate is { } sent && !HaveSameIssuer(own, sent) => new(
            Refused, "The client certificate is refused by {}, and is from another CA than the server's.", true,
            "Use a certificate from a CA in the members' --trusted-ca-file."),
        _ => new(
            Refused, "The client certificate is refused by {}.", true,
            "The member logs the reason as \"rejected connection\". Check its clock, its --trusted-ca-file, its "
            + "--client-crl-file, and the names that it allows."),
    };
}
