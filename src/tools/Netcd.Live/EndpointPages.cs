using System.Text.Json;
using Netcd.Client;
using Netcd.Client.Endpoints;
using Netcd.Grpc.Dialing;
using Netcd.Live.Observing;
using Netcd.Tls.Dialing;

namespace Netcd.Live;

/// <summary>Reads the web pages on a member's client port.</summary>
/// <param name="endpoint">The member.</param>
/// <param name="tls">The client's settings; null without TLS.</param>
/// <param name="environment">Returns the value of a variable, for the settings of a proxy.</param>
public sealed class EndpointPages(string endpoint, EtcdTlsOptions? tls, Func<string, string?> environment)
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(2);

    /// <exception cref="HttpRequestException">The page cannot be read.</exception>
    /// <exception cref="System.Net.Sockets.SocketException">The same.</exception>
    /// <exception cref="FormatException">The endpoint has no web address.</exception>
    public async Task<string> ReadAsync(string path, CancellationToken cancellation)
    {
        var url = WebAddress.Of(endpoint, tls is not null, path);
        using var client = new HttpClient(Handler(url));
        return await client.GetStringAsync(url, cancellation);
    }

    /// <summary>Returns the cluster version; null if the endpoint does not serve it.</summary>
    public async Task<string?> ReadClusterVersionAsync(CancellationToken cancellation)
    {
        try
        {
            using var page = JsonDocument.Parse(await TryReadAsync("/version", cancellation) ?? "");
            return page.RootElement.GetProperty("etcdcluster").GetString();
        }
        catch (Exception problem) when (problem is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns a page; null if the endpoint does not serve it soon.</summary>
    public async Task<string?> TryReadAsync(string path, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ShortTimeout);
        try
        {
            return await ReadAsync(path, limit.Token);
        }
        catch (Exception problem) when (problem is HttpRequestException or System.Net.Sockets.SocketException
            or FormatException or InvalidOperationException or NotSupportedException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return null;
        }
    }

    private SecureWebHandler Handler(Uri url) => new(
        () => new TlsClient(CertificateReader.OptionsOf(tls), TimeProvider.System),
        EnvironmentProxy.ForPages(environment, url.Scheme == "https"));
}
