using System.ComponentModel;
using System.Security.Cryptography;
using Netcd.Base.GoSyntax;
using Netcd.Tls.Certificates;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Files;

/// <summary>Reads certificates from PEM files. Error texts are those of Go's crypto/tls.</summary>
public static class CertificateFile
{
    /// <summary>Reads the first certificate of a file.</summary>
    /// <exception cref="CryptographicException">It is missing or damaged. The message names the file.</exception>
    public static Certificate ReadFirst(LoadedFile file) =>
        file.Parse(static contents => new Certificate(ReadChain(contents)[0]));

    /// <summary>The released form of the method (ADR 15).</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static Certificate ReadFirst(Grpc.Tls.PemFile file) => ReadFirst(file.Loaded);

    /// <summary>Returns why others will reject our certificate, or null. The text follows "the certificate".</summary>
    public static string? FaultOf(Certificate certificate, DateTimeOffset now) => certificate switch
    {
        _ when now > certificate.NotAfter => $"expired at {GoTime.Short(certificate.NotAfter)}",
        _ when now < certificate.NotBefore => $"is not valid before {GoTime.Short(certificate.NotBefore)}",
        { Algorithm.Refusal: null } => null,
        { Algorithm.Hash.Name: "SHA1" } => "is signed with SHA-1, which is no longer accepted",
        _ => "is signed with an algorithm that is not accepted",
    };

    /// <summary>Reads a CA file. As in etcd, a block with any label may be a certificate.</summary>
    /// <exception cref="CryptographicException">There is no certificate, or a damaged one.</exception>
    internal static CertificatePool ReadAuthorities(LoadedFile file) => file.Parse(static contents =>
    {
        var pool = new CertificatePool(PemBlock.ReadAll(contents)
            .Select(static block => EncodingOf(block) is { } raw ? new Certificate(raw) : TryParse(block.Content))
            .OfType<Certificate>());
        return pool.All.Count > 0
            ? pool
            : throw new CryptographicException("tls: failed to find any PEM data in the trusted CA file");
    });

    /// <summary>Returns all certificates in DER, in the order of the file.</summary>
    /// <exception cref="CryptographicException">A certificate in OpenSSL's own form is damaged.</exception>
    internal static byte[][] ReadAll(ReadOnlySpan<byte> contents) =>
        [.. PemBlock.ReadAll(contents).Select(EncodingOf).OfType<byte[]>()];

    /// <inheritdoc cref="ReadAll"/>
    /// <exception cref="CryptographicException">There is no certificate.</exception>
    internal static byte[][] ReadChain(byte[] contents) => ReadAll(contents) is { Length: > 0 } chain
        ? chain
        : throw new CryptographicException(PemBlock.ReadAll(contents) switch
        {
            [] => "tls: failed to find any PEM data in certificate input",
            var blocks when blocks.Exists(CertifiedKey.IsKey) =>
                "tls: failed to find certificate PEM data in certificate input, but did find a private key; "
                + "PEM inputs may have been switched",
            var blocks => "tls: failed to find \"CERTIFICATE\" PEM block in certificate input after skipping PEM "
                + $"blocks of the following types: [{string.Join(' ', blocks.Select(static block => block.Label))}]",
        });

    /// <summary>Returns null if the bytes are not a certificate that Go reads.</summary>
    internal static Certificate? TryParse(byte[] raw)
    {
        try
        {
            return new Certificate(raw);
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    // In the "trusted certificates" that only openssl writes, a list of purposes follows the certificate.
    private static byte[]? EncodingOf(PemBlock block) => block.Label switch
    {
        "CERTIFICATE" or "X509 CERTIFICATE" => block.Content,
        "TRUSTED CERTIFICATE" => new DerReader(block.Content, "x509: malformed certificate").ReadWhole().ToArray(),
        _ => null,
    };
}
