using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Netcd.Tls.Dialing;

namespace Netcd.Daemon.Discovery;

/// <summary>
/// A client for the version 2 keys API of one server, with the calls that discovery needs. Source: etcd's
/// server/internal/clientv2/keys.go.
/// </summary>
internal sealed class KeysClient : IDisposable
{
    private const int AnswerBytesMax = 1024 * 1024;
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    private readonly HttpClient _http;
    private readonly string _address;

    /// <param name="address">The scheme, host and port of the server.</param>
    /// <param name="proxy">The URL of an HTTP proxy; empty for none.</param>
    public KeysClient(string address, string proxy)
    {
        _address = address;

        // As in etcd, a proxy in the environment does not apply.
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = ConnectTimeout, AllowAutoRedirect = true, UseProxy = proxy.Length > 0,
        };

        // This client has no certificate, and follows redirects, so it uses the framework's TLS with our verifier.
        FrameworkTrust.Apply(handler.SslOptions, authorities: null);
        if (proxy.Length > 0)
        {
            var isUrl = proxy.StartsWith("http", StringComparison.Ordinal) && proxy.Contains("://");
            handler.Proxy = new WebProxy(isUrl ? proxy : "http://" + proxy);
        }

        // Waiting for a change has no time limit. Other calls have their own.
        _http = new HttpClient(handler)
        {
            Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = AnswerBytesMax,
        };
    }

    public Task<KeysAnswer?> GetAsync(string key, CancellationToken cancellation) =>
        SendAsync(HttpMethod.Get, $"{key}?quorum=false&recursive=false&sorted=false", null, cancellation);

    public Task<KeysAnswer?> CreateAsync(string key, string value, CancellationToken cancellation) =>
        SendAsync(
            HttpMethod.Put,
            $"{key}?prevExist=false",
            new FormUrlEncodedContent([new KeyValuePair<string, string>("value", value)]),
            cancellation);

    /// <summary>Returns the first change from an index on; null if the server stopped waiting.</summary>
    public Task<KeysAnswer?> WaitAsync(string key, ulong index, bool isRecursive, CancellationToken cancellation) =>
        SendAsync(
            HttpMethod.Get,
            $"{key}?recursive={(isRecursive ? "true" : "false")}&wait=true&waitIndex="
            + index.ToString(CultureInfo.InvariantCulture),
            null,
            cancellation);

    public void Dispose() => _http.Dispose();

    private async Task<KeysAnswer?> SendAsync(
        HttpMethod method, string keyAndQuery, HttpContent? content, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(method, _address + keyAndQuery) { Content = content };
        try
        {
            using var response = await _http.SendAsync(request, cancellation);
            if ((int)response.StatusCode / 100 == 5)
            {
                throw new RegistryException(
                    response.StatusCode is HttpStatusCode.InternalServerError or HttpStatusCode.ServiceUnavailable
                        ? $"client: etcd member {_address} has no leader"
                        : $"client: etcd member {_address} returns server error [{response.StatusCode}]");
            }

            var body = await response.Content.ReadAsByteArrayAsync(cancellation);
            if (response.StatusCode is not (HttpStatusCode.OK or HttpStatusCode.Created))
            {
                throw RefusalOf(body);
            }

            var index = response.Headers.TryGetValues("X-Etcd-Index", out var values)
                && ulong.TryParse(values.First(), CultureInfo.InvariantCulture, out var number) ? number : 0;
            return body.Length == 0 ? null : new KeysAnswer(NodeOf(body), index);
        }
        catch (Exception problem) when (problem is HttpRequestException or SocketException)
        {
            throw new RegistryException(problem.Message, problem);
        }
    }

    private static KeysNode NodeOf(byte[] body)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            return NodeOf(document.RootElement.GetProperty("node"));
        }
        catch (Exception problem) when (IsNoAnswer(problem))
        {
            throw NoEndpoint(problem);
        }
    }

    // The root folder has no key.
    private static KeysNode NodeOf(JsonElement node) => new(
        node.TryGetProperty("key", out var key) ? key.GetString() ?? "" : "",
        node.TryGetProperty("value", out var value) ? value.GetString() ?? "" : "",
        node.TryGetProperty("createdIndex", out var created) ? created.GetUInt64() : 0,
        node.TryGetProperty("modifiedIndex", out var modified) ? modified.GetUInt64() : 0,
        node.TryGetProperty("nodes", out var nodes) ? [.. nodes.EnumerateArray().Select(NodeOf)] : []);

    private static Exception RefusalOf(byte[] body)
    {
        try
        {
            using var document = JsonDocument.Parse(body);
            var root = document.RootElement;
            var code = root.GetProperty("errorCode").GetInt32();
            var cause = root.TryGetProperty("cause", out var text) ? text.GetString() : "";
            var index = root.TryGetProperty("index", out var number) ? number.GetUInt64() : 0;
            return new KeysException(code, $"{code}: {root.GetProperty("message").GetString()} ({cause}) [{index}]");
        }
        catch (Exception problem) when (IsNoAnswer(problem))
        {
            return NoEndpoint(problem);
        }
    }

    private static bool IsNoAnswer(Exception problem) =>
        problem is JsonException or KeyNotFoundException or InvalidOperationException or FormatException;

    private static DiscoveryException NoEndpoint(Exception problem) =>
        new("discovery: bad discovery endpoint", problem);
}
