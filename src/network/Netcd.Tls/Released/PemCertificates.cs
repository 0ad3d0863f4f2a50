using System.ComponentModel;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Files;

namespace Netcd.Grpc.Tls;

/// <summary>Reads certificates and keys from PEM files. Error texts are those of Go's crypto/tls.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PemCertificates
{
    /// <summary>Reads all certificates of a file, in order. Other blocks are ignored.</summary>
    /// <exception cref="CryptographicException">A certificate is damaged. The message names the file.</exception>
    public static X509Certificate2Collection ReadAll(PemFile file) => file.Loaded.Parse<X509Certificate2Collection>(
        static contents => [.. CertificateFile.ReadAll(contents).Select(X509CertificateLoader.LoadCertificate)]);

    /// <summary>Reads the certificates of a CA file.</summary>
    /// <exception cref="CryptographicException">The file contains no certificate. The message names the
    /// file.</exception>
    public static X509Certificate2Collection ReadAuthorities(PemFile file) =>
        [.. CertificateFile.ReadAuthorities(file.Loaded).All.Select(static one => Load(one.Raw))];

    /// <summary>Reads the first certificate of a file.</summary>
    /// <exception cref="CryptographicException">The file contains no certificate. The message names the
    /// file.</exception>
    public static X509Certificate2 ReadFirst(PemFile file) => Load(CertificateFile.ReadFirst(file.Loaded).Raw);

    /// <summary>Reads a certificate with its key, and the certificates after it, which lead to a root.</summary>
    /// <exception cref="CryptographicException">The certificate and key do not match, or a file is invalid. The message
    /// names the files.</exception>
    public static (X509Certificate2 Leaf, X509Certificate2Collection Issuers) ReadPair(PemFile certificate, PemFile key)
        => new CertifiedKey(certificate.Loaded, key.Loaded).ToFramework();

    private static X509Certificate2 Load(ReadOnlyMemory<byte> raw) => X509CertificateLoader.LoadCertificate(raw.Span);
}
