using System.Net.Http.Headers;

namespace Netcd.Peer.Connections;

/// <summary>
/// Sends single requests to peers: HTTP/1.1, no redirects, no proxy, no cookies. Connections are reused; those with TLS
/// are kept separately.
/// </summary>
internal sealed class PeerHttp : IDisposable
{
    private static readonly HttpRequestOptionsKey<PeerUrl> UrlKey = new("netcd-peer-url");

    private readonly HttpMessageInvoker _plain;
    private readonly HttpMessageInvoker _tls;

    /// <param name="network">Opens the connections.</param>
    /// <param name="lifetime">The age at which a connection is no longer reused; null for no limit.</param>
    /// <param name="connectionsMax">Connections to one peer; further requests wait for one of them.</param>
    public PeerHttp(IPeerNetwork network, TimeSpan? lifetime = null, int connectionsMax = int.MaxValue)
    {
        _plain = new HttpMessageInvoker(network.NewHandler(lifetime, connectionsMax));
        _tls = new HttpMessageInvoker(network.NewHandler(lifetime, connectionsMax));
    }

    public static HttpRequestMessage Request(HttpMethod method, PeerUrl url, string path)
    {
        var request = new HttpRequestMessage(method, url.RequestUri(path))
        {
            Version = System.Net.HttpVersion.Version11,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        request.Options.Set(UrlKey, url);
        request.Headers.TryAddWithoutValidation("Host", url.Authority);
        request.Headers.TryAddWithoutValidation("User-Agent", PeerHeaders.UserAgent);
        return request;
    }

    /// <summary>The URL of the peer for which <see cref="Request"/> made a request.</summary>
    public static PeerUrl UrlOf(HttpRequestMessage request) =>
        request.Options.TryGetValue(UrlKey, out var url)
            ? url
            : throw new ArgumentException("no peer", nameof(request));

    /// <summary>Sends a request. The caller must still read the answer's body, within a limit.</summary>
    /// <exception cref="HttpRequestException">There was no answer.</exception>
    /// <exception cref="OperationCanceledException">The request was canceled.</exception>
    public async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        try
        {
            return await (UrlOf(request).IsTls ? _tls : _plain).SendAsync(request, cancellation);
        }
        catch (Exception error) when (error is not (HttpRequestException or OperationCanceledException))
        {
            // For example, the handler throws a bare SocketException if a new connection is reset at once.
            throw new HttpRequestException(error.Message, error);
        }
    }

    /// <summary>Reads a body of at most <paramref name="max"/> bytes; null if it is longer.</summary>
    public static async Task<byte[]?> ReadBodyAsync(HttpContent content, int max, CancellationToken cancellation)
    {
        await using var body = await content.ReadAsStreamAsync(cancellation);
        using var copy = new MemoryStream();
        var buffer = new byte[1024];
        int count;
        while ((count = await body.ReadAsync(buffer, cancellation)) > 0)
        {
            if (copy.Length + count > max)
            {
                return null;
            }

            copy.Write(buffer, 0, count);
        }

        return copy.ToArray();
    }

    public static ByteArrayContent Content(byte[] body, string mediaType)
    {
        var content = new ByteArrayContent(body);
        content.Headers.ContentType = new MediaTypeHeaderValue(mediaType);
        return content;
    }

    public void Dispose()
    {
        _plain.Dispose();
        _tls.Dispose();
    }
}
