using System.Globalization;
using Microsoft.Extensions.Logging;
using Netcd.Base;
using Netcd.Base.GoSyntax;
using Netcd.Tls.Certificates;
using Netcd.Tls.Files;

namespace Netcd.Tls;

/// <summary>Log lines about certificates and their files. The field names are etcd's.</summary>
internal static class TlsLog
{
    /// <summary>Logs that a file has become unusable.</summary>
    public static void FileUnusable(ILogger logger, string message, TlsOptions options, string error) => Write(
        logger, LogLevel.Warning, 5, message,
        [new("cert-file", options.CertFile), new("key-file", options.KeyFile), new("error", error)]);

    public static void GeneratingCertificate(ILogger logger, string notAfter) => Write(
        logger, LogLevel.Warning, 6, "automatically generate certificates",
        [new("certificate-validity-bound-not-after", notAfter)]);

    public static void FileCreated(ILogger logger, string message, string path) =>
        Write(logger, LogLevel.Information, 7, message, [new("path", path)]);

    public static void TrustEnded(ILogger logger, string file, Certificate authority) => Write(
        logger, LogLevel.Warning, 8,
        "a certificate authority is no longer trusted, because it was removed from the CA file; certificates that "
        + "it issued are rejected",
        Fields("trusted-ca-file", file, authority));

    public static void TrustBegan(ILogger logger, string file, Certificate authority) => Write(
        logger, LogLevel.Information, 9, "a new certificate authority is trusted",
        Fields("trusted-ca-file", file, authority));

    /// <summary>
    /// Warns that clients and peers will reject our certificate, because they do not report the reason themselves.
    /// </summary>
    public static void CertificateUnacceptable(ILogger logger, string file, string fault) => Write(
        logger, LogLevel.Warning, 10, $"the certificate {fault}; clients and peers reject it",
        [new("cert-file", file)]);

    public static void Expires(ILogger logger, CertificateInUse used, bool hasExpired) => Write(
        logger, LogLevel.Warning, 11,
        $"a certificate {(used.IsAuthority ? "authority " : "")}{(hasExpired ? "expired" : "expires")} at "
        + $"{GoTime.Short(used.Certificate.NotAfter)}; renew it",
        Fields("file", used.File, used.Certificate));

    private static KeyValuePair<string, object?>[] Fields(string name, string file, Certificate certificate) =>
    [
        new(name, file), new("subject", certificate.SubjectText), new("serial-number", certificate.SerialText),
        new("not-after", certificate.NotAfter.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)),
    ];

    private static void Write(
        ILogger logger, LogLevel level, int id, string message, KeyValuePair<string, object?>[] fields)
    {
        if (logger.IsEnabled(level))
        {
            logger.Log(level, new EventId(id), new LogFields(message, fields), null, static (line, _) => line.Message);
        }
    }
}
