using System.Buffers;
using System.Net;

namespace Netcd.Client.Endpoints;

/// <summary>Makes the text of an endpoint safe for a message or a log.</summary>
/// <example>
/// <code>
/// var shown = ShownEndpoint.Of("https://root:secret@10.0.0.1:2379"); // https://***@10.0.0.1:2379
/// </code>
/// </example>
public static class ShownEndpoint
{
    private const string Hidden = "***";

    private static readonly SearchValues<char> Ends = SearchValues.Create(";=?#");

    /// <summary>
    /// Returns the endpoint with stars for all that may be a secret: a user before an at sign, a port that is no
    /// number, a query, and the settings of a connection string. The text need not be a valid endpoint.
    /// </summary>
    public static string Of(string endpoint)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        if (Endpoint.IsUnix(endpoint))
        {
            // A path may have any character, but not a setting after a separator.
            return endpoint.AsSpan().IndexOfAny(";, ") is >= 0 and var end && endpoint.IndexOf('=', end) >= 0
                ? endpoint[..(end + 1)] + Hidden
                : endpoint;
        }

        var start = endpoint.IndexOf("://", StringComparison.Ordinal) is >= 0 and var separator
            && endpoint[..separator].All(char.IsAsciiLetterOrDigit)
                ? separator + 3
                : 0;
        var (scheme, rest) = (endpoint[..start], endpoint[start..]);
        var cut = rest.AsSpan().IndexOfAny(Ends);
        var at = rest.LastIndexOf('@');
        if (cut >= 0 && at > cut)
        {
            // Either part may be a password.
            return scheme + Hidden;
        }

        var address = rest[(at + 1)..(cut < 0 ? rest.Length : cut)];
        var user = at < 0 ? "" : $"{Hidden}@";
        var colon = address.IndexOf(':', address.IndexOf(']', StringComparison.Ordinal) + 1);
        return colon >= 0 && MayBeUser(address[..colon]) && !address[(colon + 1)..].Split('/')[0].All(char.IsAsciiDigit)
            ? $"{scheme}{user}{address[..colon]}:{Hidden}"
            : $"{scheme}{user}{address}{(cut < 0 ? "" : rest[cut] + Hidden)}";
    }

    private static bool MayBeUser(string host) => host is not ("" or "localhost") && !IPAddress.TryParse(host, out _);
}
