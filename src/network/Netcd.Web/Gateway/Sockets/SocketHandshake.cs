using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Netcd.Web.Gateway.Sockets;

/// <summary>
/// Changes a connection from HTTP to a WebSocket (RFC 6455 section 4.2). Requests are rejected in the same cases and
/// with the same responses as in server.go of gorilla/websocket, which etcd uses.
/// </summary>
internal static class SocketHandshake
{
    private const int KeyBytes = 16;
    private const string Suffix = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private const string Version = "13";

    /// <summary>Whether a request asks for a WebSocket.</summary>
    public static bool IsAsked(HttpRequest request) =>
        HasToken(request.Headers.Connection, "upgrade") && HasToken(request.Headers.Upgrade, "websocket");

    /// <summary>Returns the status for an invalid request; 0 if the request is valid.</summary>
    public static int Check(HttpContext context)
    {
        var request = context.Request;
        if (!HttpMethods.IsGet(request.Method))
        {
            return StatusCodes.Status405MethodNotAllowed;
        }

        if (!HasToken(request.Headers.SecWebSocketVersion, Version) || !IsKey(request.Headers.SecWebSocketKey))
        {
            return StatusCodes.Status400BadRequest;
        }

        return context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true }
            ? 0
            : StatusCodes.Status500InternalServerError;
    }

    /// <summary>Rejects an invalid request.</summary>
    public static Task RefuseAsync(HttpContext context, int status)
    {
        var response = context.Response;
        response.StatusCode = status;
        response.ContentType = "text/plain; charset=utf-8";
        response.Headers["Sec-Websocket-Version"] = Version;
        response.Headers.XContentTypeOptions = "nosniff";
        var text = status switch
        {
            StatusCodes.Status405MethodNotAllowed => "Method Not Allowed\n",
            StatusCodes.Status400BadRequest => "Bad Request\n",
            _ => "Internal Server Error\n",
        };
        response.ContentLength = text.Length;
        return response.WriteAsync(text, context.RequestAborted);
    }

    /// <summary>Sends the response, and returns the stream for the frames.</summary>
    public static Task<Stream> AcceptAsync(HttpContext context)
    {
        // Omit the headers that other responses have for browsers, because this response belongs to the handshake only.
        var headers = context.Response.Headers;
        headers.Clear();
        headers.Upgrade = "websocket";
        headers.SecWebSocketAccept = Accept(context.Request.Headers.SecWebSocketKey.ToString());
        if (SocketRequest.HasBearer(context.Request))
        {
            headers.SecWebSocketProtocol = "Bearer";
        }

        var upgrade = context.Features.Get<IHttpUpgradeFeature>();
        Base.Invariant.Check(upgrade is not null);
        return upgrade.UpgradeAsync();
    }

    [SuppressMessage("Security", "CA5350:Do Not Use Weak Cryptographic Algorithms", Justification = "RFC 6455")]
    private static string Accept(string key) =>
        Convert.ToBase64String(SHA1.HashData(Encoding.Latin1.GetBytes(key + Suffix)));

    private static bool IsKey(string? key)
    {
        Span<byte> bytes = stackalloc byte[KeyBytes + 2];
        return key is not null && Convert.TryFromBase64String(key, bytes, out var length) && length == KeyBytes;
    }

    private static bool HasToken(Microsoft.Extensions.Primitives.StringValues values, string token)
    {
        foreach (var value in values)
        {
            foreach (var word in (value ?? "").Split(','))
            {
                if (word.Trim().Equals(token, StringComparison.OrdinalIgnoreCase))
                {
                    return true;
                }
            }
        }

        return false;
    }
}
