using System.Buffers;
using System.Net;
using Netcd.Base.GoSyntax;

namespace Netcd.Base;

/// <summary>
/// Keeps passwords in endpoints out of messages, logs and files. The text need not be a valid endpoint: people do not
/// escape their passwords, so everything up to the last at sign may be one.
/// </summary>
public static class EndpointSecrets
{
    private const string Hidden = "***";

    private static readonly SearchValues<char> Ends = SearchValues.Create(";=?#");

    /// <summary>
    /// Returns the endpoint with stars for all that may be a secret: a user before an at sign, a port that is no
    /// number, a query, and the settings of a connection string.
    /// </summary>
    public static string Hide(string endpoint)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        var (scheme, rest) = SplitScheme(endpoint);
        var at = rest.LastIndexOf('@');

        // The path of a socket may have any character, but not a setting after a separator.
        if (IsSocket(endpoint) && !(scheme.Length > 0 && at >= 0 && rest.Split('/')[0].Contains(':')))
        {
            return endpoint.AsSpan().IndexOfAny(";, ") is >= 0 and var end && endpoint.IndexOf('=', end) >= 0
                ? endpoint[..(end + 1)] + Hidden
                : endpoint;
        }

        var cut = rest.AsSpan().IndexOfAny(Ends);
        if (cut >= 0 && at > cut)
        {
            // Either part may be a password.
            return scheme + Hidden;
        }

        var address = rest[(at + 1)..(cut < 0 ? rest.Length : cut)];
        var user = at < 0 ? "" : $"{Hidden}@";
        var colon = FirstColon(address);
        return colon >= 0 && MayBeUser(address[..colon]) && !IsNumber(address[(colon + 1)..].Split('/')[0])
            ? $"{scheme}{user}{address[..colon]}:{Hidden}"
            : $"{scheme}{user}{address}{(cut < 0 ? "" : rest[cut] + Hidden)}";
    }

    /// <summary>
    /// Returns the endpoint without its user and password, for a command that must reach the same address. If that
    /// address is in doubt, the result is that of <see cref="Hide"/>.
    /// </summary>
    public static string Remove(string endpoint)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        var (scheme, rest) = SplitScheme(endpoint);
        var at = rest.LastIndexOf('@');
        if (at < 0 || IsSocket(endpoint) || rest.AsSpan(0, at).ContainsAny("/?#"))
        {
            return Hide(endpoint);
        }

        // In "a:1;Password=b@c", the at sign does not begin an address.
        var address = rest[(at + 1)..];
        return Hide(!rest.AsSpan(0, at).ContainsAny(Ends) || HasPort(address) ? scheme + address : endpoint);
    }

    /// <summary>
    /// Whether a password has a slash or the like, which ends the address early. A parser would take the user for
    /// the host, as in <c>http://root:12/34@a:2379</c>.
    /// </summary>
    public static bool CutsAddress(string endpoint)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        var (_, rest) = SplitScheme(endpoint);
        var at = rest.LastIndexOf('@');
        return at >= 0 && rest.AsSpan(0, at).ContainsAny("/?#") && HasPort(rest[(at + 1)..]);
    }

    /// <summary>Applies <see cref="Hide"/> to each endpoint of a list with commas.</summary>
    public static string HideAll(string list) => string.Join(',', Split(list).Select(Hide));

    /// <summary>Splits a list of endpoints at those commas that are not in a password.</summary>
    public static IReadOnlyList<string> Split(string list)
    {
        ArgumentNullException.ThrowIfNull(list);
        return Rejoin(list.Split(','));
    }

    /// <summary>Joins the parts of a list where it was split at a comma in a password.</summary>
    public static IReadOnlyList<string> Rejoin(IEnumerable<string> parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        var endpoints = new List<string>();
        foreach (var part in parts)
        {
            endpoints.Add(part);
            if (part.Contains('@') && SplitScheme(part).Scheme.Length == 0 && !IsSocket(part))
            {
                var start = StartOfLast(endpoints);
                endpoints[start] = string.Join(',', endpoints.Skip(start));
                endpoints.RemoveRange(start + 1, endpoints.Count - start - 1);
            }
        }

        return endpoints;
    }

    // Finds the part with the user whose password ends in the last part.
    private static int StartOfLast(List<string> parts)
    {
        var start = parts.Count - 1;
        var hasUser = parts[start][..parts[start].LastIndexOf('@')].Contains(':');
        for (var index = start - 1; index >= 0 && !IsSocket(parts[index]); index--)
        {
            var (scheme, rest) = SplitScheme(parts[index]);
            var colon = FirstColon(rest);
            var mayBegin = colon >= 0 && MayBeUser(rest[..colon].Trim());

            // "root:12" is an endpoint of its own, unless the password would have no user without it.
            if (HasPort(rest[(rest.LastIndexOf('@') + 1)..]) && (hasUser || !mayBegin))
            {
                break;
            }

            if (mayBegin)
            {
                (start, hasUser) = (index, true);
            }

            if (scheme.Length > 0)
            {
                break;
            }
        }

        return start;
    }

    // The scheme keeps its spelling and its "://".
    private static (string Scheme, string Remainder) SplitScheme(string endpoint) =>
        GoUrl.Split(endpoint.TrimStart()) is { Scheme.Length: > 0, Remainder: var rest }
            ? (endpoint[..^rest.Length], rest)
            : ("", endpoint);

    private static bool IsSocket(string endpoint) => endpoint.TrimStart().Split(':') is ["unix" or "unixs", _, ..];

    // The colons of an IPv6 address in brackets do not count.
    private static int FirstColon(string address) =>
        address.IndexOf(':', address.TrimStart().StartsWith('[') ? address.IndexOf(']') + 1 : 0);

    private static bool HasPort(string text) => text.Split('/')[0] is var address
        && FirstColon(address) is >= 0 and var colon && colon + 1 < address.Length && IsNumber(address[(colon + 1)..]);

    private static bool IsNumber(string port) => port.TrimEnd().All(char.IsAsciiDigit);

    private static bool MayBeUser(string host) => host is not ("" or "localhost") && !IPAddress.TryParse(host, out _);
}
