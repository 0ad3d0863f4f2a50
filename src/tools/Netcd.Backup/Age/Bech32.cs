using System.Text;

namespace Netcd.Backup.Age;

/// <summary>The text form of age's keys. Source: BIP 173.</summary>
internal static class Bech32
{
    private const string Alphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    private const int ChecksumDigits = 6;
    private const int DigitBits = 5;

    private static ReadOnlySpan<uint> Generator => [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

    /// <summary>Returns null if the text has another prefix, mixed case or a wrong checksum.</summary>
    /// <param name="prefix">The part before the <c>1</c>, in lower case.</param>
    /// <param name="text">The text.</param>
    internal static byte[]? Decode(string prefix, string text)
    {
        var lower = text.ToLowerInvariant();
        if ((text.Any(char.IsAsciiLetterLower) && text.Any(char.IsAsciiLetterUpper)) || !Ascii.IsValid(text)
            || !lower.StartsWith(prefix + "1", StringComparison.Ordinal))
        {
            return null;
        }

        int[] digits = [.. lower[(prefix.Length + 1)..].Select(static one => Alphabet.IndexOf(one))];
        if (digits.Length < ChecksumDigits || digits.Contains(-1) || Checksum(prefix, digits) != 1)
        {
            return null;
        }

        byte[] data =
            [.. Regroup(digits[..^ChecksumDigits], DigitBits, 8, pads: false).Select(static one => (byte)one)];
        return Encode(prefix, data) == lower ? data : null;
    }

    internal static string Encode(string prefix, byte[] data)
    {
        var digits = Regroup([.. data.Select(static one => (int)one)], 8, DigitBits, pads: true);
        var checksum = Checksum(prefix, [.. digits, .. new int[ChecksumDigits]]) ^ 1;
        for (var i = ChecksumDigits - 1; i >= 0; i--)
        {
            digits.Add((int)(checksum >> (DigitBits * i)) & 31);
        }

        return $"{prefix}1{string.Concat(digits.Select(static digit => Alphabet[digit]))}";
    }

    private static List<int> Regroup(int[] groups, int fromBits, int toBits, bool pads)
    {
        List<int> result = [];
        var (held, bits, mask) = (0, 0, (1 << toBits) - 1);
        foreach (var group in groups)
        {
            held = ((held << fromBits) | group) & 0xffff;
            for (bits += fromBits; bits >= toBits; bits -= toBits)
            {
                result.Add((held >> (bits - toBits)) & mask);
            }
        }

        if (pads && bits > 0)
        {
            result.Add((held << (toBits - bits)) & mask);
        }

        return result;
    }

    private static uint Checksum(string prefix, int[] digits)
    {
        int[] values =
            [.. prefix.Select(static one => one >> 5), 0, .. prefix.Select(static one => one & 31), .. digits];
        var sum = 1u;
        foreach (var value in values)
        {
            var top = sum >> 25;
            sum = ((sum & 0x1ffffff) << DigitBits) ^ (uint)value;
            for (var i = 0; i < Generator.Length; i++)
            {
                sum ^= ((top >> i) & 1) == 1 ? Generator[i] : 0;
            }
        }

        return sum;
    }
}
