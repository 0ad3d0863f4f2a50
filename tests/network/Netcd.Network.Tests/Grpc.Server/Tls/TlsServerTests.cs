using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;
using Netcd.Tls;
using Netcd.Tls.Serving;

namespace Netcd.Grpc.Server.Tests.Tls;

public sealed class TlsServerTests : IDisposable
{
    private readonly TestPki _pki = new();

    public void Dispose() => _pki.Dispose();

    [Fact]
    public async Task Every_ALPN_protocol_is_served()
    {
        await using var server = await TestServer.StartAsync(tls: Plain());

        foreach (var (offered, chosen) in new (SslApplicationProtocol[], string)[]
        {
            ([SslApplicationProtocol.Http2, SslApplicationProtocol.Http11], "h2"),
            ([SslApplicationProtocol.Http11], "http/1.1"),
            ([], ""),
        })
        {
            var options = TrustingClient.Options(null);
            options.ApplicationProtocols = [.. offered];
            await using var stream = await TrustingClient.ConnectAsync(server, options);
            Assert.Equal(chosen, stream.NegotiatedApplicationProtocol.ToString());
            if (chosen != "h2")
            {
                Assert.StartsWith("HTTP/1.1 200 OK", await GetHealthAsync(stream), StringComparison.Ordinal);
            }
        }

        Assert.True(await TrustingClient.CanCallAsync(server, null));
    }

