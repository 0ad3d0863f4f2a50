using Netcd.Grpc.Server.Tests.Support;
using Netcd.Grpc.Server.Tests.Tls;
using Netcd.TestKit;
using Netcd.Tls.Serving;

namespace Netcd.Grpc.Server.Tests.Programs;

/// <summary>curl, nghttp2's programs and real etcdctl as clients of the host.</summary>
[Trait(TestGroup.Name, TestGroup.Slow)]
public sealed class ProgramTests : IDisposable
{
    private const string Health = """{"health":"true","reason":""}""";

    private readonly TestPki _pki = new();

    public void Dispose() => _pki.Dispose();

    [Fact]
    public async Task Curl_gets_the_same_answer_with_every_version()
    {
        await using var server = await TestServer.StartAsync();
        foreach (var version in new[] { "--http1.1", "--http2", "--http2-prior-knowledge" })
        {
            var (code, output) = await ClientProgram.RunAsync("curl", "-sS", version, $"{server.Address}health");
            Assert.Equal((0, Health), (code, output));
            var posted = await ClientProgram.RunAsync(
                "curl", "-sS", version, "-d", "{\"key\":\"Zm9v\"}", $"{server.Address}echo");
            Assert.Equal((0, "{\"key\":\"Zm9v\"}"), posted);
        }
    }

    [Fact]
    public async Task Curl_over_TLS_negotiates_HTTP2()
    {
        await using var server = await TestServer.StartAsync(tls: new TlsServerOptions
        {
            CertFile = _pki.CertFile,
            KeyFile = _pki.KeyFile,
        });
        foreach (var (version, spoken) in new[] { ("--http1.1", "1.1"), ("--http2", "2"), ("--no-alpn", "1.1") })
        {
            var (code, output) = await ClientProgram.RunAsync(
                "curl", "-sS", version, "--cacert", _pki.CAFile, "-w", "|%{http_version}", $"{server.SecureAddress}health");
            Assert.Equal((0, $"{Health}|{spoken}"), (code, output));
        }
    }

    [Fact]
    public async Task Nghttp_receives_the_page_and_its_headers()
    {
        await using var server = await TestServer.StartAsync();

        var (code, output) = await ClientProgram.RunAsync("nghttp", "-v", $"{server.Address}health");

        Assert.Equal(0, code);
        Assert.Contains(":status: 200", output);
        Assert.Contains(Health, output);
    }

    [Fact]
    public async Task H2load_receives_every_answer()
    {
        const int Requests = 20_000;
        await using var server = await TestServer.StartAsync();
        var body = _pki.At("request");
        await File.WriteAllBytesAsync(body, GrpcCaller.Frame("0123456"u8));

        foreach (var method in new[] { "Echo", "Later" })
        {
            var (_, output) = await ClientProgram.RunAsync(
                "h2load",
                "-n", $"{Requests}",
                "-c20",
                "-m10",
                "-d", body,
                "-H", "content-type: application/grpc",
                "-H", "te: trailers",
                "-H", "grpc-timeout: 10S",
                $"{server.Address}test.Service/{method}");
            Assert.Contains($"{Requests} done, {Requests} succeeded, 0 failed, 0 errored", output);
        }
    }

    [Fact]
    public async Task Etcdctl_reads_and_writes_a_small_store()
    {
        await using var store = await SmallStore.StartAsync(null);
        var flags = new[] { $"--endpoints=127.0.0.1:{store.Port}" };

        Assert.Equal((0, "OK\n"), await ClientProgram.RunAsync(ClientProgram.Etcdctl(), [.. flags, "put", "foo", "bar"]));
        Assert.Equal((0, "foo\nbar\n"), await ClientProgram.RunAsync(ClientProgram.Etcdctl(), [.. flags, "get", "foo"]));
        var (code, output) = await ClientProgram.RunAsync(ClientProgram.Etcdctl(), [.. flags, "del", "foo"]);
        Assert.Equal(1, code);
        Assert.Contains("unknown method DeleteRange for service etcdserverpb.KV", output);
    }

    [Fact]
    public async Task Etcdctl_needs_its_certificate()
    {
        await using var store = await SmallStore.StartAsync(new TlsServerOptions
        {
            CertFile = _pki.CertFile,
            KeyFile = _pki.KeyFile,
            TrustedCAFile = _pki.CAFile,
        });
        var client = _pki.Client("root");
        await File.WriteAllTextAsync(_pki.At("client.crt"), client.ExportCertificatePem());
        using (var key = client.PrivateKey())
        {
            await File.WriteAllTextAsync(_pki.At("client.key"), key.ExportPkcs8PrivateKeyPem());
        }

        string[] flags =
        [
            $"--endpoints=https://127.0.0.1:{store.Port}", $"--cacert={_pki.CAFile}", "--command-timeout=60s",
            "--dial-timeout=30s",
        ];
        string[] identity = [$"--cert={_pki.At("client.crt")}", $"--key={_pki.At("client.key")}"];

        Assert.Equal((0, "OK\n"), await ClientProgram.RunAsync(ClientProgram.Etcdctl(), [.. flags, .. identity, "put", "foo", "bar"]));
        var (code, _) = await ClientProgram.RunAsync(ClientProgram.Etcdctl(), [.. flags, "--command-timeout=2s", "get", "foo"]);
        Assert.NotEqual(0, code);
        await store.Log.WaitForAsync("tls: client didn't provide a certificate");
        Assert.Equal((0, "foo\nbar\n"), await ClientProgram.RunAsync(ClientProgram.Etcdctl(), [.. flags, .. identity, "get", "foo"]));
    }
}
