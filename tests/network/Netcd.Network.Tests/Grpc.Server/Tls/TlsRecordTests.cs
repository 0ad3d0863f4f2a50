using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Netcd.Grpc.Server.Tests.Programs;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;
using Netcd.Tls.Serving;

namespace Netcd.Grpc.Server.Tests.Tls;

/// <summary>Records and alerts that .NET's client does not send or show by itself.</summary>
[Trait(TestGroup.Name, TestGroup.Slow)]
public sealed class TlsRecordTests : IDisposable
{
    private const string Request = "GET /health HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";

    private readonly TestPki _pki = new();

    public void Dispose() => _pki.Dispose();

    // s_client asks for new keys when a line is "K". Its output shows when it has taken each line.
    [Theory]
    [InlineData(16, true)]
    [InlineData(17, false)]
    public async Task A_connection_continues_after_at_most_16_updates_of_the_keys_in_a_row(int updates, bool isServed)
    {
        Needs.Programs("openssl");
        await using var server = await TestServer.StartAsync(tls: Tls());
        var log = _pki.At("client.log");
        var (_, output) = await ClientProgram.RunAsync("bash", "-c", $$"""
            await() { until (($(grep -c "$1" {{log}}) >= $2)) || grep -q ENDED {{log}}; do sleep 0.01; done; }
            : > {{log}}
            {
              await 'Verify return' 1
              for i in $(seq {{updates}}); do echo K; await KEYUPDATE $i; done
              printf '{{Request}}'; await '"health"' 1
            } | { timeout 100 openssl s_client -tls1_3 -connect 127.0.0.1:{{server.Port}}; echo ENDED $?; } >> {{log}} 2>&1
            cat {{log}}
            """);

        Assert.Equal(updates, output.Split("KEYUPDATE").Length - 1);
        Assert.DoesNotContain("ENDED 124", output, StringComparison.Ordinal);
        Assert.Equal(isServed, output.Contains("HTTP/1.1 200 OK", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("none",    "certificate required")]
    [InlineData("foreign", "unknown ca")]
    [InlineData("expired", "certificate expired")]
    [InlineData("server",  "bad certificate")]
    public async Task A_rejected_client_gets_the_alert_of_Gos_server(string kind, string alert)
    {
        using var foreign = new TestPki("other-ca");
        var now = DateTimeOffset.UtcNow;
        await using var server = await TestServer.StartAsync(tls: Tls() with { TrustedCAFile = _pki.CAFile });
        foreign.WriteServer(kind switch
        {
            "expired" => _pki.Client(notBefore: now.AddDays(-9), notAfter: now.AddDays(-1)),
            "server" => _pki.Client(usages: [TestCertificates.ServerAuth]),
            _ => foreign.Client(),
        });
        var credentials = kind == "none" ? "" : $"-cert {foreign.CertFile} -key {foreign.KeyFile}";

        var (_, output) = await ClientProgram.RunAsync(
            "bash", "-c", $"openssl s_client -quiet -tls1_3 {credentials} -connect 127.0.0.1:{server.Port} < /dev/null");

        Assert.Contains($"alert {alert}", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task A_forged_record_ends_only_its_connection(SslProtocols version)
    {
        await using var server = await TestServer.StartAsync(tls: Tls());
        using var client = new TcpClient();
        await client.ConnectAsync("127.0.0.1", server.Port, TestTimeout.Token());
        await using var stream = new SslStream(client.GetStream());
        var options = TrustingClient.Options(null);
        options.EnabledSslProtocols = version;
        await stream.AuthenticateAsClientAsync(options, TestTimeout.Token());

        await client.GetStream().WriteAsync((byte[])[23, 3, 3, 0, 40, .. new byte[40]], TestTimeout.Token());

        await Assert.ThrowsAnyAsync<IOException>(() => stream.ReadExactlyAsync(new byte[1], TestTimeout.Token()).AsTask());
        Assert.True(await TrustingClient.CanCallAsync(server, null));
    }

    private TlsServerOptions Tls() => new() { CertFile = _pki.CertFile, KeyFile = _pki.KeyFile };
}
