using System.Net;
using System.Security.Cryptography;
using System.Text;
using Netcd.Base.GoSyntax;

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
        var url = GoUrl.Split(text.Trim());
        var isTls = url.Scheme is "https" or "unixs";
        if (url is { IsUnix: true, Remainder.Length: > 0 })
        {
            return new PeerUrl(text, isTls, url.Remainder, "localhost", 0);
        }

        return url is { Scheme: "http" or "https", Port.Length: > 0, PortNumber: int port }
            && port <= IPEndPoint.MaxPort && url.Path.Trim('/').Length == 0
            && (IsKnownForm(url.HostName) || IsName(url.HostName))
                ? new PeerUrl(text, isTls, null, url.HostName, port)
                : null;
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
}
