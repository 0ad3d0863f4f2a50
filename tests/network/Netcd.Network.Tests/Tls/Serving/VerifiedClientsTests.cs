using Netcd.TestKit;
using Netcd.Tls.Serving;
using Netcd.Tls.Tests.Support;
using Netcd.Tls.Trust;

namespace Netcd.Tls.Tests.Serving;

public sealed class VerifiedClientsTests
{
    private readonly Party _root = new("root", null, X509Parts.Ca) { Days = (-1, 50) };
    private readonly ManualTime _time = new();
    private readonly VerifiedClients _clients;

    public VerifiedClientsTests()
    {
        _time.Advance(Party.Now - _time.GetUtcNow());
        _clients = Fresh();
    }

    [Fact]
    public void Connections_with_the_same_certificate_share_one_verification()
    {
        var (alice, bob) = (new Party("alice", _root), new Party("bob", _root));
        var first = Verify(_clients, alice).Client;

        Assert.Equal("alice", first?.Certificate.CommonName);
        Assert.Equal("bob", Verify(_clients, bob).Client?.Certificate.CommonName);
        Assert.Same(first, Verify(_clients, alice).Client);
    }

    [Theory]
    [InlineData(1,    2)]  // The client's own certificate ends first.
    [InlineData(5000, 80)] // The CA's does.
    public void A_known_client_is_rejected_once_a_certificate_has_expired(int validDays, int passedDays)
    {
        var client = new Party("alice", _root) { Days = (-1, validDays) };
        Assert.NotNull(Verify(_clients, client).Client);

        _time.Advance(TimeSpan.FromDays(passedDays));

        Assert.Contains("certificate has expired", Verify(_clients, client).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_known_certificate_after_a_forged_one_does_not_help_it()
    {
        var known = new Party("alice", _root);
        Assert.NotNull(Verify(_clients, known).Client);

        Assert.Null(Verify(_clients, new Party("alice", new Party("root", null, X509Parts.Ca)), known).Client);
    }

    [Fact]
    public void An_intermediate_CA_counts_only_if_the_client_sends_it()
    {
        var intermediate = new Party("intermediate", _root, X509Parts.Ca);
        var client = new Party("alice", intermediate);

        Assert.NotNull(Verify(_clients, client, intermediate).Client);
        Assert.Null(Verify(_clients, client).Client);
    }

    [Fact]
    public void Bytes_that_are_no_certificate_are_rejected()
    {
        Assert.Null(_clients.Verify([[1, 2, 3]], out var refusal));
        Assert.StartsWith("tls: failed to parse client certificate", refusal, StringComparison.Ordinal);
    }

    // More chains than are remembered, while leaves and the forms of their CA begin and end.
    [Fact]
    public void The_answers_are_those_of_a_verifier_that_remembers_nothing()
    {
        var random = new Random(31);
        var key = PartyKey.Of("nistP256");
        var forms = Enumerable.Range(0, 8).Select(i => new Party("issuing", _root, X509Parts.Ca) { Key = key, Days = (6 * i - 9, 6 * i + 11) }).ToArray();
        var leaves = Enumerable.Range(0, 20).Select(i => new Party($"{i}", forms[0]) { Days = (random.Next(-60, 20), random.Next(20, 99)) }).ToArray();
        var accepted = new HashSet<VerifiedClient>();
        Party[] sent = [];
        for (var step = 0; step < 1000; step++)
        {
            _time.Advance(TimeSpan.FromMinutes(random.Next(170)));
            sent = step % 2 > 0 ? sent : [random.GetItems(leaves, 1)[0], .. random.GetItems(forms, 3)];

            var (client, refusal) = Verify(_clients, sent);

            Assert.Equal(Verify(Fresh(), sent).Refusal, refusal);
            Assert.Equal(refusal is null ? sent[0].Name : null, client?.Certificate.CommonName);
            accepted.UnionWith(client is null ? [] : [client]);
        }

        Assert.True(accepted.Count > VerifiedClients.ClientsMax, $"{accepted.Count}");
    }

    private static (VerifiedClient? Client, string? Refusal) Verify(VerifiedClients clients, params Party[] sent) =>
        (clients.Verify([.. sent.Select(one => one.Raw)], out var refusal), refusal);

    private VerifiedClients Fresh() => new(new TlsServerOptions(), new CertificatePool([_root.Certificate]), _time);
}
