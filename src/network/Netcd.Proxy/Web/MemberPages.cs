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

    // For plain and for TLS callers: the request that has not begun, and the last one. Also the lock that guards it.
    private readonly (Task<byte[]?>? Next, Task Last)[] _requests =
        [(null, Task.CompletedTask), (null, Task.CompletedTask)];

    /// <param name="tls">The client for https; null for the system's CAs, and no certificate.</param>
    /// <param name="endpoints">The members.</param>
    public MemberPages(TlsClient? tls, IReadOnlyList<string> endpoints)
    {
        _endpoint = endpoints[Random.Shared.Next(endpoints.Count)];
        var handler = new SecureWebHandler(() => tls ?? TlsClient.OfSystem);
        _http = new HttpClient(handler)
        {
            MaxResponseContentBufferSize = ProxyLimits.MetricsPageBytesMax,
            Timeout = ProxyLimits.MetricsPageTime,
        };
    }

    /// <summary>
    /// Returns a page that was read after this call; null if it is not available. Scrapes that arrive during a request
    /// share the next one, or thousands of them would each open a connection to the member.
    /// </summary>
    /// <param name="isTls">Whether the proxy was called over TLS. An endpoint without a scheme is then called over TLS
    /// too.</param>
    /// <param name="cancellation">Cancels the request.</param>
    public Task<byte[]?> MetricsAsync(bool isTls, CancellationToken cancellation)
    {
        lock (_requests)
        {
            ref var requests = ref _requests[isTls ? 1 : 0];
            requests.Last = requests.Next ??= ReadAfterAsync(requests.Last, isTls);
            return requests.Next.WaitAsync(cancellation);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<byte[]?> ReadAfterAsync(Task earlier, bool isTls)
    {
        await earlier.ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing);
        lock (_requests)
        {
            _requests[isTls ? 1 : 0].Next = null;
        }

        try
        {
            using var response = await _http.GetAsync(WebAddress.Of(_endpoint, isTls, "/metrics"));
            return await response.Content.ReadAsByteArrayAsync();
        }
        catch (Exception problem) when (problem is HttpRequestException or UriFormatException or IOException
            or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            return null;
        }
    }
}
