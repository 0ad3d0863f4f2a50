using Netcd.Tls.Certificates;
using Netcd.Tls.Files;

namespace Netcd.Web.Metrics;

/// <summary>The validity of the certificates that the process sends or trusts. etcd has no such metrics.</summary>
public static class CertificateMetrics
{
    public static void Add(MetricsPage page, ExpiryWatch watch)
    {
        page.AddGauges(
            "netcd_certificate_expiry_timestamp_seconds",
            "End of the validity of a certificate in use, since the epoch.",
            () => Series(watch, static certificate => certificate.NotAfter));
        page.AddGauges(
            "netcd_certificate_start_timestamp_seconds",
            "Start of the validity of a certificate in use, since the epoch.",
            () => Series(watch, static certificate => certificate.NotBefore));
    }

    private static IEnumerable<(string Labels, double Value)> Series(
        ExpiryWatch watch, Func<Certificate, DateTimeOffset> timeOf) => watch.Certificates().Select(used => (
            MetricsPage.Labels(
                ("file", used.File),
                ("kind", used.IsAuthority ? "ca" : "own"),
                ("serial", used.Certificate.SerialText),
                ("subject", used.Certificate.SubjectText)),
            (double)timeOf(used.Certificate).ToUnixTimeSeconds()));
}
