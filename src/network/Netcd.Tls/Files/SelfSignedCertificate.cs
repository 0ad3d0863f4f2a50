using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Files;

/// <summary>
/// Creates the certificate for <c>--auto-tls</c> and <c>--peer-auto-tls</c> in <c>fixtures</c> in the data directory,
/// and reuses it later (SelfCert in <c>client/pkg/transport/listener.go</c>).
/// </summary>
public static class SelfSignedCertificate
{
    private const int SerialBytes = 16;
    private const int DaysPerYear = 365;

    /// <summary>
    /// Returns the paths of <c>cert.pem</c> and <c>key.pem</c>, and creates both if one is missing or empty.
    /// </summary>
    /// <param name="directory">The absolute path of the directory. It is created with mode 0700 if it does not
    /// exist.</param>
    /// <param name="hosts">The <c>host:port</c> of each listen URL. The hosts become SANs.</param>
    /// <param name="validityYears"><c>--self-signed-cert-validity</c>, in years of 365 days.</param>
    /// <param name="isClientToo">Whether the certificate is also used as a client certificate, as for peers.</param>
    /// <exception cref="TlsConfigurationException">The validity is 0, or the files cannot be written.</exception>
    public static (string CertFile, string KeyFile) Ensure(
        string directory,
        IReadOnlyList<string> hosts,
        uint validityYears,
        bool isClientToo,
        TimeProvider time,
        ILogger logger)
    {
        if (validityYears == 0)
        {
            throw new TlsConfigurationException("selfSignedCertValidity is invalid,it should be greater than 0");
        }

        var certFile = Path.Combine(directory, "cert.pem");
        var keyFile = Path.Combine(directory, "key.pem");
        try
        {
            if (!IsWritten(certFile) || !IsWritten(keyFile))
            {
                CreateDirectory(directory);
                Create(certFile, keyFile, hosts, validityYears, isClientToo, time.GetUtcNow(), logger);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new TlsConfigurationException(error.Message, error);
        }

        return (certFile, keyFile);
    }

    // After a crash or with a full disk, a file can be empty, cut off or filled with zeros.
    private static bool IsWritten(string file) =>
        File.Exists(file) && PemBlock.ReadAll(File.ReadAllBytes(file)).Count > 0;

    private static void Create(
        string certFile,
        string keyFile,
        IReadOnlyList<string> hosts,
        uint validityYears,
        bool isClientToo,
        DateTimeOffset now,
        ILogger logger)
    {
        // Dates after the year 9999 cannot be represented. Go's duration would have overflowed long before.
        var days = Math.Min((double)validityYears * DaysPerYear, (DateTimeOffset.MaxValue - now).TotalDays - 1);
        var notAfter = now.AddDays(days);
        TlsLog.GeneratingCertificate(logger, notAfter.ToString("O", CultureInfo.InvariantCulture));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP521);
        var request = Request(key, hosts, isClientToo);
        var serial = RandomNumberGenerator.GetBytes(SerialBytes);
        serial[0] &= 0x7f;
        using var certificate = request.Create(
            request.SubjectName, X509SignatureGenerator.CreateForECDsa(key), now, notAfter, serial);

        // The certificate is removed first and written last, so that whoever finds it also finds its key.
        File.Delete(certFile);
        Write(keyFile, key.ExportECPrivateKeyPem(), isSecret: true);
        TlsLog.FileCreated(logger, "created key file", keyFile);
        Write(certFile, certificate.ExportCertificatePem(), isSecret: false);
        TlsLog.FileCreated(logger, "created cert file", certFile);
    }

    private static void Write(string path, string pem, bool isSecret)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (isSecret && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        File.Delete(path);
        using var file = new FileStream(path, options);
        file.Write(Encoding.ASCII.GetBytes(pem + "\n"));
        file.Flush(flushToDisk: true);
    }

    // Creates parent directories too, because the certificate is the first file in a new data directory.
    private static void CreateDirectory(string directory)
    {
        if (OperatingSystem.IsWindows() || Directory.Exists(directory))
        {
            Directory.CreateDirectory(directory);
            return;
        }

        if (Path.GetDirectoryName(directory) is { Length: > 0 } parent)
        {
            CreateDirectory(parent);
        }

        Directory.CreateDirectory(
            directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private static CertificateRequest Request(ECDsa key, IReadOnlyList<string> hosts, bool isClientToo)
    {
        var request = new CertificateRequest(new X500DistinguishedName("O=etcd"), key, HashAlgorithmName.SHA512);
        var usages = X509KeyUsageFlags.KeyEncipherment | X509KeyUsageFlags.DigitalSignature | X509KeyUsageFlags.CrlSign;
        request.CertificateExtensions.Add(new X509KeyUsageExtension(usages, critical: true));
        var extended = new OidCollection { new(Verifier.ServerUsage) };
        if (isClientToo)
        {
            extended.Add(new Oid(Verifier.ClientUsage));
        }

        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(extended, critical: false));
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            Add(names, host);
        }

        if (hosts.Count > 0)
        {
            request.CertificateExtensions.Add(names.Build());
        }

        return request;
    }

    private static void Add(SubjectAlternativeNameBuilder names, string host)
    {
        var colon = host.LastIndexOf(':');
        var name = (colon < 0 ? host : host[..colon]).Trim('[', ']');
        if (IPAddress.TryParse(name, out var address))
        {
            names.AddIpAddress(address);
        }
        else if (name.Length > 0)
        {
            names.AddDnsName(name);
        }
    }
}
