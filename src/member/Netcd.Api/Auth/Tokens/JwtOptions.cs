using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Base;
using Netcd.Disk;
using Netcd.Tls.Files;

namespace Netcd.Api.Auth.Tokens;

/// <summary>
/// Parses <c>--auth-token=jwt,pub-key=...,priv-key=...,sign-method=...,ttl=...</c>. Upstream: server/auth/options.go.
/// </summary>
internal sealed record JwtOptions(string Algorithm, JwtKey Key, TimeSpan Lifetime)
{
    private const string InvalidOptions = "auth: invalid auth options";

    internal const string MissingKey = "auth: missing key data";
    internal const string KeyMismatch = "auth: public and private keys don't match";

    /// <param name="settings">The settings after <c>jwt</c>, by name. Unknown ones are ignored.</param>
    /// <param name="parseDuration">Parses a duration in Go's format; returns null if it is invalid.</param>
    /// <param name="warn">Receives problems that do not prevent the settings from working.</param>
    /// <exception cref="TokenException">Settings are missing or invalid, or a file cannot be read.</exception>
    public static JwtOptions Of(
        IReadOnlyDictionary<string, string> settings, Func<string, TimeSpan?> parseDuration, Action<string>? warn)
    {
        var lifetime = TimeSpan.FromMinutes(5);
        if (settings.GetValueOrDefault("ttl") is { Length: > 0 } ttl)
        {
            lifetime = parseDuration(ttl) ?? throw new TokenException(InvalidOptions);
        }

        var publicKey = Read(settings.GetValueOrDefault("pub-key"));
        var privateKey = Read(settings.GetValueOrDefault("priv-key"));
        if (privateKey.Length == 0 && settings.GetValueOrDefault("priv-key") is { Length: > 0 } empty)
        {
            // Report it now. Otherwise only the first login would show that the member cannot sign tokens.
            throw new TokenException($"{MissingKey}: {empty} is empty");
        }

        var algorithm = settings.GetValueOrDefault("sign-method") ?? "";
        var (hash, curveBits) = HashOf(algorithm);
        var files = string.Join(
            ", ",
            new[] { settings.GetValueOrDefault("pub-key"), settings.GetValueOrDefault("priv-key") }
                .Where(static file => file is { Length: > 0 }));
        try
        {
            var key = KeyOf(
                algorithm, hash, curveBits, publicKey, privateKey, () => warn?.Invoke($"{KeyMismatch} ({files})"));
            TrySigning(key, algorithm);
            return new JwtOptions(algorithm, key, lifetime);
        }
        catch (Exception problem) when (problem is CryptographicException or ArgumentException or TokenException)
        {
            throw new TokenException(files.Length > 0 ? $"{problem.Message} ({files})" : problem.Message);
        }
    }

    private static byte[] Read(string? file)
    {
        try
        {
            return file is { Length: > 0 } ? File.ReadAllBytes(SystemPath.Of(file)) : [];
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new TokenException($"{InvalidOptions}: {FileErrors.TextOfRead(file ?? "", problem)}");
        }
    }

    // Signs something as a test. A file with only the public key, or a key too short for the hash, can be read without
    // an error, and only the first login would fail.
    private static void TrySigning(JwtKey key, string algorithm)
    {
        try
        {
            _ = key.IsVerifyOnly ? [] : key.Sign("content"u8);
        }
        catch (CryptographicException problem)
        {
            throw new TokenException($"the private key cannot sign with {algorithm}: {problem.Message}");
        }
    }

    // Returns the hash, and the size of the matching curve.
    private static (HashAlgorithmName Hash, int CurveBits) HashOf(string algorithm) => algorithm switch
    {
        "EdDSA" => default,
        "HS256" or "RS256" or "PS256" or "ES256" => (HashAlgorithmName.SHA256, 256),
        "HS384" or "RS384" or "PS384" or "ES384" => (HashAlgorithmName.SHA384, 384),
        "HS512" or "RS512" or "PS512" or "ES512" => (HashAlgorithmName.SHA512, 521),

        // The library that etcd uses knows this method, but rejects it because the tokens are not signed.
        "none" => throw new TokenException("unsupported signing method: *jwt.signingMethodNone"),
        _ => throw new TokenException(InvalidOptions),
    };

