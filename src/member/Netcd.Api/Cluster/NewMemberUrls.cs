using System.Net;
using System.Net.Sockets;

namespace Netcd.Api.Cluster;

/// <summary>Checks the peer URLs of a new or updated member. Upstream: NewURLs in client/pkg/types/urls.go.</summary>
internal static class NewMemberUrls
{
    public static bool AreValid(IReadOnlyCollection<string> urls) => urls.Count > 0 && urls.All(IsValid);

    /// <summary>Trims valid URLs, lowers their schemes and sorts them, as the cluster stores them.</summary>
    public static IReadOnlyList<string> Normalize(IEnumerable<string> urls)
    {
        var normalized = urls.Select(url => url.Trim().Split(':', 2))
            .Select(parts => $"{parts[0].ToLowerInvariant()}:{parts[1]}").ToList();
        normalized.Sort(StringComparer.Ordinal);
        return normalized;
    }

    private static bool IsValid(string text)
    {
        var url = text.Trim();
        var schemeEnd = url.IndexOf("://", StringComparison.Ordinal);
        if (schemeEnd <= 0 || url.Any(c => c is < ' ' or '\x7f'))
        {
            return false;
        }

        var scheme = url[..schemeEnd].ToLowerInvariant();
        var rest = url[(schemeEnd + 3)..];
        var authority = rest.Split('/', '?', '#')[0];
        return IsParsedByGo(authority) && HasOnlyWholeEscapes(rest) && scheme switch
        {
            "unix" or "unixs" => !authority.Contains(':', StringComparison.Ordinal) || IsHostWithPort(authority),
            "http" or "https" => !rest.Contains('/', StringComparison.Ordinal) && IsHostWithPort(rest),
            _ => false,
        };
    }

    // An etcd member crashes when it applies a URL that it cannot parse, so only what every release parses is allowed:
    // a name, or an IPv6 address in brackets, whose zone follows "%25". The port is checked with the scheme.
    private static bool IsParsedByGo(string authority)
    {
        if (!authority.StartsWith('['))
        {
            return authority.All(c => c == ':' || IsOfName(c));
        }

        return authority[1..].Split(']') is [var host, var port]
            && port is "" or [':', ..] && port.Skip(1).All(char.IsAsciiDigit)
            && host.Split("%25") is [var address, .. { Length: <= 1 } zone]
            && zone.All(name => name.Length > 0 && name.All(IsOfName))
            && address.All(c => char.IsAsciiHexDigit(c) || c is ':' or '.')
            && IPAddress.TryParse(address, out var parsed) && parsed.AddressFamily == AddressFamily.InterNetworkV6;
    }

    private static bool IsOfName(char c) => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_' or '~' or > '\x7f';

    private static bool HasOnlyWholeEscapes(string text) => text.Split('%').Skip(1)
        .All(escape => escape is [var high, var low, ..] && char.IsAsciiHexDigit(high) && char.IsAsciiHexDigit(low));

    /// <summary>
    /// Whether Go's net.SplitHostPort accepts the text: there is one colon outside of brackets, with anything after it.
    /// </summary>
    private static bool IsHostWithPort(string hostPort)
    {
        var end = hostPort.IndexOfAny(['?', '#']);
        var text = end < 0 ? hostPort : hostPort[..end];
        var colon = text.LastIndexOf(':');
        if (colon < 0)
        {
            return false;
        }

        var host = text[..colon];
        var isNumeric = text.AsSpan(colon + 1).IndexOfAnyExceptInRange('0', '9') < 0;
        return isNumeric && (host.StartsWith('[') ? host.EndsWith(']') : !host.Contains(':', StringComparison.Ordinal));
    }
}
