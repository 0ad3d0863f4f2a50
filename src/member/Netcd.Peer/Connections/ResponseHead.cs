using System.Globalization;
using System.Text;
using Netcd.Peer.Streams;

namespace Netcd.Peer.Connections;

/// <summary>The head of an HTTP/1.1 answer, as far as the dialer of a stream needs it.</summary>
internal sealed class ResponseHead
{
    private readonly Dictionary<string, string> _headers = new(StringComparer.OrdinalIgnoreCase);

    private ResponseHead(int status) => Status = status;

    public int Status { get; }

    /// <summary>Whether the body is chunked. If not, it ends with the connection or after its length.</summary>
    public bool IsChunked => Header("Transfer-Encoding").Equals("chunked", StringComparison.OrdinalIgnoreCase);

    /// <summary>The length of the body; null if the answer does not state it.</summary>
    public long? ContentLength =>
        long.TryParse(Header("Content-Length"), NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            ? length
            : null;

    /// <summary>Returns the value of a header; empty if it is missing.</summary>
    public string Header(string name) => _headers.TryGetValue(name, out var value) ? value : "";

    /// <summary>Parses the head at the beginning of <paramref name="input"/>; null if it is not complete yet.</summary>
    /// <param name="input">The data received so far.</param>
    /// <param name="length">Length of the head, including the empty line.</param>
    /// <exception cref="StreamException">The head is invalid.</exception>
    public static ResponseHead? TryParse(ReadOnlySpan<byte> input, out int length)
    {
        length = 0;
        var end = input.IndexOf("\r\n\r\n"u8);
        if (end < 0)
        {
            return input.Length > PeerLimits.ResponseHeadBytesMax
                ? throw new StreamException("the response header is too long")
                : null;
        }

        length = end + 4;
        var lines = Encoding.Latin1.GetString(input[..end]).Split("\r\n");
        var first = lines[0].Split(' ', 3);
        if (first.Length < 2 || !first[0].StartsWith("HTTP/1.", StringComparison.Ordinal)
            || !int.TryParse(first[1], NumberStyles.None, CultureInfo.InvariantCulture, out var status))
        {
            throw new StreamException("malformed HTTP response");
        }

        var head = new ResponseHead(status);
        foreach (var line in lines.AsSpan(1))
        {
            var colon = line.IndexOf(':', StringComparison.Ordinal);
            if (colon > 0)
            {
                head._headers[line[..colon]] = line[(colon + 1)..].Trim();
            }
        }

        return head;
    }
}
