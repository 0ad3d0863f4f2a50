using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Peer.Connections;

/// <summary>
/// The address of a peer: <c>http</c>, <c>https</c>, or a socket file with <c>unix</c> and <c>unixs</c>.
/// </summary>
/// <param name="Text">The URL as it was given.</param>
/// <param name="IsTls">Whether the peer uses TLS.</param>
/// <param name="SocketFile">Path of the socket file; null for TCP.</param>
/// <param name="Host">Name or address, with IPv6 addresses without brackets; for a socket file, the local host.</param>
/// <param name="Port">TCP port.</param>
internal sealed record PeerUrl(string Text, bool IsTls, string? SocketFile, string Host, int Port)
{
    private const int NameLengthMax = 254;

    /// <summary>Host and port for the Host header of requests, without the zone of an IPv6 address.</summary>
    public string Authority =>
        SocketFile is not null ? Host : Host.Contains(':') ? $"[{Host.Split('%')[0]}]:{Port}" : $"{Host}:{Port}";

    /// <summary>
    /// Returns null if the URL is invalid. As in etcd, spaces around it and the case of its scheme do not count.
    /// </summary>
    public static PeerUrl? TryParse(string text)
    {
        var end = text.IndexOf("://", StringComparison.Ordinal);
        var scheme = end < 0 ? "" : text[..end].TrimStart().ToLowerInvariant();
        var rest = end < 0 ? "" : text[(end + 3)..].TrimEnd();
        return scheme switch
        {
            "unix" or "unixs" when rest.Length > 0 => new PeerUrl(text, scheme == "unixs", rest, "localhost", 0),
            "http" or "https" => TryParseAuthority(text, scheme == "https", rest.TrimEnd('/')),
            _ => null,
        };
    }

    /// <summary>
    /// Returns the URL for requests through <see cref="PeerHttp"/>, which handles TLS and socket files itself. Each
    /// socket file gets its own host name, so that connections are not confused. So does a name that the framework
    /// refuses, such as <c>_etcd.example</c>.
    /// </summary>
    public Uri RequestUri(string path) => new(
        SocketFile is not null ? $"http://{NameOf(SocketFile)}.unix{path}"
        : IsKnownForm(Host) ? $"http://{Authority}{path}"
        : $"http://{NameOf(Authority)}.invalid{path}");

    private static string NameOf(string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16));

    private static bool IsKnownForm(string host) => Uri.CheckHostName(host) != UriHostNameType.Unknown;

    private static bool IsName(string host) =>
        host.Length is > 0 and <= NameLengthMax
        && host.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_');

    private static PeerUrl? TryParseAuthority(string text, bool isTls, string authority)
    {
        var colon = authority.LastIndexOf(':');
        if (colon <= 0
            || !int.TryParse(authority.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            || port > IPEndPoint.MaxPort)
        {
            return null;
        }

        var host = authority[..colon].Trim('[', ']').Replace("%25", "%", StringComparison.Ordinal);
        return IsKnownForm(host) || IsName(host) ? new PeerUrl(text, isTls, null, host, port) : null;
    }
}
