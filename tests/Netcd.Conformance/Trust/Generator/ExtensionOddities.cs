using Netcd.Conformance.Trust.Certificates;
using static Netcd.Conformance.Trust.Certificates.DraftParts;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>Oddities of usages, basic constraints, policies and other extensions.</summary>
internal static class ExtensionOddities
{
    private const string Private = "1.3.6.1.4.1.32473.1";

    public static readonly Oddity[] All =
    [
        new("key usage of the leaf", pki => pki.Leaf.Set(KeyUsage, OddUsage(pki), pki.Percent(50)), 3),
        new("key usage of a CA", pki => pki.AnyCa().Set(KeyUsage, OddUsage(pki), pki.Percent(50)), 4),
        new("extended usage of the leaf", pki => pki.Leaf.Set(ExtendedUsage, OddPurposes(pki), pki.Percent(30)), 5),
        new("extended usage of a CA", pki => pki.AnyCa().Set(ExtendedUsage, OddPurposes(pki), pki.Percent(30)), 5),
        new("basic constraints", pki => pki.Any().Set(BasicConstraints, pki.PickNamed(
            ("none", null), ("no CA", Der.Sequence()), ("no CA, spelled out", Der.Sequence([0x01, 1, 0])),
            ("a CA", Authority()), ("no CA, but a path length", Der.Sequence(Der.Integer(3)))), pki.Percent(50)), 5),
        new("path length", pki =>
        {
            pki.AnyIntermediate();
            pki.AnyCa().Set(BasicConstraints, Authority(pki.Pick(0, 0, 1, 2)), critical: true);
        }, 4),
        new("a self-issued CA below a path length", pki =>
        {
            var added = pki.AddIntermediate();
            added.Subject = added.Issuer.Set(BasicConstraints, Authority(pki.Pick(0, 1)), critical: true).Subject;
        }),
        new("policies", OddPolicies, 6),
        new("an unknown extension", pki => pki.Any().Set(Private, Der.Null, pki.Note(pki.Percent(70))), 3),
        new("an extension that OpenSSL knows", KnownToOpenSsl, 3),
        new("a malformed extension", Malformed, 3),
    ];

    private static byte[]? OddUsage(Pki pki) => pki.PickNamed(
        ("none", null), ("no bits", Usage(0)), ("signatures", Usage(DigitalSignature)),
        ("encipherment", Usage(KeyEncipherment)), ("certificates", Usage(CertificateSigning)),
        ("lists", Usage(ListSigning)), ("all", Usage(0xfe)), ("only the tenth bit", Der.Value(0x03, [6, 0, 0x40])));

    private static byte[]? OddPurposes(Pki pki) =>
        pki.Pick("none", "", "server", "client", "any", "code", "unknown", "netscape-step-up", "code any",
            "client server unknown") is var words and not "none"
            ? Purposes(words)
            : null;

    private static void OddPolicies(Pki pki)
    {
        static byte[] Policy(string name) => Der.Oid(name == "any" ? "2.5.29.32.0" : $"{Private}.{name}");
        pki.AnyIntermediate();
        foreach (var one in pki.Path)
        {
            pki.Note(one);
            var names = Words(pki.Pick("1", "1", "1", "any", "any", "1 2", "2", ""));
            var list = Der.Sequence([.. names.Select(name => Der.Sequence(Policy(name)))]);
            one.Set(Policies, names is [] ? null : list, pki.Percent(30));
            if (pki.Percent(55))
            {
                one.Set(PolicyConstraints, Der.Sequence(pki.PickNamed<byte[]>(
                    ("explicit 0", [0x80, 1, 0]), ("explicit 1", [0x80, 1, 1]), ("explicit 2", [0x80, 1, 2]),
                    ("explicit 0, no mapping", [0x80, 1, 0, 0x81, 1, 0]))), pki.Percent(50));
            }

            if (pki.Percent(25))
            {
                var pair = Words(pki.Pick("1 2", "2 1", "1 2", "any 1"));
                one.Set(PolicyMappings, Der.Sequence(Der.Sequence(Policy(pair[0]), Policy(pair[1]))), pki.Percent(50));
            }

            if (pki.Percent(20))
            {
                one.Set(InhibitAnyPolicy, Der.Integer(pki.PickNamed(("inhibit 0", 0), ("inhibit 1", 1))), true);
            }
        }
    }

    private static void KnownToOpenSsl(Pki pki)
    {
        var (oid, value) = pki.PickNamed(
            ("Netscape's type: mail", ("2.16.840.1.113730.1.1", Usage(0x20))),
            ("Netscape's type: server", ("2.16.840.1.113730.1.1", Usage(0x40))),
            ("issuer's names", ("2.5.29.18", Names("mail:ca@etcd.local"))),
            ("distribution points", ("2.5.29.31", Der.Sequence(Der.Sequence(Der.Value(0xa2, Der.Text(0x82, "ca")))))),
            ("no OCSP check", ("1.3.6.1.5.5.7.48.1.5", Der.Null)),
            ("proxy", ("1.3.6.1.5.5.7.1.14", Der.Sequence(Der.Sequence(Der.Oid("1.3.6.1.5.5.7.21.1"))))));
        pki.Any().Set(oid, value, pki.Note(pki.Percent(50)));
    }

    private static void Malformed(Pki pki)
    {
        var one = pki.AnyToDamage();
        var twice = Extension(Private + ".9", critical: false, Der.Null);
        var policy = Der.Sequence(Der.Oid(Private));
        pki.Either(
            ("twice", () => one.MoreExtensions = [.. twice, .. twice]),
            ("critical subject key identifier", () => one.Set(SubjectKeyId, Der.Octets([1]), critical: true)),
            ("critical authority key identifier", () => one.Set(AuthorityKeyId, Der.Sequence(), critical: true)),
            ("critical authority access", () => one.Set("1.3.6.1.5.5.7.1.1", Der.Sequence(), critical: true)),
            ("negative path length", () => one.Set(BasicConstraints, Authority(-1))),
            ("true as 1", () => one.Set(BasicConstraints, Der.Sequence([0x01, 1, 1]))),
            ("bytes after basic constraints", () => one.Set(BasicConstraints, [.. Authority(), 0, 0])),
            ("a policy twice", () => one.Set(Policies, Der.Sequence(policy, policy))),
            ("empty name constraints", () => one.Set(NameConstraints, Der.Sequence())),
            ("NULL as value", () => one.Set(
                pki.Pick(KeyUsage, ExtendedUsage, AlternativeNames, SubjectKeyId, AuthorityKeyId, Policies,
                    PolicyMappings, PolicyConstraints, InhibitAnyPolicy, "2.5.29.31", "2.5.29.18"), Der.Null)));
    }
}
