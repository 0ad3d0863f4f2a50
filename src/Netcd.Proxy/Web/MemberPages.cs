using System.Net.Sockets;
using Netcd.Client.Endpoints;
using Netcd.Grpc.Dialing;
using Netcd.Tls.Dialing;

namespace Netcd.Proxy.Web;

/// <summary>
/// Reads the metrics page of one member, which is chosen at the start. Source: HandleMetrics in
/// server/proxy/grpcproxy/metrics.go.
/// </summary>
internal sealed class MemberPages : IDisposable
{
    private readonly string _endpoint;
    private readonly HttpClient _http;

    /// <param name="tls">The client for https; null for the system's CAs, and no certificate.</param>
    /// <param name="endpoints">The members.</param>
    public MemberPages(TlsClient? tls, IReadOnlyList<string> endpoints)
    {
        _endpoint = endpoints[Random.Shared.Next(endpoints.Count)];
        var handler = new SecureWebHandler(() => tls ?? TlsClient.OfSystem);
        _http = new HttpClient(handler) { MaxResponseContentBufferSize = ProxyLimits.MetricsPageBytesMax };
    }

    /// <summary>Returns the page; null if it is not available.</summary>
    /// <param name="isTls">Whether the proxy was called over TLS. An endpoint without a scheme is then called over TLS
    /// too.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public async Task<byte[]?> MetricsAsync(bool isTls, CancellationToken cancellation)
    {
        try
        {
            using var response = await _http.GetAsync(WebAddress.Of(_endpoint, isTls, "/metrics"), cancellation);
            return await response.Content.ReadAsByteArrayAsync(cancellation);
        }
        catch (Exception problem) when (problem is HttpRequestException or UriFormatException or IOException
            or SocketException)
        {
            return null;
        }
    }

    public void Dispose() => _http.Dispose();
}
