using System.Security.Cryptography.X509Certificates;
using Netcd.Tls.Tests.Support;
using Netcd.Tls.Trust;
using static Netcd.Tls.Tests.Support.X509Parts;

namespace Netcd.Tls.Tests.Trust;

/// <summary>Each rule of the verifier. The comparison with Go etcd in the conformance tests combines them.</summary>
public sealed class VerifierTests
{
    private const string Unknown = "x509: certificate signed by unknown authority";
    private const string Pss = "06092a864886f70d01010a";
    private const string Sha256 = "300d06096086480165030402010500";

    private static readonly Party Root = new("root", null, Ca);

    [Theory]
    [InlineData(-9, -1, "is after")]
    [InlineData(1,  9,  "is before")]
    public void Every_certificate_of_the_chain_must_be_valid_now(int first, int last, string reason)
    {
        var issuing = new Party("issuing", Root, Ca) { Days = (first, last) };
        var leaf = new Party("leaf", issuing);

        Assert.Contains(reason, Refuse([leaf], issuing));
        Assert.Contains(reason, Refuse([leaf], issuing, Root));
        Assert.Contains(reason, Refuse([leaf, issuing], Root));
        Assert.Contains(reason, Refuse([new Party("leaf", Root) { Days = (first, last) }], Root));
        Assert.Null(Refuse([leaf], issuing, new Party("issuing", Root, Ca) { Key = issuing.Key }));
    }

    [Theory]
    [InlineData("300d06092a864886f70d0101040500", "MD5",    false, "insecure algorithm MD5-RSA")]
    [InlineData("300d06092a864886f70d0101050500", "SHA1",   false, "insecure algorithm SHA1-RSA")]
    [InlineData("300a06062b24030301020500",       "SHA1",   false, "algorithm unimplemented")] // RIPEMD-160.
    [InlineData("300d" + Pss + "3000",            "SHA1",   true,  "algorithm unimplemented")]
    [InlineData("300d06092a864886f70d01010b0500", "SHA384", false, "verification error")]
    [InlineData("300d06092a864886f70d01010c0500", "SHA384", false, null)]
    [InlineData("3041" + Pss + "3034a00f" + Sha256 + "a11c301a06092a864886f70d010108" + Sha256 + "a203020120", "SHA256", true, null)]
    [InlineData("3041" + Pss + "3034a00f" + Sha256 + "a11c301a06092a864886f70d010108" + Sha256 + "a203020114", "SHA256", true, "unimplemented")]
    public void Only_listed_signature_algorithms_count(string identifier, string hash, bool isPss, string? reason)
    {
        var signer = PartyKey.Rsa.Signing(identifier, hash, isPss);
        var root = new Party("root", null, Ca) { Key = PartyKey.Rsa, Signer = signer };

        Check(reason, Refuse([new Party("leaf", root) { Signer = signer }], root));
        Assert.Null(Refuse([new Party("leaf", root)], root));
    }

    [Theory]
    [InlineData("nistP384",        null)]
    [InlineData("nistP521",        null)]
    [InlineData("secp224r1",       null)]
    [InlineData("Ed25519",         null)]
    [InlineData("RSA 1024",        null)]
    [InlineData("RSA 512",         "512-bit keys are insecure")]
    [InlineData("brainpoolP256r1", "unsupported elliptic curve")]
    public void CAs_and_leaves_may_have_the_keys_that_Go_knows(string key, string? reason)
    {
        var issuing = new Party("issuing", Root, Ca) { Key = PartyKey.Of(key) };
        var forger = new Party("issuing", Root, Ca) { Key = PartyKey.Of(key) };

        Check(reason, Refuse([new Party("leaf", issuing), issuing], Root));
        Check(reason, Refuse([new Party("leaf", Root) { Key = issuing.Key }], Root));
        Assert.NotNull(Refuse([new Party("leaf", forger), issuing], Root));
    }

    [Fact]
    public void Issuers_are_found_by_name_and_signature_whatever_their_identifiers()
    {
        var again = new Party("root", null, Ca, Hex("2.5.29.14", "040107")) { Key = Root.Key, Serial = 9 };
        var namesake = new Party("root", null, Ca, Hex("2.5.29.14", "040108"));
        var leaf = new Party("leaf", Root, Hex("2.5.29.35", "3006800108820101"));

        Assert.Null(Refuse([leaf], namesake, again));
        Assert.Null(Refuse([new Party("root", Root)], Root));
        Assert.StartsWith($"{Unknown} (possibly because of \"x509: ECDSA verification failure\"", Refuse([leaf], namesake));
        Assert.Equal(Unknown, Refuse([leaf], new Party("other", null, Ca) { Key = Root.Key }));
    }

