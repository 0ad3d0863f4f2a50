using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Netcd.Grpc.Dialing;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.TestKit;
using Netcd.Tls.Serving;
using Netcd.Tls.Trust;

namespace Netcd.Grpc.Server.Tests.Tls;

public sealed class ClientCertificateTests : IDisposable
{
    private readonly TestPki _pki = new();

    public void Dispose() => _pki.Dispose();

    [Fact]
    public async Task A_certificate_of_the_trusted_CA_is_accepted()
    {
        await using var server = await TestServer.StartAsync(tls: Mutual());

        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client()));
        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client(isRsa: true)));
        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client(usages: [])));
        Assert.DoesNotContain(server.Log.Lines, line => line.Contains("rejected", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_intermediate_CA_in_the_CA_file_is_trusted_without_its_root()
    {
        using var intermediate = new TestPki("intermediate-ca", issuer: _pki);
        using var forger = new TestPki("intermediate-ca");
        var options = Mutual() with { TrustedCAFile = intermediate.CAFile };
        await using var server = await TestServer.StartAsync(tls: options);
        var now = DateTimeOffset.UtcNow;

        Assert.True(await TrustingClient.CanCallAsync(server, intermediate.Client()));
        Assert.False(await TrustingClient.CanCallAsync(server, forger.Client()));
        Assert.False(await TrustingClient.CanCallAsync(server, _pki.Client()));
        Assert.False(await TrustingClient.CanCallAsync(server, intermediate.Client(usages: [TestCertificates.ServerAuth])));
        Assert.False(await TrustingClient.CanCallAsync(
            server, intermediate.Client(notBefore: now.AddDays(-9), notAfter: now.AddDays(-1))));
    }

    [Fact]
    public async Task Handlers_and_web_requests_receive_the_certificate()
    {
        await using var server = await TestServer.StartAsync(tls: Mutual());
        using var caller = new GrpcCaller(server.SecureAddress, TrustingClient.Options(_pki.Client("alice")));

        Assert.Equal("alice", (await caller.CallAsync("WhoAmI", "")).Text);
    }

    [Fact]
    public async Task A_missing_certificate_is_rejected_with_one_log_line()
    {
        await using var server = await TestServer.StartAsync(tls: Mutual());

        Assert.False(await TrustingClient.CanCallAsync(server, null));

        var line = await server.Log.WaitForAsync("rejected connection on client endpoint");
        Assert.StartsWith("Warning: ", line, StringComparison.Ordinal);
        Assert.Contains("remote-addr=127.0.0.1:", line);
        Assert.Contains("error=tls: client didn't provide a certificate", line);
        Assert.Single(server.Log.Lines);
        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client()));
    }

    [Fact]
    public async Task Early_disconnects_are_not_logged_as_warnings()
    {
        await using var server = await TestServer.StartAsync(tls: Mutual());
        for (var i = 0; i < 10; i++)
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, server.Port);
            if (i % 2 == 1)
            {
                // Send the start of a handshake.
                await client.GetStream().WriteAsync(new byte[] { 0x16, 3, 1, 2, 0, 1 });
            }
        }

        await Eventually.EqualAsync(10, () => server.Log.Lines.Count);
        Assert.All(server.Log.Lines, line => Assert.StartsWith(
            "Debug: rejected connection on client endpoint", line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Certificates_that_Go_rejects_are_rejected_with_the_same_reason()
    {
        using var other = new TestPki("another-ca");
        await using var server = await TestServer.StartAsync(tls: Mutual());
        var now = DateTimeOffset.UtcNow;

        Assert.False(await TrustingClient.CanCallAsync(server, other.Client()));
        Assert.False(await TrustingClient.CanCallAsync(
            server, _pki.Client(notBefore: now.AddDays(-9), notAfter: now.AddDays(-1))));
        Assert.False(await TrustingClient.CanCallAsync(
            server, _pki.Client(notBefore: now.AddDays(1), notAfter: now.AddDays(9))));
        Assert.False(await TrustingClient.CanCallAsync(server, _pki.Client(usages: [TestCertificates.ServerAuth])));

        await server.Log.WaitForAsync("x509: certificate signed by unknown authority");
        await server.Log.WaitForAsync("x509: certificate has expired or is not yet valid: current time");
        await server.Log.WaitForAsync("Z is after ");
        await server.Log.WaitForAsync("Z is before ");
        await server.Log.WaitForAsync("x509: certificate specifies an incompatible key usage");
        Assert.Equal(4, server.Log.Lines.Count);
    }

    [Fact]
    public async Task The_common_name_can_be_restricted()
    {
        var options = Mutual() with { AllowedCommonNames = ["alice", "bob"] };
        await using var server = await TestServer.StartAsync(tls: options);

        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client("bob")));
        Assert.False(await TrustingClient.CanCallAsync(server, _pki.Client("eve")));
        await server.Log.WaitForAsync("error=client certificate authentication failed");
    }

    [Fact]
    public async Task The_host_name_can_be_restricted()
    {
        var options = Mutual() with { AllowedHostnames = ["node1.example", "10.0.0.1"] };
        await using var server = await TestServer.StartAsync(tls: options);

        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client(names: ["node1.example"])));
        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client(names: ["*.example"])));
        Assert.False(await TrustingClient.CanCallAsync(server, _pki.Client("node1.example")));
        Assert.False(await TrustingClient.CanCallAsync(server, _pki.Client(names: ["node2.example"])));
    }

    [Fact]
    public async Task A_listener_checks_names_if_configured()
    {
        var san = new ClientSan(SystemResolver.NamesAsync, SystemResolver.AddressesAsync, TimeProvider.System);
        await using var server = await TestServer.StartAsync(tls: Mutual(), san: san);

        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client()));
        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client(names: ["localhost"])));
        Assert.False(await TrustingClient.CanCallAsync(server, _pki.Client(names: ["no-such-host.invalid"])));
        await server.Log.WaitForAsync("does not match any of DNSNames");
    }

    [Fact]
    public async Task A_revoked_certificate_is_rejected_at_the_next_handshake()
    {
        var client = _pki.Client();
        var still = _pki.Client("still-good");
        _pki.WriteCrl();
        var options = Mutual() with { CrlFile = _pki.CrlFile };
        await using var server = await TestServer.StartAsync(tls: options);

        Assert.True(await TrustingClient.CanCallAsync(server, client));
        _pki.Revoke(client);
        Assert.False(await TrustingClient.CanCallAsync(server, client));
        Assert.True(await TrustingClient.CanCallAsync(server, still));
        var serial = Convert.ToHexStringLower(client.SerialNumberBytes.Span.TrimStart((byte)0));
        await server.Log.WaitForAsync($"transport: certificate serial {serial} revoked");
    }

    [Fact]
    public async Task While_the_revocation_list_is_incomplete_or_missing_all_clients_are_rejected()
    {
        var client = _pki.Client();
        _pki.Revoke(client);
        var options = Mutual() with { CrlFile = _pki.CrlFile };
        await using var server = await TestServer.StartAsync(tls: options);
        var good = _pki.Client("good");

        Assert.True(await TrustingClient.CanCallAsync(server, good));
        var whole = await File.ReadAllBytesAsync(_pki.CrlFile);
        foreach (var length in new[] { 0, 1, 30, whole.Length / 2, whole.Length - 1 })
        {
            await File.WriteAllBytesAsync(_pki.CrlFile, whole[..length]);
            Assert.False(await TrustingClient.CanCallAsync(server, client));
            Assert.False(await TrustingClient.CanCallAsync(server, good));
        }

        File.Delete(_pki.CrlFile);
        Assert.False(await TrustingClient.CanCallAsync(server, good));
        await File.WriteAllBytesAsync(_pki.CrlFile, whole);
        Assert.False(await TrustingClient.CanCallAsync(server, client));
        Assert.True(await TrustingClient.CanCallAsync(server, good));
    }

    [Fact]
    public async Task A_revocation_list_that_was_never_readable_rejects_all_clients()
    {
        var options = Mutual() with { CrlFile = _pki.CrlFile };
        await using var server = await TestServer.StartAsync(tls: options);

        Assert.False(await TrustingClient.CanCallAsync(server, _pki.Client()));
        await server.Log.WaitForAsync("no such file or directory");
    }

    [Fact]
    public async Task A_revocation_list_can_be_a_PEM_file()
    {
        var client = _pki.Client();
        _pki.Revoke(client);
        var list = await File.ReadAllBytesAsync(_pki.CrlFile);
        await File.WriteAllTextAsync(_pki.CrlFile, PemEncoding.WriteString("X509 CRL", list));
        await using var server = await TestServer.StartAsync(tls: Mutual() with { CrlFile = _pki.CrlFile });

        Assert.False(await TrustingClient.CanCallAsync(server, client));
        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client()));
    }

    [Fact]
    public async Task A_session_is_not_resumed_after_a_revocation()
    {
        var client = _pki.Client();
        _pki.WriteCrl();
        await using var server = await TestServer.StartAsync(tls: Mutual() with { CrlFile = _pki.CrlFile });

        // Use one options object, because .NET resumes sessions if server and client allow it.
        var options = TrustingClient.Options(client);
        await using (var first = await TrustingClient.ConnectAsync(server, options))
        {
            Assert.True(first.IsAuthenticated);
        }

        _pki.Revoke(client);
        using var caller = new GrpcCaller(server.SecureAddress, options);
        await Assert.ThrowsAsync<HttpRequestException>(() => caller.CallAsync("Echo", "x"));
        await server.Log.WaitForAsync("revoked");
    }

    [Fact]
    public async Task A_changed_CA_file_is_reloaded()
    {
        using var other = new TestPki("new-ca");
        await using var server = await TestServer.StartAsync(tls: Mutual());

        Assert.False(await TrustingClient.CanCallAsync(server, other.Client()));
        await File.AppendAllTextAsync(_pki.CAFile, "\n" + await File.ReadAllTextAsync(other.CAFile));
        Assert.True(await TrustingClient.CanCallAsync(server, other.Client()));
        Assert.True(await TrustingClient.CanCallAsync(server, _pki.Client()));
        Assert.Contains(
            $"a new certificate authority is trusted trusted-ca-file={_pki.CAFile} subject=CN=new-ca ",
            Assert.Single(server.Log.Lines, static line => line.Contains("trusted", StringComparison.Ordinal)));
        File.Copy(other.CAFile, _pki.CAFile, overwrite: true);
        Assert.False(await TrustingClient.CanCallAsync(server, _pki.Client()));
        var line = await server.Log.WaitForAsync("is no longer trusted");
        Assert.StartsWith("Warning: ", line, StringComparison.Ordinal);
        Assert.Contains($"trusted-ca-file={_pki.CAFile} subject=CN=etcd-ca ", line);
    }

    private TlsServerOptions Mutual() => new()
    {
        CertFile = _pki.CertFile,
        KeyFile = _pki.KeyFile,
        TrustedCAFile = _pki.CAFile,
    };
}