    [Fact]
    public async Task A_web_request_over_TLS_has_the_https_scheme_on_both_versions()
    {
        await using var server = await TestServer.StartAsync(tls: Plain());
        using var handler = new SocketsHttpHandler { SslOptions = TrustingClient.Options(null) };
        using var client = new HttpClient(handler);

        foreach (var version in Conformance.WebTests.Versions)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(server.SecureAddress, "/query"))
            {
                Version = version,
                VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            };
            using var response = await client.SendAsync(request, TestTimeout.Token());
            Assert.Equal("GET https ", await response.Content.ReadAsStringAsync());
        }
    }

    [Fact]
    public async Task Large_answers_are_transferred_over_TLS()
    {
        await using var server = await TestServer.StartAsync(tls: Plain());
        using var caller = new GrpcCaller(server.SecureAddress, TrustingClient.Options(null));

        var answer = await caller.CallAsync("Large", GrpcCaller.Frame(BitConverter.GetBytes(10_000_000L)));

        Assert.Equal(10_000_000, answer.Messages.Single().Length);
        Assert.True(answer.Messages.Single().Select((value, index) => value == index % 251).All(right => right));
    }

    [Fact]
    public async Task Plaintext_on_a_tls_port_is_closed_without_an_answer()
    {
        await using var server = await TestServer.StartAsync(tls: Plain());
        using var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", server.Port);
        await using var stream = socket.GetStream();

        await stream.WriteAsync("GET /health HTTP/1.1\r\nHost: x\r\n\r\n"u8.ToArray());

        Assert.Equal("", await ReadToEndAsync(stream));
        await server.Log.WaitForAsync("tls: first record does not look like a TLS handshake");
    }

    [Fact]
    public async Task A_port_with_both_schemes_serves_plaintext_and_TLS()
    {
        await using var server = await TestServer.StartAsync(tls: Plain(), allowsPlaintext: true);
        using var caller = new GrpcCaller(server.Address);

        Assert.Equal("plain", (await caller.CallAsync("Echo", "plain")).Text);
        Assert.True(await TrustingClient.CanCallAsync(server, null));
    }

    [Fact]
    public async Task A_TLS_connection_to_a_plaintext_port_is_closed()
    {
        await using var server = await TestServer.StartAsync();

        await Assert.ThrowsAnyAsync<Exception>(() => TrustingClient.ConnectAsync(server, TrustingClient.Options(null)));
    }

    [Fact]
    public async Task A_connection_without_a_handshake_is_closed()
    {
        var limits = new GrpcLimits { HandshakeTimeout = TimeSpan.FromMilliseconds(200) };
        await using var server = await TestServer.StartAsync(limits, Plain());
        using var socket = new TcpClient();
        await socket.ConnectAsync("127.0.0.1", server.Port);

        Assert.Equal("", await ReadToEndAsync(socket.GetStream()));
        await server.Log.WaitForAsync("error=i/o timeout");
    }

    [Fact]
    public async Task Half_open_connections_are_limited_and_do_not_block_other_clients()
    {
        const int Limit = 50;
        var limits = new GrpcLimits { HalfOpenConnectionsMax = Limit, HandshakeTimeout = TimeSpan.FromMinutes(10) };
        await using var server = await TestServer.StartAsync(limits, Plain());
        var silent = new List<TcpClient>();
        for (var i = 0; i < 3 * Limit; i++)
        {
            var socket = new TcpClient();
            await socket.ConnectAsync("127.0.0.1", server.Port);
            silent.Add(socket);
            if (i % 20 == 0)
            {
                Assert.True(await TrustingClient.CanCallAsync(server, null));
            }
        }

        // The oldest connections were closed, and the newest are still waiting.
        foreach (var socket in silent.Take(Limit))
        {
            Assert.Equal("", await ReadToEndAsync(socket.GetStream()));
        }

        Assert.False(silent[^1].Client.Poll(0, SelectMode.SelectRead));
        Assert.True(await TrustingClient.CanCallAsync(server, null));
        silent.ForEach(socket => socket.Dispose());
    }

    [Theory]
    [InlineData(SslProtocols.Tls12, SslProtocols.None, SslProtocols.Tls12, true)]
    [InlineData(SslProtocols.Tls12, SslProtocols.None, SslProtocols.Tls13, true)]
    [InlineData(SslProtocols.Tls13, SslProtocols.None, SslProtocols.Tls12, false)]
    [InlineData(SslProtocols.Tls12, SslProtocols.Tls12, SslProtocols.Tls13, false)]
    [InlineData(SslProtocols.Tls12, SslProtocols.Tls12, SslProtocols.Tls12, true)]
    public async Task TLS_versions_can_be_restricted(
        SslProtocols min, SslProtocols max, SslProtocols client, bool isServed)
    {
        await using var server = await TestServer.StartAsync(tls: Plain() with { MinVersion = min, MaxVersion = max });
        var options = TrustingClient.Options(null);
        options.EnabledSslProtocols = client;

        if (isServed)
        {
            await using var stream = await TrustingClient.ConnectAsync(server, options);
            Assert.Equal(client, stream.SslProtocol);
        }
        else
        {
            await Assert.ThrowsAnyAsync<Exception>(() => TrustingClient.ConnectAsync(server, options));
            await server.Log.WaitForAsync("tls: client offered only unsupported versions");
        }
    }

    [Fact]
    public async Task Cipher_suites_can_be_restricted_by_their_Go_names()
    {
        var tls = Plain() with
        {
            CipherSuites = ["TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"],
            MaxVersion = SslProtocols.Tls12,
        };
        await using var server = await TestServer.StartAsync(tls: tls);
        var good = TrustingClient.Options(null);
        await using var stream = await TrustingClient.ConnectAsync(server, good);
        Assert.Equal(TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, stream.NegotiatedCipherSuite);

        var wrong = TrustingClient.Options(null);
        wrong.CipherSuitesPolicy = new CipherSuitesPolicy([TlsCipherSuite.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256]);
        await Assert.ThrowsAnyAsync<Exception>(() => TrustingClient.ConnectAsync(server, wrong));
        await server.Log.WaitForAsync("tls: no cipher suite supported by both client and server");
    }

    [Fact]
    public async Task Weak_suites_are_not_offered_by_default()
    {
        _pki.WriteServer(_pki.NewServer(isRsa: true));
        await using var server = await TestServer.StartAsync(tls: Plain() with { MaxVersion = SslProtocols.Tls12 });
        var weak = TrustingClient.Options(null);
        weak.CipherSuitesPolicy = new CipherSuitesPolicy(
        [
            TlsCipherSuite.TLS_RSA_WITH_AES_128_CBC_SHA,
            TlsCipherSuite.TLS_RSA_WITH_AES_256_GCM_SHA384,
        ]);

        await Assert.ThrowsAnyAsync<Exception>(() => TrustingClient.ConnectAsync(server, weak));
    }

    [Fact]
    public async Task Keys_in_every_format_are_accepted()
    {
        foreach (var isRsa in new[] { false, true })
        {
            foreach (var usesPkcs8 in new[] { false, true })
            {
                _pki.WriteServer(_pki.NewServer(isRsa), usesPkcs8);
                await using var server = await TestServer.StartAsync(tls: Plain());
                Assert.True(await TrustingClient.CanCallAsync(server, null));
            }
        }
    }

    [Fact]
    public async Task A_renewed_certificate_is_used_without_a_restart_unless_it_is_invalid()
    {
        await using var server = await TestServer.StartAsync(tls: Plain());
        var first = await ServedSerialAsync(server);
        var renewed = _pki.NewServer();

        // Certificate and key do not match until both are written.
        await File.WriteAllTextAsync(_pki.CertFile, renewed.ExportCertificatePem());
        Assert.Equal(first, await ServedSerialAsync(server));
        _pki.WriteServer(renewed);
        Assert.Equal(renewed.SerialNumber, await ServedSerialAsync(server));

        await File.WriteAllTextAsync(_pki.KeyFile, "-----BEGIN PRIVATE KEY-----\nMIGH");
        Assert.Equal(renewed.SerialNumber, await ServedSerialAsync(server));
        File.Delete(_pki.CertFile);
        Assert.Equal(renewed.SerialNumber, await ServedSerialAsync(server));
        await server.Log.WaitForAsync("failed to create peer certificate");
    }

    [Fact]
    public async Task A_certificate_that_clients_reject_is_logged()
    {
        var (first, last) = (DateTimeOffset.UtcNow.AddDays(-2), DateTimeOffset.UtcNow.AddDays(-1));
        _pki.WriteServer(_pki.Client(notBefore: first, notAfter: last));
        await using var server = await TestServer.StartAsync(tls: Plain());
        await server.Log.WaitForAsync(
            $"the certificate expired at {last.UtcDateTime:yyyy-MM-ddTHH:mm:ssZ}; clients and peers reject it");
    }

    [Fact]
    public async Task A_renewed_certificate_is_used_once_its_key_is_available()
    {
        await using var server = await TestServer.StartAsync(tls: Plain());
        var first = await ServedSerialAsync(server);
        var renewed = _pki.NewServer();
        var key = _pki.At("moved.key");
        _pki.WriteServer(renewed);
        File.Move(_pki.KeyFile, key);
        Assert.Equal(first, await ServedSerialAsync(server));
        File.Move(key, _pki.KeyFile);
        Assert.Equal(renewed.SerialNumber, await ServedSerialAsync(server));
    }

    [Fact]
    public async Task A_certificate_rotation_under_load_fails_no_handshake()
    {
        await using var server = await TestServer.StartAsync(tls: Plain());
        using var stop = new CancellationTokenSource();
        var rotating = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                _pki.WriteServer(_pki.NewServer());
                await Task.Yield();
            }
        });

        for (var i = 0; i < 100; i++)
        {
            Assert.True(await TrustingClient.CanCallAsync(server, null));
        }

        await stop.CancelAsync();
        await rotating;
    }

    [Fact]
    public void An_invalid_configuration_is_rejected_with_Gos_error()
    {
        Assert.Equal(
            "KeyFile and CertFile must both be present[key: , cert: x]",
            Refused(new TlsServerOptions { CertFile = "x" }));
        Assert.Equal(
            "AllowedCNs and AllowedHostnames are mutually exclusive (cns=[\"a\"], hostnames=[\"b\"])",
            Refused(Plain() with { AllowedCommonNames = ["a"], AllowedHostnames = ["b"] }));
        Assert.Equal("unexpected TLS cipher suite \"BOGUS\"", Refused(Plain() with { CipherSuites = ["BOGUS"] }));
        Assert.Equal(
            "open /nowhere/x: no such file or directory",
            Refused(Plain() with { CertFile = "/nowhere/x" }));
        File.WriteAllText(_pki.At("empty"), "");
        Assert.Equal(
            $"tls: failed to find any PEM data in certificate input (certificate {_pki.At("empty")}, key {_pki.KeyFile})",
            Refused(Plain() with { CertFile = _pki.At("empty") }));
    }

    private static string Refused(TlsServerOptions options) => Assert.Throws<TlsConfigurationException>(
        () => new TlsServer(options, TimeProvider.System, new TestLog())).Message;

    private static async Task<string> ServedSerialAsync(TestServer server)
    {
        await using var stream = await TrustingClient.ConnectAsync(server, TrustingClient.Options(null));
        return Assert.IsAssignableFrom<X509Certificate2>(stream.RemoteCertificate).SerialNumber;
    }

    private static async Task<string> GetHealthAsync(Stream stream)
    {
        await stream.WriteAsync("GET /health HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"u8.ToArray());
        return await ReadToEndAsync(stream);
    }

    private static async Task<string> ReadToEndAsync(Stream stream)
    {
        using var reader = new StreamReader(stream);
        try
        {
            return await reader.ReadToEndAsync(TestTimeout.Token());
        }
        catch (IOException)
        {
            // A reset by the server also means that the connection is closed.
            return "";
        }
    }

    private TlsServerOptions Plain() => new() { CertFile = _pki.CertFile, KeyFile = _pki.KeyFile };
}
