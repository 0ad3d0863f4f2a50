using System.Net;
using System.Net.Sockets;
using Netcd.Base.GoSyntax;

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
        var url = GoUrl.Split(text.Trim());
        if (url.AddressFault is not null || url.Remainder.Any(c => c is < ' ' or '\x7f')
            || !IsParsedByGo(url.Host) || !(url.User ?? "").All(IsOfUser) || !HasOnlyWholeEscapes(url.Remainder))
        {
            return false;
        }

        return url.IsUnix
            ? url.Port is null || url.HasHostAndPort
            : url is { Scheme: "http" or "https", Path: "", HasHostAndPort: true };
    }

    // An etcd member crashes when it applies a URL that it cannot parse, so only what every release parses is allowed:
    // a name, or an IPv6 address in brackets, whose zone follows "%25".
    private static bool IsParsedByGo(string host)
    {
        if (host is not ['[', .. var literal, ']'])
        {
            return host.All(IsOfName);
        }

        return literal.Split("%25") is [var address, .. { Length: <= 1 } zone]
            && zone.All(name => name.Length > 0 && name.All(IsOfName))
            && address.All(c => char.IsAsciiHexDigit(c) || c is ':' or '.')
            && IPAddress.TryParse(address, out var parsed) && parsed.AddressFamily == AddressFamily.InterNetworkV6;
    }

    private static bool IsOfName(char c) => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_' or '~' or > '\x7f';

    private static bool IsOfUser(char c) => char.IsAsciiLetterOrDigit(c) || "-._:~!$&'()*+,;=%@".Contains(c);

    private static bool HasOnlyWholeEscapes(string text) => text.Split('%').Skip(1)
        .All(escape => escape is [var high, var low, ..] && char.IsAsciiHexDigit(high) && char.IsAsciiHexDigit(low));
}
