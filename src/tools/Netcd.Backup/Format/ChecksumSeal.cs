using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Netcd.Backup.Age;

namespace Netcd.Backup.Format;

/// <summary>
/// A CRC of the cluster's data as text for a header. Headers are never encrypted, and a plain CRC would let people test
/// guesses at a secret. So an encrypted backup has a slow hash of the CRC and each recipient, which no file names.
/// </summary>
public static class ChecksumSeal
{
    private const int Rounds = 20_000;
    private const int TagDigits = 8;
    private const int HashBytes = 8;

    public static string Of(uint checksum, long revision, IEnumerable<AgeRecipient> recipients) =>
        string.Join(' ', recipients.Select(one => Of(checksum, revision, one)).DefaultIfEmpty(Plain(checksum)));

    /// <summary>Whether a seal holds a checksum; null if it is for none of the recipients.</summary>
    public static bool? Matches(string seal, uint checksum, long revision, IEnumerable<AgeRecipient> recipients)
    {
        if (!seal.Contains(':', StringComparison.Ordinal))
        {
            return seal == Plain(checksum);
        }

        var parts = seal.Split(' ');
        var known = recipients.Where(one => seal.Contains(Tag(one, revision), StringComparison.Ordinal)).ToList();
        return known.Count == 0 ? null : known.Exists(one => parts.Contains(Of(checksum, revision, one)));
    }

    private static string Plain(uint checksum) => checksum.ToString("x8", CultureInfo.InvariantCulture);

    private static string Of(uint checksum, long revision, AgeRecipient recipient) =>
        Tag(recipient, revision) + Convert.ToHexStringLower(Rfc2898DeriveBytes.Pbkdf2(
            Plain(checksum), Salt(recipient, revision), Rounds, HashAlgorithmName.SHA256, HashBytes));

    private static string Tag(AgeRecipient recipient, long revision) =>
        Convert.ToHexStringLower(SHA256.HashData(Salt(recipient, revision)))[..TagDigits] + ":";

    private static byte[] Salt(AgeRecipient recipient, long revision) =>
        Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{recipient} {revision}"));
}
