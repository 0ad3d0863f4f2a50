namespace Netcd.Tls.Files;

/// <summary>A block of a PEM file (RFC 7468).</summary>
/// <param name="Label">What follows BEGIN, such as <c>CERTIFICATE</c>.</param>
/// <param name="Headers">The lines before the content, which an encrypted key of the old form has.</param>
/// <param name="Content">The decoded bytes.</param>
internal sealed record PemBlock(string Label, string Headers, byte[] Content)
{
    private const string Dashes = "-----";
    private const string Begin = "-----BEGIN ";
    private const string End = "-----END ";

    /// <summary>Returns the blocks of a file. As in Go, other text and damaged blocks are ignored.</summary>
    public static List<PemBlock> ReadAll(ReadOnlySpan<byte> file)
    {
        var blocks = new List<PemBlock>();
        var rest = LoadedFile.DecodePem(file).AsSpan();
        while (rest.IndexOf(End, StringComparison.Ordinal) is >= 0 and var end)
        {
            var before = rest[..end];
            rest = rest[(end + End.Length)..];
            var begin = before.LastIndexOf(Begin, StringComparison.Ordinal);

            // Other text on the line of BEGIN or END, such as the sign of a comment, turns the block off.
            if (begin < 0 || !before[(before[..begin].LastIndexOfAny('\n', '\r') + 1)..begin].IsWhiteSpace())
            {
                continue;
            }

            var inner = before[(begin + Begin.Length)..];
            var labelLength = inner.IndexOf(Dashes, StringComparison.Ordinal);
            var title = inner[..(labelLength < 0 ? 0 : labelLength + Dashes.Length)];
            if (!title.IsEmpty && rest.StartsWith(title, StringComparison.Ordinal))
            {
                rest = rest[title.Length..];
                if (EndsLine(rest))
                {
                    blocks.AddRange(Decode(title[..labelLength].ToString(), inner[title.Length..]));
                }
            }
        }

        return blocks;
    }

    // In a file without line breaks, the next block follows on the same line.
    private static bool EndsLine(ReadOnlySpan<char> rest) =>
        rest.TrimStart(" \t") is var next && (next is [] or ['\r' or '\n', ..] || next.StartsWith(Begin));

    private static PemBlock[] Decode(string label, ReadOnlySpan<char> body)
    {
        var colon = body.LastIndexOf(':');
        var headersLength = colon < 0 ? 0 : colon + Math.Max(body[colon..].IndexOf('\n'), 0);
        var content = new byte[(body.Length / 4 * 3) + 3];
        return (colon < 0 || EndsLine(body))
            && Convert.TryFromBase64Chars(body[headersLength..], content, out var length)
            ? [new PemBlock(label, body[..headersLength].Trim().ToString(), content[..length])]
            : [];
    }
}
