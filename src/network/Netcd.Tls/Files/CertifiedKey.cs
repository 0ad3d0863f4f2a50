using System.ComponentModel;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Files;

/// <summary>Our certificate with its key, and the certificates after it in its file. Immutable.</summary>
public sealed class CertifiedKey
{
    private readonly string _files;

    /// <exception cref="CryptographicException">
    /// A file is invalid, or the key is not the certificate's. The message is Go's, and names the files.
    /// </exception>
    public CertifiedKey(LoadedFile certificate, LoadedFile key)
    {
        _files = $"certificate {certificate.Path}, key {key.Path}";
        try
        {
            Chain = CertificateFile.ReadChain(certificate.Contents);
            var encodedKey = FirstKey(PemBlock.ReadAll(key.Contents));
            Leaf = new Certificate(Chain[0]);
            Key = new PrivateKey(encodedKey, Leaf.Key);
        }
        catch (CryptographicException problem)
        {
            throw Refusal(problem.Message, problem);
        }
    }

    /// <summary>The released form of the constructor (ADR 15).</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public CertifiedKey(Grpc.Tls.PemFile certificate, Grpc.Tls.PemFile key)
        : this(certificate.Loaded, key.Loaded)
    {
    }

    public Certificate Leaf { get; }

    /// <summary>All certificates of the file in DER. All are sent, and the other side finds its chain.</summary>
    internal byte[][] Chain { get; }

    internal PrivateKey Key { get; }

    /// <summary>The pair for <see cref="SslStream"/>. All connections share it, as Windows stores its key.</summary>
    /// <exception cref="CryptographicException">The framework cannot use it.</exception>
    internal SslStreamCertificateContext FrameworkContext => LazyInitializer.EnsureInitialized(ref field, () =>
    {
        var (leaf, issuers) = ToFramework();
        return SslStreamCertificateContext.Create(leaf, issuers, offline: true);
    });

    internal static bool IsKey(PemBlock block) => $" {block.Label}".EndsWith(" PRIVATE KEY", StringComparison.Ordinal);

    /// <summary>Adds the names of the files to a reason.</summary>
    internal CryptographicException Refusal(string reason, Exception cause) => new($"{reason} ({_files})", cause);

    /// <summary>Returns the pair for the framework's own TLS.</summary>
    /// <exception cref="CryptographicException">The framework cannot use it.</exception>
    internal (X509Certificate2 Leaf, X509Certificate2Collection Issuers) ToFramework()
    {
        try
        {
            using var leaf = X509CertificateLoader.LoadCertificate(Chain[0]);
            var own = Key.AttachTo(leaf);
            return (
                OperatingSystem.IsWindows() ? WithStoredKey(own) : own,
                [.. Chain.Skip(1).Select(X509CertificateLoader.LoadCertificate)]);
        }
        catch (CryptographicException problem)
        {
            throw Refusal(problem.Message, problem);
        }
    }

    /// <summary>
    /// Windows signs handshakes in another process, which cannot use a key that exists only in our memory. An import
    /// from PKCS #12 puts the key into the user's store, until the certificate is disposed or collected.
    /// </summary>
    internal static X509Certificate2 WithStoredKey(X509Certificate2 certificate)
    {
        using (certificate)
        {
            var bundle = certificate.Export(X509ContentType.Pkcs12);
            try
            {
                return X509CertificateLoader.LoadPkcs12(bundle, password: null);
            }
            finally
            {
                CryptographicOperations.ZeroMemory(bundle);
            }
        }
    }

    // The label alone proves nothing. Every plain key is a sequence that begins with a version.
    private static bool IsEncrypted(PemBlock key) =>
        (key.Label + key.Headers).Contains("ENCRYPTED", StringComparison.Ordinal)
        && key.Content is not ([0x30, < 0x80, 2, 1, ..] or [0x30, 0x81, _, 2, 1, ..] or [0x30, 0x82, _, _, 2, 1, ..]);

    private static byte[] FirstKey(List<PemBlock> blocks) => blocks.Find(IsKey) switch
    {
        { } key when IsEncrypted(key) =>
            throw new CryptographicException(
                "tls: the private key is encrypted; write it to another file with openssl pkey -in FILE -out OTHER"),
        { } key => key.Content,
        null when blocks.Count == 0 =>
            throw new CryptographicException("tls: failed to find any PEM data in key input"),
        null when blocks.TrueForAll(static block => block.Label == "CERTIFICATE") => throw new CryptographicException(
            "tls: found a certificate rather than a key in the PEM for the private key"),
        null => throw new CryptographicException(
            "tls: failed to find PEM block with type ending in \"PRIVATE KEY\" in key input after skipping PEM "
            + $"blocks of the following types: [{string.Join(' ', blocks.Select(static block => block.Label))}]"),
    };
}
