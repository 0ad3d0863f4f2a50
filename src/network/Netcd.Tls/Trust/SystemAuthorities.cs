using Netcd.Tls.Certificates;
using Netcd.Tls.Files;

namespace Netcd.Tls.Trust;

/// <summary>
/// The CAs that a Linux system trusts, from the places where Go looks. They are read once, when first needed.
/// </summary>
internal static class SystemAuthorities
{
    // The bundles of Debian, Fedora, openSUSE, OpenELEC, RHEL and Alpine. The first that exists counts.
    private static readonly string[] Bundles =
    [
        "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem",
        "/etc/pki/tls/cacert.pem", "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/cert.pem",
    ];

    private static readonly string[] Folders = ["/etc/ssl/certs", "/etc/pki/tls/certs"];

    private static readonly Lazy<CertificatePool> Loaded = new(static () => Read(
        Environment.GetEnvironmentVariable("SSL_CERT_FILE"), Environment.GetEnvironmentVariable("SSL_CERT_DIR")));

    public static CertificatePool Pool => Loaded.Value;

    /// <param name="bundle">Replaces the usual bundles, unless it is empty.</param>
    /// <param name="folders">Replaces the usual folders, unless it is empty. Colons separate them.</param>
    public static CertificatePool Read(string? bundle, string? folders) => new(
        (bundle is { Length: > 0 } ? [bundle] : Bundles).Where(File.Exists).Take(1)
            .Concat((folders is { Length: > 0 } ? folders.Split(':') : Folders).SelectMany(FilesIn))
            .SelectMany(BlocksOf)
            .Where(static block => block is { Label: "CERTIFICATE", Headers: "" })
            .DistinctBy(static block => Convert.ToBase64String(block.Content), StringComparer.Ordinal)
            .Select(static block => CertificateFile.TryParse(block.Content))
            .OfType<Certificate>());

    // Links within the folder are only other names for its files.
    private static string[] FilesIn(string folder)
    {
        try
        {
            return Array.FindAll(
                Directory.GetFiles(folder), static file => new FileInfo(file).LinkTarget?.Contains('/') != false);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return [];
        }
    }

    private static List<PemBlock> BlocksOf(string file)
    {
        try
        {
            return PemBlock.ReadAll(LoadedFile.Read(file).Contents);
        }
        catch (IOException)
        {
            return [];
        }
    }
}
