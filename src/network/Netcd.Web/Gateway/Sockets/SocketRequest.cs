using Microsoft.AspNetCore.Http;

namespace Netcd.Web.Gateway.Sockets;

/// <summary>
/// The headers of a request over a WebSocket. Browsers can only set the protocol, so that header contains the token.
/// Upstream: wsproxy/websocket_proxy.go in github.com/tmc/grpc-websocket-proxy.
/// </summary>
internal static class SocketRequest
{
    private const string TokenCookie = "token";
    private const string Bearer = "Bearer";

    public static bool HasBearer(HttpRequest request) =>
        ProtocolOf(request).StartsWith(Bearer, StringComparison.Ordinal);

    /// <summary>Sets the headers for the gateway. All other headers of the client are dropped.</summary>
    public static void CopyHeaders(HttpRequest from, IHeaderDictionary to)
    {
        if (from.Headers.TryGetValue("Origin", out var origin))
        {
            to.Origin = origin;
        }

        if (from.Headers.TryGetValue("Referer", out var referer))
        {
            to.Referer = referer;
        }

        var protocol = ProtocolOf(from);
        if (from.Cookies.TryGetValue(TokenCookie, out var cookie))
        {
            to.Authorization = $"{Bearer} {cookie}";
        }
        else if (protocol.Length > 0)
        {
            // Some browsers omit the space.
            var start = protocol.IndexOf("Bearer,", StringComparison.Ordinal);
            to.Authorization = start < 0 ? "" : $"{Bearer} {protocol[(start + Bearer.Length + 1)..].Trim(' ')}";
        }
    }

    private static string ProtocolOf(HttpRequest request) =>
        request.Headers.SecWebSocketProtocol is [{ } first, ..] ? first : "";
}
