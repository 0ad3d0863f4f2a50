using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace Netcd.WebConsole.Http;

/// <summary>Decides who gets an answer.</summary>
/// <remarks>
/// Data needs the token. The page keeps it in the storage of its origin, which includes the port. A cookie would also
/// go to every other server on the host, so ours has a second secret, which opens only the files of the page.
/// </remarks>
/// <param name="certificate">The server's certificate; null without TLS.</param>
internal sealed class AccessGuard(X509Certificate2? certificate)
{
    private const int SecretDigits = 48;

    private readonly string _token = RandomNumberGenerator.GetHexString(SecretDigits, lowercase: true);
    private readonly string _cookie = RandomNumberGenerator.GetHexString(SecretDigits, lowercase: true);

    private string Scheme => certificate is null ? "http" : "https";

    public string UrlOf(IPEndPoint address)
    {
        var own = address.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{address.Address}]" : $"{address.Address}";
        var isAny = address.Address.Equals(IPAddress.Any) || address.Address.Equals(IPAddress.IPv6Any);
        var names = certificate?.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(NamesIn) ?? [];
        var host = !isAny && (certificate is null || IsNamed(own))
            ? own
            : names.Where(static name => !name.Contains('*', StringComparison.Ordinal)).OrderBy(IsLoopback)
                .FirstOrDefault(isAny ? "localhost" : own);
        host = IPAddress.IsLoopback(address.Address) && !IsLoopback(host) ? own : host;
        return $"{Scheme}://{host}:{address.Port}/?token={_token}";
    }

    /// <summary>Lets a request pass, and sets the cookie if the URL has the token.</summary>
    /// <exception cref="RefusalException">It may not pass.</exception>
    public void Admit(HttpContext context, bool wantsData)
    {
        var request = context.Request;

        // Another site can point its own name at this address. A tunnel may change the port.
        if (!IsLoopback(request.Host.Host) && !IsNamed(request.Host.Host)
            && !(IPAddress.TryParse(request.Host.Host, out var address) && IsOwn(address, context.Connection)))
        {
            throw new RefusalException(StatusCodes.Status403Forbidden, "forbidden", "this is not the console's host");
        }

        var isForeign = request.Headers["Sec-Fetch-Site"].ToString() is "cross-site" or "same-site"
            && (wantsData || request.Headers["Sec-Fetch-Mode"] != "navigate");
        if (isForeign || request.Headers.Origin.Any(origin => origin != $"{Scheme}://{request.Host.Value}"))
        {
            throw new RefusalException(StatusCodes.Status403Forbidden, "forbidden", "other sites may not ask");
        }

        var cookie = $"netcd-console-{context.Connection.LocalPort}";
        if (AreEqual(request.Query["token"], _token))
        {
            context.Response.Headers.SetCookie =
                $"{cookie}={_cookie}; Path=/; HttpOnly; SameSite=Lax{(certificate is null ? "" : "; Secure")}";
        }
        else if (!AreEqual(request.Headers.Authorization, $"Bearer {_token}")
            && (wantsData || !AreEqual(request.Cookies[cookie], _cookie)))
        {
            context.Response.Headers.WWWAuthenticate = "Bearer";
            throw new RefusalException(
                StatusCodes.Status401Unauthorized, "token",
                "Open the address that the console printed when it started. It contains the token.");
        }
    }

    private static bool AreEqual(string? given, string secret) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given ?? ""), Encoding.UTF8.GetBytes(secret));

    private static bool IsLoopback(string host) => host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));

    private static bool IsOwn(IPAddress address, ConnectionInfo connection) =>
        address.MapToIPv6().Equals(connection.LocalIpAddress?.MapToIPv6());

    private static IEnumerable<string> NamesIn(X509SubjectAlternativeNameExtension names) =>
        names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(static one =>
            one.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{one}]" : $"{one}"));

    private bool IsNamed(string host) => Uri.CheckHostName(host) != UriHostNameType.Unknown
        && certificate?.MatchesHostname(host.Trim('[', ']'), allowCommonName: false) == true;
}
