using System.Security.Cryptography;
using System.Text;

namespace Netcd.Backup.Age;

/// <summary>The text at the start of an age file. It holds the file's key once for each recipient.</summary>
internal static class AgeHeader
{
    private const string FirstLine = "age-encryption.org/v1";
    private const string Kind = "X25519";
    private const string End = "---";
    private const int LineColumns = 64;

    // Enough for thousands of recipients.
    private const int BytesMax = 1 << 20;

    internal static byte[] Write(byte[] fileKey, IReadOnlyList<AgeRecipient> recipients)
    {
        var text = new StringBuilder(FirstLine + "\n");
        foreach (var (share, body) in recipients.Select(recipient => recipient.Wrap(fileKey)))
        {
            text.Append($"-> {Kind} {Encode(share)}\n{Encode(body)}\n");
        }

        var mac = AgeCipher.HeaderMac(fileKey, Encoding.ASCII.GetBytes(text.Append(End).ToString()));
        return Encoding.ASCII.GetBytes($"{text} {Encode(mac)}\n");
    }

    /// <summary>Reads the header and no more, and returns the file's key.</summary>
    /// <exception cref="AgeException">No identity fits, or the header is damaged.</exception>
    internal static byte[] Read(Stream source, IReadOnlyList<AgeIdentity> identities)
    {
        var text = new StringBuilder();
        if (ReadLine(source, text) != FirstLine)
        {
            throw new AgeException("is not in the age format");
        }

        byte[]? fileKey = null;
        string line;
        while ((line = ReadLine(source, text)).StartsWith("-> ", StringComparison.Ordinal))
        {
            var words = line.Split(' ')[1..];
            var body = ReadBody(source, text);
            if (words.Any(static word => word.Length == 0 || word.Any(static one => one is < '!' or > '~')))
            {
                throw Damaged();
            }

            if (words[0] == Kind)
            {
                var share = words.Length == 2 ? Decode(words[1]) : [];
                fileKey ??= share.Length == 32 && body.Length == AgeCipher.FileKeyBytes + AgeCipher.TagBytes
                    ? identities.Select(one => one.Unwrap(share, body)).FirstOrDefault(static key => key is not null)
                    : throw Damaged();
            }
        }

        var mac = line.StartsWith(End + " ", StringComparison.Ordinal) ? Decode(line[(End.Length + 1)..]) : [];
        if (mac.Length == HMACSHA256.HashSizeInBytes && fileKey is null)
        {
            throw new AgeException(
                identities.Count == 0
                    ? "is encrypted: name the file with its key in --identity"
                    : "is encrypted for another key than the one in --identity",
                lacksKey: true);
        }

        var covered = Encoding.Latin1.GetBytes(text.ToString(0, text.Length - line.Length - 1) + End);
        return fileKey is not null
            && CryptographicOperations.FixedTimeEquals(mac, AgeCipher.HeaderMac(fileKey, covered))
            ? fileKey
            : throw Damaged();
    }

    internal static AgeException Damaged() => new("was changed: its age header is damaged");

    private static byte[] ReadBody(Stream source, StringBuilder text)
    {
        var body = new StringBuilder();
        string line;
        do
        {
            body.Append(line = ReadLine(source, text));
        }
        while (line.Length == LineColumns);
        return line.Length < LineColumns ? Decode(body.ToString()) : throw Damaged();
    }

    private static string ReadLine(Stream source, StringBuilder text)
    {
        var start = text.Length;
        int next;
        do
        {
            next = source.ReadByte();
            if (next < 0 || text.Length == BytesMax)
            {
                throw next < 0 ? new AgeException("is truncated") : Damaged();
            }

            text.Append((char)next);
        }
        while (next != '\n');
        return text.ToString(start, text.Length - start - 1);
    }

    private static string Encode(byte[] data) => Convert.ToBase64String(data).TrimEnd('=');

    // Each value has exactly one spelling.
    private static byte[] Decode(string text)
    {
        var data = new byte[text.Length];
        return Convert.TryFromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='), data, out var length)
            && Encode(data[..length]) == text
                ? data[..length]
                : throw Damaged();
    }
}
