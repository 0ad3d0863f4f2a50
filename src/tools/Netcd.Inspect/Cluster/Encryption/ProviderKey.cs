using System.Security.Cryptography;
using System.Text;

namespace Netcd.Inspect.Cluster.Encryption;

/// <summary>One key of an API server's provider aescbc, aesgcm or secretbox.</summary>
/// <remarks>docs/formats/kubernetes-values.md has the layout of the values.</remarks>
public sealed class ProviderKey(string provider, string name, byte[] secret)
{
    public const string Cbc = "aescbc";
    public const string Gcm = "aesgcm";
    public const string Box = "secretbox";

    private const int BlockBytes = 16;
    private const int NonceBytes = 12;
    private const int TagBytes = 16;

    private readonly byte[] _label = Encoding.UTF8.GetBytes($"k8s:enc:{provider}:v1:{name}:");

    /// <summary>Whether a value names this key. Keys of different resources may have the same name.</summary>
    public bool IsNamedIn(ReadOnlySpan<byte> value) => value.StartsWith(_label);

    /// <summary>Returns the plain bytes; null if this is not the value's key, or if the value is damaged.</summary>
    /// <param name="key">The key in etcd, which aesgcm authenticates.</param>
    /// <param name="value">The stored value.</param>
    public byte[]? Decrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (!IsNamedIn(value))
        {
            return null;
        }

        var body = value[_label.Length..];
        try
        {
            return provider switch
            {
                Cbc => DecryptCbc(body),
                Gcm => DecryptGcm(key, body),
                _ => SecretBox.Open(secret, body),
            };
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>Returns the value that an API server would store under a key of etcd.</summary>
    public byte[] Encrypt(ReadOnlySpan<byte> key, ReadOnlySpan<byte> plain) =>
    [
        .. _label,
        .. provider switch
        {
            Cbc => EncryptCbc(plain),
            Gcm => EncryptGcm(key, plain),
            _ => SecretBox.Seal(secret, plain),
        },
    ];

    private byte[]? DecryptCbc(ReadOnlySpan<byte> body)
    {
        if (body.Length < 2 * BlockBytes)
        {
            return null;
        }

        using var aes = Aes.Create();
        aes.Key = secret;
        var plain = aes.DecryptCbc(body[BlockBytes..], body[..BlockBytes]);

        // Nothing is authenticated, and one of 256 wrong keys gives a valid padding. So check the start too.
        return plain is [(byte)'k', (byte)'8', (byte)'s', 0, ..] or [(byte)'{', (byte)'"', ..] or [0xd9, 0xd9, 0xf7, ..]
            ? plain
            : null;
    }

    private byte[] EncryptCbc(ReadOnlySpan<byte> plain)
    {
        using var aes = Aes.Create();
        aes.Key = secret;
        var vector = RandomNumberGenerator.GetBytes(BlockBytes);
        return [.. vector, .. aes.EncryptCbc(plain, vector)];
    }

    private byte[]? DecryptGcm(ReadOnlySpan<byte> key, ReadOnlySpan<byte> body)
    {
        if (body.Length < NonceBytes + TagBytes)
        {
            return null;
        }

        using var aes = new AesGcm(secret, TagBytes);
        var plain = new byte[body.Length - NonceBytes - TagBytes];
        aes.Decrypt(body[..NonceBytes], body[NonceBytes..^TagBytes], body[^TagBytes..], plain, key);
        return plain;
    }

    private byte[] EncryptGcm(ReadOnlySpan<byte> key, ReadOnlySpan<byte> plain)
    {
        using var aes = new AesGcm(secret, TagBytes);
        var body = new byte[NonceBytes + plain.Length + TagBytes];
        RandomNumberGenerator.Fill(body.AsSpan(0, NonceBytes));
        aes.Encrypt(
            body.AsSpan(0, NonceBytes), plain, body.AsSpan(NonceBytes, plain.Length), body.AsSpan(^TagBytes..), key);
        return body;
    }
}
