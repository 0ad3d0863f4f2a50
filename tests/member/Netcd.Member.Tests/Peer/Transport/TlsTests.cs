using Netcd.Peer.Tests.Support;
using Netcd.Server.Loops.Peers;
using Netcd.TestKit;

namespace Netcd.Peer.Tests.Transport;

/// <summary>Peers that show each other certificates.</summary>
public sealed class TlsTests : IDisposable
{
    private readonly PeerPki _pki = new();

    public void Dispose() => _pki.Dispose();

    [Fact]
    public async Task Peers_of_one_authority_communicate_through_streams_and_requests()
    {
        await using var a = await PeerPki.StartAsync(1, _pki.Files("a"));
        await using var b = await PeerPki.StartAsync(2, _pki.Files("b"));
        b.Transport.Service = new FakeService();
        await PeerStreamTests.ConnectAsync(a, b);
        a.Transport.Send([PeerStreamTests.Heartbeat(1, 2, 9)]);
        Assert.Equal(9UL, (await b.Host.NextAsync()).Commit.Value);
        Assert.NotNull(await a.Transport.Client.MembersAsync(b.Url, TestTimeout.Token()));
    }

    [Fact]
    public async Task A_peer_whose_process_ends_is_reported_over_tls_too()
    {
        await using var a = await PeerPki.StartAsync(1, _pki.Files("a"));
        await using var b = await PeerPki.StartAsync(2, _pki.Files("b"));
        await PeerStreamTests.ConnectAsync(a, b);
        await b.KillAsync();
        Assert.Equal(b.Host.Id, await a.Host.Disconnected.Reader.ReadAsync(TestTimeout.Token()));
    }

    [Fact]
    public async Task Allowed_names_are_checked_by_both_ends()
    {
        var allowed = new[] { "peer" };
        await using var a = await PeerPki.StartAsync(1, _pki.Files("peer") with { AllowedCommonNames = allowed });
        await using var b = await PeerPki.StartAsync(2, _pki.Files("peer") with { AllowedCommonNames = allowed });
        await using var c = await PeerPki.StartAsync(3, _pki.Files("other"));
        await PeerStreamTests.ConnectAsync(a, b);
        Assert.Null(await AskAsync(c, a));
        Assert.Null(await AskAsync(a, c));
    }

    [Fact]
    public async Task A_certificate_of_another_authority_is_refused_by_both_ends()
    {
        using var others = new PeerPki();
        await using var a = await PeerPki.StartAsync(1, _pki.Files("a"));
        await using var b = await PeerPki.StartAsync(2, others.Files("b"));

        // c trusts a's authority, but a does not trust c's.
        await using var c = await PeerPki.StartAsync(3, others.Files("c", authority: _pki.At("ca.crt")));
        Assert.Null(await AskAsync(a, b));
        Assert.Null(await AskAsync(b, a));
        Assert.Null(await AskAsync(c, a));
    }

    [Fact]
    public async Task A_certificate_for_another_address_is_refused_by_both_ends()
    {
        await using var a = await PeerPki.StartAsync(1, _pki.Files("a"));
        await using var b = await PeerPki.StartAsync(2, _pki.Files("b", address: "127.0.0.9"));
        Assert.Null(await AskAsync(a, b));
        Assert.Null(await AskAsync(b, a));
    }

    [Fact]
    public async Task Plain_connections_and_members_without_a_certificate_are_refused()
    {
        await using var a = await PeerPki.StartAsync(1, _pki.Files("a"));
        await using var b = await TestPeer.StartAsync(2);
        a.Transport.Service = new FakeService();
        Assert.Null(await b.Transport.Client.MembersAsync(a.Url, TestTimeout.Token()));
        Assert.Null(await b.Transport.Client.MembersAsync(
            a.Url.Replace("https", "http", StringComparison.Ordinal), TestTimeout.Token()));
    }

    [Fact]
    public async Task Self_signed_certificates_are_accepted_if_verification_is_off()
    {
        var files = _pki.Files("x", address: "127.0.0.9") with { TrustedCAFile = "", ClientCertAuth = false };
        await using var a = await PeerPki.StartAsync(1, files, skipsVerification: true);
        await using var b = await PeerPki.StartAsync(2, files, skipsVerification: true);
        await PeerStreamTests.ConnectAsync(a, b);
    }

    private static Task<RemoteCluster?> AskAsync(TestPeer from, TestPeer to)
    {
        to.Transport.Service = new FakeService();
        return from.Transport.Client.MembersAsync(to.Url, TestTimeout.Token());
    }
}
