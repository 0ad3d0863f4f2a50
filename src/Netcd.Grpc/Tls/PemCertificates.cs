using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Grpc.Tls;

/// <summary>Reads certificates and keys from PEM files. Error texts are those of Go's crypto/tls.</summary>
public static class PemCertificates
{
    private const string RsaOid = "1.2.840.113549.1.1.1";
    private const string Ed25519Oid = "1.3.101.112";

    /// <summary>Reads all certificates of a file, in order. Other blocks are ignored.</summary>
    /// <exception cref="CryptographicException">A certificate is damaged. The message names the file.</exception>
    public static X509Certificate2Collection ReadAll(PemFile file)
    {
        try
        {
            return ReadAll(file.Contents);
        }
        catch (CryptographicException problem)
        {
            throw file.Refusal(problem);
        }
    }

    /// <summary>Reads the certificates of a CA file.</summary>
    /// <exception cref="CryptographicException">The file contains no certificate. The message names the
    /// file.</exception>
    public static X509Certificate2Collection ReadAuthorities(PemFile file) => ReadAll(file) is { Count: > 0 } all
        ? all
        : throw file.Refusal(new CryptographicException("tls: failed to find any PEM data in the trusted CA file"));

    /// <summary>Reads the first certificate of a file.</summary>
    /// <exception cref="CryptographicException">The file contains no certificate. The message names the
    /// file.</exception>
    public static X509Certificate2 ReadFirst(PemFile file) => ReadAll(file) is [var first, ..]
        ? first
        : throw file.Refusal(NoCertificate(file.Contents));

    /// <summary>Reads a certificate with its key, and the certificates after it, which lead to a root.</summary>
    /// <exception cref="CryptographicException">The certificate and key do not match, or a file is invalid. The message
    /// names the files.</exception>
    public static (X509Certificate2 Leaf, X509Certificate2Collection Issuers) ReadPair(PemFile certificate, PemFile key)
    {
        try
        {
            var all = ReadAll(certificate.Contents);
            if (all.Count == 0)
            {
                throw NoCertificate(certificate.Contents);
            }

            var leaf = all[0];
            all.RemoveAt(0);
            return (WithKey(leaf, PemText.Decode(key.Contents)), all);
        }
        catch (Exception problem) when (problem is CryptographicException or PlatformNotSupportedException)
        {
            // The second is the framework's answer to a curve that it does not know.
            throw new CryptographicException(
                $"{problem.Message} (certificate {certificate.Path}, key {key.Path})", problem);
        }
    }

    private static X509Certificate2Collection ReadAll(ReadOnlySpan<byte> file)
    {
        var text = PemText.Decode(file);
        var found = new X509Certificate2Collection();
        for (var start = 0; PemEncoding.TryFind(text.AsSpan(start), out var block); start += block.Location.End.Value)
        {
            var content = text.AsSpan(start);
            if (content[block.Label] is "CERTIFICATE" or "X509 CERTIFICATE" or "TRUSTED CERTIFICATE")
            {
                found.Add(Load(Convert.FromBase64String(content[block.Base64Data].ToString())));
            }
        }

        return found;
    }

    private static CryptographicException NoCertificate(ReadOnlySpan<byte> file) => new(
        PemText.Decode(file).Contains("PRIVATE KEY-----", StringComparison.Ordinal)
            ? "tls: failed to find certificate PEM data in certificate input, but did find a private key; "
                + "PEM inputs may have been switched"
            : "tls: failed to find any PEM data in certificate input");

    // In the "trusted certificates" that only openssl writes, a list of purposes follows the certificate.
    private static X509Certificate2 Load(byte[] content)
    {
        try
        {
            AsnDecoder.ReadEncodedValue(content, AsnEncodingRules.BER, out _, out _, out var length);
            return X509CertificateLoader.LoadCertificate(content.AsSpan(0, length));
        }
        catch (AsnContentException problem)
        {
            throw new CryptographicException("x509: malformed certificate", problem);
        }
    }

    private static X509Certificate2 WithKey(X509Certificate2 leaf, string key)
    {
        if (!PemEncoding.TryFind(key, out _))
        {
            throw new CryptographicException("tls: failed to find any PEM data in key input");
        }

        if (key.Contains("-----BEGIN ENCRYPTED ", StringComparison.Ordinal)
            || key.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
        {
            throw new CryptographicException(
                "tls: the private key is encrypted; write it to another file with openssl pkey -in FILE -out OTHER");
        }

        if (!key.Contains("PRIVATE KEY-----", StringComparison.Ordinal)
            && key.Contains("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal))
        {
            throw new CryptographicException(
                "tls: found a certificate rather than a key in the PEM for the private key");
        }

        if (leaf.PublicKey.Oid.Value == Ed25519Oid)
        {
            throw new CryptographicException("tls: Ed25519 keys are not supported; use RSA or ECDSA");
        }

        try
        {
            return TryWithRsaKey(leaf, key) ?? X509Certificate2.CreateFromPem(leaf.ExportCertificatePem(), key);
        }
        catch (Exception problem) when (problem is CryptographicException or ArgumentException)
        {
            throw IsKey(key)
                ? new CryptographicException("tls: private key does not match public key", problem)
                : new CryptographicException($"tls: {problem.Message}", problem);
        }
    }

    // A shortcut for the usual pair. X509Certificate2.CreateFromPem decodes the certificate again, and decodes and
    // checks the key twice, because only a key of the type RSAOpenSsl is attached without a copy. Returns null for
    // everything else, including errors, so that the framework decides about it.
    private static X509Certificate2? TryWithRsaKey(X509Certificate2 leaf, string key)
    {
        if (!OperatingSystem.IsLinux() || leaf.PublicKey.Oid.Value != RsaOid)
        {
            return null;
        }

        var block = PemEncoding.Find(key);
        if (key.AsSpan()[block.Label] is not ("RSA PRIVATE KEY" or "PRIVATE KEY"))
        {
            return null;
        }

        try
        {
            using var rsa = new RSAOpenSsl();
            rsa.ImportFromPem(key.AsSpan()[block.Location]);
            return leaf.CopyWithPrivateKey(rsa);
        }
        catch (Exception problem) when (problem is CryptographicException or ArgumentException)
        {
            return null;
        }
    }

    // Whether the text contains a usable private key. The framework has only one error for everything that can be wrong
    // with a pair.
    private static bool IsKey(string text)
    {
        using var rsa = RSA.Create();
        using var ecdsa = ECDsa.Create();
        return CanRead(rsa, text) || CanRead(ecdsa, text);
    }

    private static bool CanRead(AsymmetricAlgorithm algorithm, string key)
    {
        try
        {
            algorithm.ImportFromPem(key);
            return true;
        }
        catch (Exception problem) when (problem is CryptographicException or ArgumentException)
        {
            return false;
        }
    }
}
