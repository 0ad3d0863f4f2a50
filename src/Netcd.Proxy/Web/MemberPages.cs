using System.Net.Security;
using System.Net.Sockets;
using Netcd.Client.Endpoints;
using Netcd.CommandLine;
using Netcd.Grpc.Tls;

namespace Netcd.Proxy.Web;

/// <summary>
/// Reads the metrics page of one member, which is chosen at the start. Source: HandleMetrics in
/// server/proxy/grpcproxy/metrics.go.
/// </summary>
internal sealed class MemberPages : IDisposable
{
    private readonly string _endpoint;
    private readonly HttpClient _http;

    public MemberPages(Invocation invocation, IReadOnlyList<string> endpoints)
    {
        _endpoint = endpoints[Random.Shared.Next(endpoints.Count)];
        var handler = new SocketsHttpHandler { UseProxy = false };
        if (Tls(invocation) is { } tls)
        {
            handler.SslOptions = tls;
        }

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

    private static SslClientAuthenticationOptions? Tls(Invocation invocation)
    {
        var (certificate, key) = (invocation.Text("cert"), invocation.Text("key"));
        var trusted = invocation.Text("cacert");
        var isUnverified = invocation.Bool("insecure-skip-tls-verify");
        if (certificate.Length == 0 && trusted.Length == 0 && !isUnverified)
        {
            return null;
        }

        var options = new SslClientAuthenticationOptions();
        if (certificate.Length > 0)
        {
            options.ClientCertificateContext = ClientTls.ReadCertificate(certificate, key);
        }

        if (isUnverified)
        {
            options.TrustAnybody();
        }
        else
        {
            options.Trust(trusted.Length > 0 ? ClientTls.ReadAuthorities(trusted) : null);
        }

        return options;
    }
}
