using System.Net;
using Netcd.Tls.Dialing;

namespace Netcd.Grpc.Dialing;

/// <summary>
/// Sends requests to http and https URLs over HTTP/1.1, with netcd's TLS instead of the framework's. It follows no
/// redirects.
/// </summary>
public sealed class SecureWebHandler : HttpMessageHandler
{
    private readonly HttpMessageInvoker _plain;
    private readonly HttpMessageInvoker _secure;

    /// <param name="tls">Returns the client for https URLs. It is called for each connection.</param>
    /// <param name="proxy">A forward proxy; null for direct connections.</param>
    public SecureWebHandler(Func<TlsClient> tls, IWebProxy? proxy = null)
    {
        _plain = new HttpMessageInvoker(
            new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = proxy is not null, Proxy = proxy });
        _secure = new HttpMessageInvoker(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            ConnectCallback = async (context, cancellation) =>
            {
                var client = tls();
                var connection = await ProxyTunnel.ConnectAsync(context.DnsEndPoint, proxy, cancellation);
                return await client.AuthenticateAsync(connection, context.DnsEndPoint.Host, false, cancellation);
            },
        });
    }

    /// <summary>Returns the URL with the scheme http, at which the framework adds no TLS of its own.</summary>
    public static Uri WithoutTls(Uri url) => new UriBuilder(url) { Scheme = Uri.UriSchemeHttp, Port = url.Port }.Uri;

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri is not { Scheme: "https" } url)
        {
            return _plain.SendAsync(request, cancellationToken);
        }

        request.RequestUri = WithoutTls(url);
        return _secure.SendAsync(request, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _plain.Dispose();
            _secure.Dispose();
        }

        base.Dispose(disposing);
    }
}