    private static JwtKey KeyOf(
        string algorithm, HashAlgorithmName hash, int curveBits, byte[] publicKey, byte[] privateKey,
        Action onMismatch) =>
        algorithm[..2] switch
        {
            "Ed" => Ed25519Key.Of(publicKey, privateKey),
            "HS" when privateKey.Length > 0 => new HmacKey(hash, privateKey),
            "HS" => throw new TokenException(MissingKey),
            "RS" => RsaOf(publicKey, privateKey, hash, RSASignaturePadding.Pkcs1, onMismatch),
            "PS" => RsaOf(publicKey, privateKey, hash, RSASignaturePadding.Pss, onMismatch),
            _ => EcdsaOf(publicKey, privateKey, hash, curveBits, onMismatch),
        };

    private static RsaKey RsaOf(
        byte[] publicKey, byte[] privateKey, HashAlgorithmName hash, RSASignaturePadding padding, Action onMismatch)
    {
        if (privateKey.Length == 0)
        {
            return new RsaKey(PublicRsa(Required(publicKey)), isPrivate: false, hash, padding);
        }

        var key = RSA.Create();
        key.ImportFromPem(Text(privateKey));
        if (publicKey.Length > 0)
        {
            var (given, own) = (PublicRsa(publicKey).ExportParameters(false), key.ExportParameters(false));
            CheckMatch(
                given.Modulus.AsSpan().SequenceEqual(own.Modulus),
                given.Exponent.AsSpan().SequenceEqual(own.Exponent),
                onMismatch);
        }

        return new RsaKey(key, isPrivate: true, hash, padding);
    }

    private static EcdsaKey EcdsaOf(
        byte[] publicKey, byte[] privateKey, HashAlgorithmName hash, int curveBits, Action onMismatch)
    {
        if (privateKey.Length == 0)
        {
            return new EcdsaKey(PublicEcdsa(Required(publicKey)), isPrivate: false, hash, curveBits);
        }

        var key = ECDsa.Create();
        key.ImportFromPem(Text(privateKey));
        if (publicKey.Length > 0)
        {
            var (given, own) = (PublicEcdsa(publicKey).ExportParameters(false), key.ExportParameters(false));
            CheckMatch(
                given.Q.X.AsSpan().SequenceEqual(own.Q.X), given.Q.X?.Length == own.Q.X?.Length, onMismatch);
        }

        return new EcdsaKey(key, isPrivate: true, hash, curveBits);
    }

    // Also accepts a certificate.
    private static RSA PublicRsa(byte[] file)
    {
        var text = Text(file);
        if (IsCertificate(text))
        {
            return X509Certificate2.CreateFromPem(text).GetRSAPublicKey() ?? throw NotThisKind("RSA");
        }

        var key = RSA.Create();
        key.ImportFromPem(text);
        return key;
    }

    private static ECDsa PublicEcdsa(byte[] file)
    {
        var text = Text(file);
        if (IsCertificate(text))
        {
            return X509Certificate2.CreateFromPem(text).GetECDsaPublicKey() ?? throw NotThisKind("ECDSA");
        }

        var key = ECDsa.Create();
        key.ImportFromPem(text);
        return key;
    }

    private static bool IsCertificate(string text) =>
        text.Contains("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal);

    private static TokenException NotThisKind(string kind) => new($"key is not a valid {kind} public key");

    private static byte[] Required(byte[] publicKey) =>
        publicKey.Length > 0 ? publicKey : throw new TokenException(MissingKey);

    private static string Text(byte[] file) => LoadedFile.DecodePem(file);

    // etcd rejects a public key only if its exponent or curve differs as well. Tokens are checked with the private key,
    // so a wrong public key does no harm on this member.
    private static void CheckMatch(bool isSame, bool isSameKind, Action onMismatch)
    {
        if (!isSame && !isSameKind)
        {
            throw new TokenException(KeyMismatch);
        }

        if (!isSame)
        {
            onMismatch();
        }
    }
}