    [Fact]
    public void A_cross_signed_CA_leads_to_either_root_in_any_order()
    {
        var next = new Party("next", null, Ca);
        var nextByOld = new Party("next", Root, Ca) { Key = next.Key };
        var oldByNext = new Party("root", next, Ca) { Key = Root.Key };
        Party[] sent = [new("leaf", next), next, oldByNext, nextByOld];

        Assert.Null(Refuse(sent, Root));
        Assert.Null(Refuse(sent, next));
        Assert.Equal(Unknown, Refuse(sent, new Party("other", null, Ca)));
    }

    [Theory]
    [InlineData(99,  null)]
    [InlineData(100, "signature check attempts limit reached")]
    public void The_search_tries_a_hundred_issuers(int namesakes, string? reason) => Check(
        reason, Refuse([new Party("leaf", Root)], [.. Enumerable.Range(0, namesakes).Select(_ => new Party("root", null, Ca)), Root]));

    [Fact]
    public void CAs_that_all_sign_each_other_do_not_hold_up_the_search()
    {
        var all = Enumerable.Range(0, 12).Select(i => new Party($"ca{i}", null, Ca)).ToList();
        var crossed = all.SelectMany(one => all.Select(other => new Party(one.Name, other, Ca) { Key = one.Key }));

        Assert.Contains("limit reached", Refuse([new Party("leaf", all[0]), .. crossed], Root));
    }

    [Fact]
    public void Only_a_CA_signs_and_only_as_far_and_for_what_it_may()
    {
        var signing = new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, true);

        Assert.Null(Below(Ca, Usage(Verifier.ClientUsage)));
        Assert.Contains("cannot sign this kind", Below());
        Assert.Contains("cannot sign this kind", Below(new X509BasicConstraintsExtension(false, false, 0, true)));
        Assert.Contains("cannot sign this kind", Below(Ca, signing));
        Assert.Contains("incompatible key usage", Below(Ca, Usage(Verifier.ServerUsage)));
        Assert.Contains("unhandled critical extension", Below(Ca, Hex("1.2.3", "0500", isCritical: true)));
        Assert.Null(Below(Ca, Hex("1.2.3", "0500")));

