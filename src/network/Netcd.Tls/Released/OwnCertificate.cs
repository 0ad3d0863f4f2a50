using System.ComponentModel;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Certificates;
using Netcd.Tls.Files;

namespace Netcd.Grpc.Tls;

/// <summary>
/// Finds problems in our own certificate. The other side rejects such a certificate without giving a reason, so we log
/// it.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class OwnCertificate
{
    /// <summary>
    /// Returns why others will reject the certificate, or null. The text continues a sentence whose subject is the
    /// certificate.
    /// </summary>
    public static string? FaultOf(X509Certificate2 certificate, DateTimeOffset now) =>
        CertificateFile.FaultOf(new Certificate(certificate.RawData), now);
}
