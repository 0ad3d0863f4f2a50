using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Macs;
using Org.BouncyCastle.Crypto.Parameters;

namespace Netcd.Inspect.Cluster.Encryption;

/// <summary>NaCl's secretbox, XSalsa20 with Poly1305. A box is a nonce, a tag and the encrypted bytes.</summary>
internal static class SecretBox
{
    public const int KeyBytes = 32;

    private const int NonceBytes = 24;
    private const int TagBytes = 16;
    private const int HeadBytes = NonceBytes + TagBytes;

    /// <summary>Returns the plain bytes; null if the key is wrong or the box was changed.</summary>
    public static byte[]? Open(byte[] key, ReadOnlySpan<byte> box)
    {
        if (box.Length < HeadBytes)
        {
            return null;
        }

        var (stream, mac) = Begin(key, box[..NonceBytes]);
        Span<byte> tag = stackalloc byte[TagBytes];
        mac.BlockUpdate(box[HeadBytes..]);
        mac.DoFinal(tag);
        if (!CryptographicOperations.FixedTimeEquals(tag, box[NonceBytes..HeadBytes]))
        {
            return null;
        }

        var plain = new byte[box.Length - HeadBytes];
        stream.ProcessBytes(box[HeadBytes..], plain);
        return plain;
    }

    public static byte[] Seal(byte[] key, ReadOnlySpan<byte> plain)
    {
        var box = new byte[HeadBytes + plain.Length];
        RandomNumberGenerator.Fill(box.AsSpan(0, NonceBytes));
        var (stream, mac) = Begin(key, box.AsSpan(0, NonceBytes));
        stream.ProcessBytes(plain, box.AsSpan(HeadBytes));
        mac.BlockUpdate(box.AsSpan(HeadBytes));
        mac.DoFinal(box.AsSpan(NonceBytes, TagBytes));
        return box;
    }

    // The first bytes of the key stream are the key for the tag.
    private static (XSalsa20Engine Stream, Poly1305 Mac) Begin(byte[] key, ReadOnlySpan<byte> nonce)
    {
        var stream = new XSalsa20Engine();
        stream.Init(forEncryption: true, new ParametersWithIV(new KeyParameter(key), nonce));
        var macKey = new byte[KeyBytes];
        stream.ProcessBytes(new byte[KeyBytes], macKey);
        var mac = new Poly1305();
        mac.Init(new KeyParameter(macKey));
        return (stream, mac);
    }
}
