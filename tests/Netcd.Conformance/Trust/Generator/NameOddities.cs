using Netcd.Conformance.Trust.Certificates;
using static Netcd.Conformance.Trust.Certificates.DraftParts;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>Oddities of alternative names, name constraints and allowed names.</summary>
internal static class NameOddities
{
    // For each kind of name: constraints, and names on both sides of them.
    private static readonly (string Kind, string Constraints, string Names)[] Families =
    [
        ("DNS",
            "dns:etcd.local dns:.etcd.local dns:ETCD.Local dns:m1.etcd.local dns:local dns: dns:cd.local",
            "dns:etcd.local dns:m1.etcd.local dns:M1.ETCD.LOCAL dns:*.etcd.local dns:a.b.etcd.local dns:netcd.local "
            + "dns:m1.etcd.local. dns:m1..etcd.local dns:*.local dns:m_1.etcd.local dns:"),
        ("IP",
            "ip:127.0.0.0/8 ip:127.0.0.1/32 ip:0.0.0.0/0 ip:::/0 ip:192.0.2.0/25 ip:2001:db8::/32 ip:127.0.0.9/8 "
            + "ip:::ffff:0:0/96",
            "ip:127.0.0.2 ip:192.0.2.7 ip:192.0.2.200 ip:::1 ip:2001:db8::1 ip:::ffff:127.0.0.1"),
        ("mail",
            "mail:etcd.local mail:.etcd.local mail:ops@etcd.local mail:ops@ETCD.local mail:",
            "mail:ops@etcd.local mail:OPS@etcd.local mail:ops@ETCD.LOCAL mail:ops@m1.etcd.local mail:ops@other.local "
            + "mail:\"ops\"@etcd.local mail:ops"),
        ("URI",
            "uri:etcd.local uri:.etcd.local uri:other.local uri:",
            "uri:spiffe://etcd.local/m1 uri:spiffe://m1.etcd.local/a uri:spiffe://ETCD.local:8443/a uri:urn:etcd:m1 "
            + "uri:spiffe://ops@etcd.local uri:spiffe://192.0.2.7/a uri:spiffe://other.local?etcd.local"),
    ];

    public static readonly Oddity[] All =
    [
        new("names of the leaf", pki => pki.Leaf.SetNames(pki.Pick(
            "", Loopback, "dns:localhost", "dns:LocalHost", "dns:localhost.", "dns:*", "dns:*.localhost", "dns:local*",
            "dns:127.0.0.1", "dns:*.0.0.1", "ip:::1", "ip:::ffff:127.0.0.1", "ip:127.0.0.2", "uri:spiffe://localhost",
            "mail:ops@localhost", "other:ops", "directory:etcd", $"other:ops {CertificateDraft.UsualNames}"),
            pki.Note(pki.Percent(30))), 7),
        new("the host only as common name", pki =>
            pki.Leaf.SetNames(pki.Pick("", "mail:ops@etcd.local")).Subject = pki.NameOf(pki.Host)),
        new("a malformed name", pki => pki.AnyToDamage().SetNames($"{CertificateDraft.UsualNames} " + pki.Pick(
            "ipbytes:7f0000", "ipbytes:7f000001ffffffff", "dns:zürich.local", "mail:ü@etcd.local", "uri:a://b..c/",
            "uri:a://b/%zz", "uri:a://b:port/", "uri::a", "uri:a://[::1/", "dns:a\0.local", "uri:a://b./"))),
        new("name constraints for DNS", pki => Constrain(pki, Families[0]), 6),
        new("name constraints for addresses", pki => Constrain(pki, Families[1]), 4),
        new("name constraints for mail", pki => Constrain(pki, Families[2]), 3),
        new("name constraints for URIs", pki => Constrain(pki, Families[3]), 3),
        new("name constraints of another kind than the name", pki => Constrain(
            pki, pki.Choose(Families) with { Names = pki.Choose(Families).Names }), 2),
        new("name constraints for directories", pki => pki.Any().Set(
            NameConstraints, Constraints(pki.Pick("directory:etcd", "other:ops"), ""), pki.Note(pki.Percent(50))), 2),
        new("malformed name constraints", pki => pki.AnyToDamage().Set(NameConstraints, Constraints("", pki.Pick(
            "ipbytes:0a000000ff00ff00", "ip:10.0.0.0", "dns:a..b", "dns:a.b.", "mail:a@b@c", "mail:@b",
            "uri:192.0.2.7", "dns:*.other.local")))),
        new("an allowed hostname", AllowHostname, 4),
    ];

    private static void Constrain(Pki pki, (string Kind, string Constraints, string Names) family)
    {
        string Some(string words) => string.Join(
            ' ', Enumerable.Range(0, pki.Choose(1, 1, 2)).Select(_ => pki.Choose(Words(words))));
        for (var count = pki.Choose(1, 1, 1, 2); count > 0; count--)
        {
            var holder = pki.Percent(90) ? pki.AnyCa() : pki.Note(pki.Leaf);
            var (permits, excludes) = pki.Choose((true, false), (true, false), (false, true), (true, true));
            var permitted = permits ? $"{Some(family.Constraints)} dns:localhost ip:127.0.0.1/32" : "";
            var excluded = excludes ? Some(family.Constraints) : "";
            pki.Note($"permits '{permitted}', excludes '{excluded}'");
            holder.Set(NameConstraints, Constraints(permitted, excluded), pki.Percent(60));
        }

        var named = pki.Percent(80) ? pki.Note(pki.Leaf) : pki.AnyCa();
        named.SetNames($"{named.NameWords} {pki.Note(Some(family.Names))}");
    }

    private static void AllowHostname(Pki pki)
    {
        pki.AllowedHostname = pki.Pick("*.etcd.local", "m1.etcd.local", "m1.etcd.local");
        pki.Leaf.SetNames($"{CertificateDraft.UsualNames} " + pki.Pick(
            "", "dns:m1.etcd.local", "dns:M1.Etcd.Local", "dns:*.etcd.local", "dns:*.ETCD.local", "dns:m*.etcd.local",
            "dns:*.*.local", "dns:*.local", "dns:m1.etcd.local.", "uri:spiffe://m1.etcd.local"));
        var (member, other) = (Attribute(CommonName, "member"), Attribute(CommonName, "other"));
        pki.Leaf.Subject = pki.PickNamed(
            ("CN member", pki.NameOf("member")), ("CN member in BMP", pki.NameOf("member", Der.Bmp)),
            ("CN Member", pki.NameOf("Member")), ("CN m1.etcd.local", pki.NameOf("m1.etcd.local")),
            ("CN member, CN other", Der.Sequence(Der.Set(member), Der.Set(other))),
            ("CN other, CN member", Der.Sequence(Der.Set(other), Der.Set(member))),
            ("CN other + CN member", Der.Sequence(Der.Set(other, member))));
    }
}
