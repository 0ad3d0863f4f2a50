using System.Security.Cryptography.X509Certificates;
using Netcd.Grpc.Server.Tests.Support;
using Netcd.Grpc.Server.Tls;
using Netcd.TestKit;

namespace Netcd.Grpc.Server.Tests.Tls;

public sealed class VerifiedClientsTests : IDisposable
{
    private readonly TestPki _pki = new();
    private readonly ManualTime _time = new();
    private readonly VerifiedClients _clients;

    public VerifiedClientsTests()
    {
        _time.Advance(DateTimeOffset.UtcNow - _time.GetUtcNow());
        _pki.WriteCrl();
        var options = new TlsServerOptions
        {
            CertFile = _pki.CertFile, KeyFile = _pki.KeyFile, TrustedCAFile = _pki.CAFile, CrlFile = _pki.CrlFile,
        };
        var files = new TlsFiles(options, _time, new TestLog());
        _clients = new VerifiedClients(new ClientCertificateCheck(options, files, _time), files.Current(), _time);
    }

    public void Dispose() => _pki.Dispose();

    [Fact]
    public void Connections_with_the_same_certificate_share_one_verification()
    {
        var (alice, bob) = (_pki.Client("alice"), _pki.Client("bob"));
        var first = Verify(alice).Client;

        Assert.Equal("alice", first?.CommonName);
        Assert.Equal("bob", Verify(bob).Client?.CommonName);
        Assert.Same(first, Verify(alice).Client);
    }

    [Theory]
    [InlineData(1,    2)]   // The client's own certificate ends first.
    [InlineData(5000, 800)] // The CA's does.
    public void A_known_client_is_rejected_once_a_certificate_has_expired(int validDays, int passedDays)
    {
        var certificate = _pki.Client(notAfter: DateTimeOffset.UtcNow.AddDays(validDays));
        Assert.NotNull(Verify(certificate).Client);

        _time.Advance(TimeSpan.FromDays(passedDays));

        var (client, refusal) = Verify(certificate);
        Assert.Null(client);
        Assert.Contains("certificate has expired", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_known_client_is_rejected_once_it_is_revoked()
    {
        var certificate = _pki.Client();
        Assert.NotNull(Verify(certificate).Client);

        _pki.Revoke(certificate);

        var (client, refusal) = Verify(certificate);
        Assert.Null(client);
        Assert.EndsWith(" revoked", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_known_certificate_after_a_forged_one_does_not_help_it()
    {
        using var forger = new TestPki();
        var known = _pki.Client();
        Assert.NotNull(Verify(known).Client);

        Assert.Null(Verify(forger.Client(), known).Client);
    }

    [Fact]
    public void An_intermediate_CA_counts_only_if_the_client_sends_it()
    {
        using var intermediate = new TestPki("intermediate-ca", issuer: _pki);
        var certificate = intermediate.Client();

        Assert.NotNull(Verify(certificate, X509CertificateLoader.LoadCertificateFromFile(intermediate.CAFile)).Client);
        Assert.Null(Verify(certificate).Client);
    }

    [Fact]
    public void Bytes_that_are_no_certificate_are_rejected()
    {
        Assert.Null(_clients.Verify([[1, 2, 3]], out var refusal));
        Assert.StartsWith("tls: failed to parse client certificate", refusal, StringComparison.Ordinal);
    }

    private (VerifiedClient? Client, string? Refusal) Verify(params X509Certificate2[] sent) =>
        (_clients.Verify([.. sent.Select(certificate => certificate.RawData)], out var refusal), refusal);
}
