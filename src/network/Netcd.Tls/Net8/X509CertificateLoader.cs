using System.Security.Cryptography.X509Certificates;

namespace Netcd.Tls.Net8;

/// <summary>Stands in for the class of .NET 9. Only the build for .NET 8 has this folder.</summary>
internal static class X509CertificateLoader
{
    public static X509Certificate2 LoadCertificate(byte[] data) => new(data);

    public static X509Certificate2 LoadCertificate(ReadOnlySpan<byte> data) => new(data);

    public static X509Certificate2 LoadPkcs12(byte[] data, string? password) => new(data, password);
}
