using System.Security.Cryptography;
using Org.BouncyCastle.Math.EC.Rfc7748;

namespace Netcd.Backup.Age;

/// <summary>A secret key of age, written as <c>AGE-SECRET-KEY-1…</c>.</summary>
public sealed class AgeIdentity
{
    private const string Prefix = "age-secret-key-";

    private readonly byte[] _secret;
    private readonly byte[] _public;

    private AgeIdentity(byte[] secret)
    {
        _secret = secret;
        _public = AgeCipher.PublicKey(secret);
    }

    public AgeRecipient Recipient => new(_public);

    public static AgeIdentity Generate() => new(RandomNumberGenerator.GetBytes(X25519.ScalarSize));

    /// <summary>Reads a file as age-keygen writes it: one key a line, and comments.</summary>
    /// <exception cref="BackupException">A line is no key. The message does not repeat it.</exception>
    public static IReadOnlyList<AgeIdentity> ParseFile(string path, string text)
    {
        List<AgeIdentity> identities = [];
        foreach (var (index, line) in text.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            if (line is not ("" or ['#', ..]))
            {
                identities.Add(Bech32.Decode(Prefix, line) is { Length: X25519.ScalarSize } secret
                    ? new AgeIdentity(secret)
                    : throw new BackupException(
                        $"line {index + 1} of {path} is not a secret key of age, which begins with AGE-SECRET-KEY-1"));
            }
        }

        return identities.Count > 0 ? identities : throw new BackupException($"{path} has no key");
    }

    /// <summary>The secret, as a line of an identity file.</summary>
    public string Reveal() => Bech32.Encode(Prefix, _secret).ToUpperInvariant();

    /// <summary>Returns a file's key; null if it was encrypted for somebody else.</summary>
    internal byte[]? Unwrap(byte[] share, byte[] body)
    {
        var shared = AgeCipher.Agree(_secret, share) ?? throw AgeHeader.Damaged();
        using var cipher = AgeCipher.ForWrapping(shared, share, _public);
        var fileKey = new byte[body.Length - AgeCipher.TagBytes];
        return cipher.TryOpen(0, isLast: false, body, fileKey) ? fileKey : null;
    }
}
