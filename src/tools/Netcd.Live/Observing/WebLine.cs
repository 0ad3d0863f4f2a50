using System.Text;
using Netcd.Client.Endpoints;
using Netcd.Doctor.Observed;
using Netcd.Grpc.Dialing;
using Netcd.Tls.Dialing;

namespace Netcd.Live.Observing;

/// <summary>The HTTP connection to one port. It sends no password, and keeps the server's certificate.</summary>
internal sealed class WebLine : IDisposable
{
    // A page of metrics has about 200 kB.
    private const int BodyBytesMax = 16 * 1024 * 1024;

    private readonly string _endpoint;
    private readonly bool _hasTls;
    private readonly ExaminationClock _clock;
    private readonly Lazy<HttpClient> _client;

    /// <param name="endpoint">The port.</param>
    /// <param name="examination">The settings for TLS and proxies.</param>
    /// <param name="trustsAll">Whether to skip verifying the server, whose CA the observer may not have.</param>
    public WebLine(string endpoint, Examination examination, bool trustsAll)
    {
        var tls = examination.Client.Tls;
        (_endpoint, _hasTls, _clock) = (endpoint, tls is not null, examination.Clock);
        var options = CertificateReader.OptionsOf(tls);
        _client = new(() => new HttpClient(new SecureWebHandler(
            () => new TlsClient(
                trustsAll ? options with { SkipsVerification = true } : options, examination.Client.Time)
            {
                ServerName = tls?.ServerName is { Length: > 0 } name && !trustsAll ? name : null,
                CertificateReceived = seen => Certificate = CertificateReader.Read(seen, UrlOf("/").IdnHost),
            },
            EnvironmentProxy.ForPages(examination.Options.Environment, UrlOf("/").Scheme == Uri.UriSchemeHttps)))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        });
    }

    public SeenCertificate? Certificate { get; private set; }

    /// <summary>Returns the page, whatever its status, or why there is none.</summary>
    public Task<(WebPage? Page, ProbeFailure? Failure)> GetAsync(string path, CancellationToken cancellation) =>
        SendAsync(path, json: null, cancellation);

    /// <summary>Does the same, but posts a body unless that is null.</summary>
    public async Task<(WebPage? Page, ProbeFailure? Failure)> SendAsync(
        string path, string? json, CancellationToken cancellation)
    {
        try
        {
            var sent = _clock.Now;
            using var request = new HttpRequestMessage(json is null ? HttpMethod.Get : HttpMethod.Post, UrlOf(path))
            {
                Content = json is null ? null : new StringContent(json),
            };
            using var answer = await _client.Value.SendAsync(
                request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            var received = _clock.Now;
            await answer.Content.LoadIntoBufferAsync(BodyBytesMax, cancellation);
            var body = Encoding.UTF8.GetString(await answer.Content.ReadAsByteArrayAsync(cancellation));
            return (new WebPage((int)answer.StatusCode, body, answer.Headers, sent, received), null);
        }
        catch (Exception problem) when (Failures.IsExpected(problem))
        {
            return (null, Failures.Of(problem));
        }
    }

    public void Dispose()
    {
        if (_client.IsValueCreated)
        {
            _client.Value.Dispose();
        }
    }

    private Uri UrlOf(string path) => WebAddress.Of(_endpoint, _hasTls, path);
}
