using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Netcd.Conformance.Trust.Certificates;
using Xunit.Abstractions;

namespace Netcd.Conformance.Trust;

/// <summary>A cluster of both programs moves to a new CA, which the old one has signed, while clients call it.</summary>
public sealed class CaRotationTests(ITestOutputHelper output)
{
    private int _keys;
    private volatile Func<SslClientAuthenticationOptions> _clients = () => new();

    [Fact]
    public async Task No_call_fails_while_a_CA_is_rotated_by_cross_signing()
    {
        var oldCa = CertificateDraft.Ca("old CA", OwnPkiCluster.NameOf("old CA"), NewKey());
        var newCa = CertificateDraft.Ca("new CA", OwnPkiCluster.NameOf("new CA"), NewKey());
        var cross = newCa.Again("cross", oldCa);
        await using var cluster = new OwnPkiCluster();
        await File.WriteAllTextAsync(cluster.CaFile, oldCa.ToPem());
        cluster.Members.ToList().ForEach(member => cluster.WritePair(member.Name, Issue(member.Name, oldCa)));
        SetClients(cluster, trusted: oldCa, Issue("client", oldCa));
        await cluster.StartAsync();
        await cluster.MoveLeaderAsync(cluster.Members[1]);
        await using var first = new RotationLoad(cluster.Members[0], () => _clients());
        await using var second = new RotationLoad(cluster.Members[1], () => _clients());
        await using var third = new RotationLoad(cluster.Members[2], () => _clients());
        Task GoesOnAsync() => Task.WhenAll(first.AssertGoesOnAsync(), second.AssertGoesOnAsync(), third.AssertGoesOnAsync());
        await GoesOnAsync();

        // Everybody gets a certificate of the new CA, and still trusts only the old one.
        var leaves = cluster.Members.ToDictionary(member => member.Name, member => Issue(member.Name, newCa));
        foreach (var (name, leaf) in leaves)
        {
            cluster.WritePair(name, leaf, cross);
            await GoesOnAsync();
        }

        var client = Issue("client", newCa);
        SetClients(cluster, trusted: oldCa, client, cross);
        await GoesOnAsync();

        // The members restart to trust both CAs. Those that still trust only the old one need the cross-signed CA.
        await File.WriteAllTextAsync(cluster.CaFile, oldCa.ToPem() + newCa.ToPem());
        foreach (var load in new[] { third, first })
        {
            await load.RestartMemberAsync();
            await GoesOnAsync();
        }

        // A leader drops proposals while it hands over, with any certificates. So only here all calls pause.
        await first.PauseAsync(() => second.PauseAsync(() => third.PauseAsync(
            () => cluster.MoveLeaderAsync(cluster.Members[0]))));
        await second.RestartMemberAsync();
        await GoesOnAsync();

        // Nobody needs the old CA any more.
        SetClients(cluster, trusted: newCa, client);
        await GoesOnAsync();
        leaves.ToList().ForEach(pair => cluster.WritePair(pair.Key, pair.Value));
        await File.WriteAllTextAsync(cluster.CaFile, newCa.ToPem());
        await third.RestartMemberAsync();
        await GoesOnAsync();

        output.WriteLine($"{2 * (first.Rounds + second.Rounds + third.Rounds)} calls, half of them on new connections");
    }

    private PoolKey NewKey() => PoolKey.Get(PoolKeyKind.P256, _keys++);

    private CertificateDraft Issue(string name, CertificateDraft ca) =>
        CertificateDraft.Leaf(OwnPkiCluster.NameOf(name), NewKey(), ca);

    // The clients use the framework's verifier, so they do not depend on netcd's.
    private void SetClients(OwnPkiCluster cluster, CertificateDraft trusted, params CertificateDraft[] chain)
    {
        static X509Certificate2 Load(CertificateDraft one) => X509CertificateLoader.LoadCertificate(one.Encode());
        cluster.WritePair("client", chain);
        var root = Load(trusted);
        var own = SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPemFile(cluster.PairFile("client")), [.. chain[1..].Select(Load)], offline: true);
        _clients = () => new SslClientAuthenticationOptions
        {
            ClientCertificateContext = own,
            AllowTlsResume = false,
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                CustomTrustStore = { root },
            },
        };
    }
}
