using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Client;
using Netcd.Doctor.Observed;
using Netcd.Tls.Certificates;
using Netcd.Tls.Dialing;
using Netcd.Tls.Files;
using Netcd.Tls.Trust;

namespace Netcd.Live.Observing;

/// <summary>Turns certificates into observations.</summary>
internal static class CertificateReader
{
    // A file of CAs may be the system's whole bundle.
    private const int AuthoritiesMax = 500;

    public static TlsClientOptions OptionsOf(EtcdTlsOptions? tls) => new()
    {
        CertFile = tls?.CertificateFile ?? "",
        KeyFile = tls?.KeyFile ?? "",
        TrustedCAFile = tls?.CaFile ?? "",
        SkipsVerification = tls is { InsecureSkipVerify: true },
    };

    /// <param name="certificate">The certificate.</param>
    /// <param name="host">The host that sent it; null for one from a file.</param>
    public static SeenCertificate Read(Certificate certificate, string? host) =>
        new(certificate.SubjectText, certificate.SerialText, certificate.NotBefore, certificate.NotAfter)
        {
            Issuer = CertificateUse.IssuerOf(certificate),
            IssuerKey = CertificateUse.IssuerKeyOf(certificate),
            IsForServers = CertificateUse.IsForServers(certificate),
            IsForClients = CertificateUse.IsForClients(certificate),
            WrongHost = host is null ? null : CertificateUse.RefuseHost(certificate, host),
        };

    /// <summary>Adds the observer's own certificate and CAs.</summary>
    public static void AddOwn(Observations observations, EtcdClientOptions client)
    {
        if (client.Tls is null)
        {
            return;
        }

        using var files = new ExpiryWatch(
            [new TlsClient(OptionsOf(client.Tls), client.Time).Files], client.Time, NullLogger.Instance);
        var all =
            files.Certificates().ToLookup(static one => one.IsAuthority, static one => Read(one.Certificate, null));
        observations.OwnCertificate = all[false].FirstOrDefault();
        observations.Authorities =
            [.. all[true].Take(AuthoritiesMax).Select(static one => one with { IsAuthority = true })];
    }
}
