using System.Buffers.Binary;
using System.Security.Cryptography;
using Org.BouncyCastle.Math.EC.Rfc7748;

namespace Netcd.Backup.Age;

/// <summary>ChaCha20-Poly1305 with age's keys and nonces. Source: c2sp.org/age, version 1.</summary>
internal sealed class AgeCipher : IDisposable
{
    internal const int TagBytes = 16;
    internal const int FileKeyBytes = 16;
    internal const int SaltBytes = 16;
    internal const int ChunkBytes = 64 << 10;

    private const int KeyBytes = 32;
    private const int NonceBytes = 12;

    private readonly ChaCha20Poly1305 _cipher;
    private readonly byte[] _nonce = new byte[NonceBytes];

    private AgeCipher(byte[] key) => _cipher = ChaCha20Poly1305.IsSupported
        ? new ChaCha20Poly1305(key)
        : throw new BackupException("age needs ChaCha20-Poly1305, which this system's OpenSSL does not offer");

    internal static AgeCipher ForPayload(byte[] fileKey, byte[] salt) => new(Derive(fileKey, salt, "payload"u8));

    internal static AgeCipher ForWrapping(byte[] shared, byte[] share, byte[] recipient) =>
        new(Derive(shared, [.. share, .. recipient], "age-encryption.org/v1/X25519"u8));

    internal static byte[] HeaderMac(byte[] fileKey, ReadOnlySpan<byte> header) =>
        HMACSHA256.HashData(Derive(fileKey, [], "header"u8), header);

    internal static byte[] PublicKey(byte[] secret)
    {
        var key = new byte[X25519.PointSize];
        X25519.GeneratePublicKey(secret, 0, key, 0);
        return key;
    }

    /// <summary>Returns the shared secret; null if the public key is one of those that give zero.</summary>
    internal static byte[]? Agree(byte[] secret, byte[] key)
    {
        var shared = new byte[X25519.PointSize];
        return X25519.CalculateAgreement(secret, 0, key, 0, shared, 0) ? shared : null;
    }

    internal void Seal(long chunk, bool isLast, ReadOnlySpan<byte> plain, Span<byte> target) =>
        _cipher.Encrypt(Nonce(chunk, isLast), plain, target[..plain.Length], target.Slice(plain.Length, TagBytes));

    internal bool TryOpen(long chunk, bool isLast, ReadOnlySpan<byte> source, Span<byte> plain)
    {
        try
        {
            _cipher.Decrypt(
                Nonce(chunk, isLast), source[..^TagBytes], source[^TagBytes..], plain[..(source.Length - TagBytes)]);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    public void Dispose() => _cipher.Dispose();

    private static byte[] Derive(byte[] secret, byte[] salt, ReadOnlySpan<byte> label) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, KeyBytes, salt, label.ToArray());

    // Eleven bytes count the chunks, and the twelfth marks the last one.
    private byte[] Nonce(long chunk, bool isLast)
    {
        BinaryPrimitives.WriteInt64BigEndian(_nonce.AsSpan(NonceBytes - 1 - sizeof(long)), chunk);
        _nonce[^1] = isLast ? (byte)1 : (byte)0;
        return _nonce;
    }
}
