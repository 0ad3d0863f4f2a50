using System.Security.Cryptography;
using Org.BouncyCastle.Math.EC.Rfc7748;

namespace Netcd.Backup.Age;

/// <summary>A public key of age, written as <c>age1…</c>.</summary>
public sealed class AgeRecipient
{
    private const string Prefix = "age";

    private readonly byte[] _key;

    internal AgeRecipient(byte[] key) => _key = key;

    /// <exception cref="BackupException">The text is no such key. The message does not repeat it.</exception>
    public static AgeRecipient Parse(string text)
    {
        text = text.Trim();
        if (text.StartsWith("AGE-SECRET-KEY-", StringComparison.OrdinalIgnoreCase))
        {
            throw new BackupException("the recipient is a secret key: give its public key, which begins with age1");
        }

        return Bech32.Decode(Prefix, text) is { Length: X25519.PointSize } key
            && AgeCipher.Agree(RandomNumberGenerator.GetBytes(X25519.ScalarSize), key) is not null
                ? new AgeRecipient(key)
                : throw new BackupException(
                    "the recipient is not an X25519 key of age, which has 62 characters and begins with age1. "
                    + "age-keygen makes one");
    }

    public override string ToString() => Bech32.Encode(Prefix, _key);

    /// <summary>Encrypts a file's key for this recipient.</summary>
    internal (byte[] Share, byte[] Body) Wrap(byte[] fileKey)
    {
        var secret = RandomNumberGenerator.GetBytes(X25519.ScalarSize);
        var share = AgeCipher.PublicKey(secret);
        var shared = AgeCipher.Agree(secret, _key) ?? throw new BackupException("the recipient is not a valid key");
        using var cipher = AgeCipher.ForWrapping(shared, share, _key);
        var body = new byte[fileKey.Length + AgeCipher.TagBytes];
        cipher.Seal(0, isLast: false, fileKey, body);
        return (share, body);
    }
}
