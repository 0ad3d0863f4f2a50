using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Tests;

public sealed class AccessGuardTests
{
    [Theory]
    [InlineData("/",                        "",                                                           401)]
    [InlineData("/console.js",              "",                                                           401)]
    [InlineData("/api/source",              "",                                                           401)]
    [InlineData("/api/no-such-thing",       "",                                                           401)]
    [InlineData("/api/source?token=",       "",                                                           401)]
    [InlineData("/api/source?token=TOKEN0", "",                                                           401)]
    [InlineData("/api/source",              "Authorization: Bearer 0TOKEN",                               401)]
    [InlineData("/api/source",              "Cookie: COOKIE",                                             401)]
    [InlineData("/api/source",              "Authorization: Bearer TOKEN",                                200)]
    [InlineData("/api/source?token=TOKEN",  "",                                                           200)]
    [InlineData("/api/source?token=TOKEN",  "Origin: http://127.0.0.1:PORT|Sec-Fetch-Site: same-origin",  200)]
    [InlineData("/api/source?token=TOKEN",  "Host: localhost:9999|Origin: http://localhost:9999",         200)]
    [InlineData("/api/source?token=TOKEN",  "Host: [::1]:PORT",                                           200)]
    [InlineData("/api/source?token=TOKEN",  "Host: example.org:PORT",                                     403)]
    [InlineData("/api/source?token=TOKEN",  "Host: 127.0.0.1.example.org",                                403)]
    [InlineData("/api/source?token=TOKEN",  "Host: 192.0.2.1",                                            403)]
    [InlineData("/?token=TOKEN",            "Host: example.org|Origin: http://example.org",               403)]
    [InlineData("/api/source?token=TOKEN",  "Origin: http://example.org",                                 403)]
    [InlineData("/api/source?token=TOKEN",  "Origin: http://127.0.0.1:9",                                 403)]
    [InlineData("/api/source?token=TOKEN",  "Origin: null",                                               403)]
    [InlineData("/api/source?token=TOKEN",  "Sec-Fetch-Site: same-site|Sec-Fetch-Mode: navigate",         403)]
    [InlineData("/console.js",              "Cookie: COOKIE|Sec-Fetch-Site: cross-site",                  403)]
    [InlineData("/api/restore?token=TOKEN", "",                                                           405)]
    [InlineData("/no.such.file",            "Cookie: COOKIE",                                             404)]
    public async Task A_request_needs_the_token_and_the_consoles_own_host(string path, string headers, int status)
    {
        await using var console = await RunningConsole.StartAsync();
        using var first = await console.Http.GetAsync(new Uri(console.Url, $"/api/source?token={console.Token}"));
        var cookie = Assert.Single(first.Headers.GetValues("Set-Cookie"));
        Assert.DoesNotContain(console.Token, cookie, StringComparison.Ordinal);
        string Fill(string text) => text.Replace("TOKEN", console.Token, StringComparison.Ordinal)
            .Replace("COOKIE", cookie.Split(';')[0], StringComparison.Ordinal).Replace("PORT", $"{console.Url.Port}", StringComparison.Ordinal);

        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(console.Url, Fill(path)));
        foreach (var header in Fill(headers).Split('|', StringSplitOptions.RemoveEmptyEntries).Select(one => one.Split(": ")))
        {
            Assert.True(request.Headers.TryAddWithoutValidation(header[0], header[1]));
        }

        using var response = await console.Http.SendAsync(request);
        Assert.Equal(status, (int)response.StatusCode);
        Assert.StartsWith("default-src 'none';", Assert.Single(response.Headers.GetValues("Content-Security-Policy")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_TLS_the_names_of_the_certificate_are_hosts_too()
    {
        using var key = ECDsa.Create();
        var (signing, names) = (new CertificateRequest("CN=console", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddDnsName("console.example.org");
        signing.CertificateExtensions.Add(names.Build());
        using var certificate = signing.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        Assert.StartsWith("https://console.example.org:1/?token=", new AccessGuard(certificate).UrlOf(new IPEndPoint(IPAddress.Any, 1)), StringComparison.Ordinal);

        await using var console = await RunningConsole.StartAsync(options: new(new IPEndPoint(0, 0)) { Certificates = [certificate] });
        using var handler = new SocketsHttpHandler { UseProxy = false };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, seen, _, _) => certificate.Equals(seen);
        using var http = new HttpClient(handler);
        foreach (var (host, status) in new[] { ("console.example.org", HttpStatusCode.OK), ("other.example.org", HttpStatusCode.Forbidden) })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(console.Url, $"/api/source?token={console.Token}")) { Headers = { Host = host } };
            using var response = await http.SendAsync(request);
            Assert.Equal(status, response.StatusCode);
        }
    }
}