        var issuing = new Party("issuing", Root, Ca);
        Party[] sent = [new("leaf", issuing), issuing];
        Assert.Null(Refuse(sent, new Party("root", null, CaAbove(1)) { Key = Root.Key }));
        Assert.Contains("too many intermediates", Refuse(sent, new Party("root", null, CaAbove(0)) { Key = Root.Key }));
    }

    [Theory]
    [InlineData(false, "DNS:etcd.local",         "DNS:a.B.Etcd.local",     null)]
    [InlineData(false, "DNS:etcd.local",         "DNS:myetcd.local",       "is not permitted")]
    [InlineData(false, "DNS:.etcd.local",        "DNS:etcd.local",         "is not permitted")]
    [InlineData(false, "DNS:etcd.local",         "IP:10.0.0.1",            null)]
    [InlineData(false, "DNS:etcd.local",         "DNS:a..etcd.local",      "cannot parse dnsName")]
    [InlineData(false, "DNS:etcd.local",         "URI:urn:a",              "cannot be matched")]
    [InlineData(true,  "DNS:a.etcd.local",       "DNS:*.etcd.local",       "is excluded")]
    [InlineData(true,  "DNS:",                   "DNS:a",                  "is excluded")]
    [InlineData(false, "IP:10.0.0.0/255.0.0.0",  "IP:10.2.3.4",            null)]
    [InlineData(false, "IP:10.0.0.0/255.0.0.0",  "IP:11.0.0.0",            "is not permitted")]
    [InlineData(false, "IP:10.0.0.0/255.0.0.0",  "IP:::ffff:10.2.3.4",     "is not permitted")]
    [InlineData(true,  "IP:10.0.0.0/255.0.0.0",  "IP:10.2.3.4",            "by constraint \"10.0.0.0/8\"")]
    [InlineData(false, "email:a@b.c",            "email:\"a\"@B.c",        null)]
    [InlineData(false, "email:a@b.c",            "email:A@b.c",            "is not permitted")]
    [InlineData(true,  "email:b.c",              "email:a@x.b.c",          "is excluded")]
    [InlineData(false, "URI:b.c",                "URI:spiffe://u@b.c:1/x", null)]
    [InlineData(false, "URI:b.c",                "URI:spiffe://b.c@d/x",   "is not permitted")]
    [InlineData(false, "other:x",                "DNS:a",                  "unhandled critical extension")]
    public void Name_constraints_apply_to_SANs_and_not_to_users(bool isExcluded, string constraint, string name, string? reason)
    {
        var root = new Party("root", null, Ca, Constraints(isExcluded, constraint));
        var issuing = new Party("issuing", root, Ca, San(name));

        Check(reason, Refuse([new Party("backup.job", root, San(name))], root));
        Check(reason, Refuse([new Party("backup.job", issuing), issuing], root));
    }

    // 2a03 and 2a04 are two policies, and 551d2000 stands for any.
    [Theory]
    [InlineData("3006300406022a03",     "",                         "3006300406022a03", true)]
    [InlineData("3006300406022a03",     "",                         "3006300406022a04", false)]
    [InlineData("3006300406022a03",     "",                         "3000",             false)]
    [InlineData("300830060604551d2000", "",                         "3006300406022a04", true)]
    [InlineData("3006300406022a03",     "300a300806022a0306022a04", "3006300406022a04", true)]
    [InlineData("3006300406022a03",     "300a300806022a0306022a04", "3006300406022a03", false)]
    public void A_policy_that_a_CA_requires_must_reach_the_leaf(string ofCA, string mapping, string ofLeaf, bool reaches)
    {
        X509Extension[] parts = [Ca, Hex("2.5.29.32", ofCA), Hex("2.5.29.33", mapping is "" ? "3000" : mapping)];
        var strict = new Party("issuing", Root, [.. parts, Hex("2.5.29.36", "3003800100")]);
        var leaf = new Party("leaf", strict, Hex("2.5.29.32", ofLeaf));

        Check(reaches ? null : "invalid policies", Refuse([leaf, strict], Root));
        Assert.Null(Refuse([leaf, new Party("issuing", Root, parts) { Key = strict.Key }], Root));
    }

    [Theory]
    [InlineData("2.5.29.14", "040107",           true,  "incorrectly marked critical")]
    [InlineData("2.5.29.17", "300587030a0000",   false, "IP address of length 3")]
    [InlineData("2.5.29.17", "30048202c3a4",     false, "dNSName is malformed")]
    [InlineData("2.5.29.17", "300686042f2f6120", false, "cannot parse URI")]
    [InlineData("2.5.29.19", "3003010101",       false, "invalid basic constraints")]
    [InlineData("2.5.29.30", "3000",             false, "empty name constraints")]
    public void A_certificate_that_Go_cannot_read_fails_the_handshake_even_if_it_is_not_needed(
        string identifier, string value, bool isCritical, string reason) => Assert.Contains(
        reason, Refuse([new Party("leaf", Root), new Party("extra", null, Hex(identifier, value, isCritical))], Root));

    [Theory]
    [InlineData("DNS:a.etcd.local", "A.etcd.local.",  null)]
    [InlineData("DNS:*.etcd.local", "a.etcd.local",   null)]
    [InlineData("DNS:*.etcd.local", "*.etcd.local",   null)]
    [InlineData("DNS:a.etcd.local", "*.etcd.local",   "is valid for a.etcd.local, not *.etcd.local")]
    [InlineData("DNS:*.etcd.local", "a.b.etcd.local", "is valid for")]
    [InlineData("DNS:*.etcd.local", "etcd.local",     "is valid for")]
    [InlineData("DNS:*",            "a",              "is valid for")]
    [InlineData("DNS:a\u001b[2J",   "a",              "is valid for a?[2J, not a")]
    [InlineData("DNS:127.0.0.1",    "127.0.0.1",      "doesn't contain any IP SANs")]
    [InlineData("IP:127.0.0.1",     "127.1",          "not valid for any names")]
    [InlineData("IP:127.0.0.1",     "::ffff:7f00:1",  null)]
    [InlineData("IP:::1",           "[::1]",          null)]
    [InlineData("DNS:other",        "leaf",           "is valid for other, not leaf")]
    public void Hosts_are_matched_as_in_Go(string name, string host, string? reason) =>
        Check(reason, HostNames.Refuse(new Party("leaf", Root, San(name)).Certificate, host));

    private static string? Below(params X509Extension[] ofIssuer)
    {
        var issuing = new Party("issuing", Root, ofIssuer);
        return Refuse([new Party("leaf", issuing), issuing], Root);
    }

    private static void Check(string? reason, string? refusal) =>
        Assert.True(reason is null ? refusal is null : refusal?.Contains(reason, StringComparison.Ordinal) == true, refusal);

    private static string? Refuse(Party[] sent, params Party[] trusted) =>
        Verifier.Parse([.. sent.Select(one => one.Raw)], isOfClient: true, out var refusal) is { } parsed
            ? Verifier.Refuse(parsed, new CertificatePool(trusted.Select(one => one.Certificate)), Verifier.ClientUsage, null, Party.Now, out _)
            : refusal;
}
