using System.Net;
using Netcd.Base.GoSyntax;

namespace Netcd.Grpc.Dialing;

/// <summary>
/// The forward proxy that the environment names, by Go's rules. The framework's own rules differ: it sends requests for
/// the local host to the proxy, reads <c>ALL_PROXY</c>, and knows no networks in <c>NO_PROXY</c>.
/// </summary>
public sealed class EnvironmentProxy : IWebProxy
{
    private readonly Uri _address;
    private readonly NoProxyList _direct;

    private EnvironmentProxy(Uri address, NoProxyList direct)
    {
        _address = address;
        _direct = direct;
    }

    /// <summary>The user and password from the proxy's URL; null if it has none.</summary>
    public ICredentials? Credentials { get; set; }

    /// <summary>
    /// Returns the proxy for gRPC, or null. As in grpc-go, <c>HTTPS_PROXY</c> also applies to servers without TLS, and
    /// the proxy gets plain HTTP whatever its scheme is.
    /// </summary>
    /// <param name="variable">Returns the value of an environment variable, or null.</param>
    public static EnvironmentProxy? ForGrpc(Func<string, string?> variable) =>
        Read(variable, "HTTPS_PROXY", keepsScheme: false);

    /// <summary>Returns the proxy for web pages, or null.</summary>
    /// <param name="variable">Returns the value of an environment variable, or null.</param>
    /// <param name="isTls">Whether the URL of the page has the scheme https.</param>
    public static EnvironmentProxy? ForPages(Func<string, string?> variable, bool isTls) =>
        Read(variable, isTls ? "HTTPS_PROXY" : "HTTP_PROXY", keepsScheme: true);

    /// <summary>Returns the proxy's URL without user and password; null if the server is reached directly.</summary>
    public Uri? GetProxy(Uri destination) => IsBypassed(destination) ? null : _address;

    /// <inheritdoc/>
    public bool IsBypassed(Uri host)
    {
        ArgumentNullException.ThrowIfNull(host);
        return _direct.Covers(host.IdnHost, host.Port);
    }

    // A value that is no address counts as unset, as in Go.
    private static EnvironmentProxy? Read(Func<string, string?> variable, string name, bool keepsScheme)
    {
        var text = ValueOf(variable, name);
        if (text.Length == 0)
        {
            return null;
        }

        var (scheme, rest) = text.Split("://", 2) is [var before, var after] ? (before, after) : ("http", text);
        var authority = rest.Split('/')[0];
        var at = authority.LastIndexOf('@');
        if (!GoUrl.TryParse($"{scheme}://{authority[(at + 1)..]}", out var url) || url.Host.Length == 0)
        {
            return null;
        }

        if (!keepsScheme || url.Scheme is not ("https" or "socks5"))
        {
            url = new UriBuilder("http", url.Host, url.Port).Uri;
        }

        return new EnvironmentProxy(url, new NoProxyList(ValueOf(variable, "NO_PROXY")))
        {
            Credentials = at < 0 ? null : CredentialsOf(authority[..at].Split(':', 2)),
        };
    }

    private static NetworkCredential CredentialsOf(string[] parts) =>
        new(Uri.UnescapeDataString(parts[0]), parts.Length > 1 ? Uri.UnescapeDataString(parts[1]) : "");

    private static string ValueOf(Func<string, string?> variable, string name) =>
        variable(name) is { Length: > 0 } value ? value : variable(name.ToLowerInvariant()) ?? "";
}
