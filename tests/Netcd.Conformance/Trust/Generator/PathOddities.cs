using Netcd.Conformance.Trust.Certificates;
using static Netcd.Conformance.Trust.Certificates.DraftParts;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>Oddities of the way from the leaf to the CA file: gaps, several ways, loops, and other ends.</summary>
internal static class PathOddities
{
    public static readonly Oddity[] All =
    [
        new("an intermediate is missing", pki => pki.Replace(pki.AnyIntermediate()), 2),
        new("another root is trusted", pki =>
        {
            var other = pki.Note(pki.Percent(50)) ? pki.Root.Again("same name") : pki.NewCa("other root");
            other.Key = pki.NewKey();
            pki.Replace(pki.Root, other);
            pki.CertFile.AddRange(pki.Percent(50) ? [new(pki.Root)] : []);
        }, 3),
        new("in the CA file", InCaFile, 6),
        new("a self-signed leaf", pki =>
        {
            pki.Leaf.Issuer = pki.Leaf;
            pki.CaFile.AddRange(pki.PickNamed<FileBlock[]>(
                ("trusted", [new(pki.Leaf)]), ("not trusted", []), ("its twin is trusted", [new(pki.Leaf.Again("twin"))])));
        }, 3),
        new("a leaf as issuer", pki =>
        {
            var issuer = pki.AddIntermediate().Set(KeyUsage, null);
            issuer.Set(BasicConstraints, pki.Note(pki.Percent(50)) ? Der.Sequence() : null);
            pki.CaFile.AddRange(pki.Note(pki.Percent(40)) ? [new(issuer)] : []);
        }, 2),
        new("the root is sent", pki => pki.Insert(pki.CertFile, new(pki.Root)), 2),
        new("the CAs are sent in reverse", pki =>
        {
            pki.AddIntermediate();
            pki.AddIntermediate();
            pki.CertFile.Reverse(1, pki.CertFile.Count - 1);
        }, 2),
        new("sent twice", pki => pki.Insert(pki.CertFile, new(pki.Any()))),
        new("an unrelated CA", pki =>
            pki.Insert(pki.Note(pki.Percent(50)) ? pki.CaFile : pki.CertFile, new(Spoil(pki, pki.NewCa("other")))), 2),
        new("issued again", IssueAgain, 7),
        new("cross-signed", CrossSign, 6),
        new("two CAs sign each other", Loop, 3),
        new("a long path", pki => Repeat(pki.Pick(5, 9, 12), _ => pki.AddIntermediate().Key = SharedKey)),
        new("many CAs with the issuer's name", ManyCandidates),
    ];

    private static PoolKey SharedKey => PoolKey.Get(PoolKeyKind.P256, 0);

    private static void Repeat(int count, Action<int> action) => Enumerable.Range(0, count).ToList().ForEach(action);

    private static CertificateDraft Spoil(Pki pki, CertificateDraft one)
    {
        pki.Either(
            ("valid", () => one.Serial += 7),
            ("another key identifier", () => one.KeyId = [4, 3, 2, 1]),
            ("no key identifier", () => one.KeyId = null),
            ("expired", () => one.NotAfter = Der.Days(-2)),
            ("not valid yet", () => one.NotBefore = Der.Days(2)),
            ("another key", () => one.Key = pki.NewKey()),
            ("only for servers", () => one.Set(ExtendedUsage, Purposes("server"))),
            ("excludes localhost", () => one.Set(NameConstraints, Constraints("", "dns:localhost"))),
            ("path length 0", () => one.Set(BasicConstraints, Authority(0))),
            ("no CA", () => one.Set(BasicConstraints, Der.Sequence())));
        return one;
    }

    private static void InCaFile(Pki pki)
    {
        var one = pki.Percent(70) ? pki.AnyIntermediate() : pki.Note(pki.Leaf);
        if (one != pki.Leaf && pki.PickNamed(("not sent", true), ("also sent", false)))
        {
            pki.Replace(one);
        }

        pki.Either(
            ("without the root", () => pki.CaFile.RemoveAll(block => block.Certificate == pki.Root)),
            ("with the root", () => { }),
            ("with an expired root", () => pki.Root.NotAfter = Der.Days(-1)));
        pki.Insert(pki.CaFile, new(pki.Percent(25) && one != pki.Leaf ? Spoil(pki, one) : one));
    }

    private static void IssueAgain(Pki pki)
    {
        var old = pki.AnyCa();
        var again = Spoil(pki, old.Again($"new {old}"));
        pki.Replace(old, pki.PickNamed<CertificateDraft[]>(
            ("instead", [again]), ("before the old", [again, old]), ("after the old", [old, again])));
    }

    private static void CrossSign(Pki pki)
    {
        var other = pki.NewCa("other root");
        var cross = pki.AnyCa().Again("cross", other);
        pki.Insert(pki.Percent(80) ? pki.CertFile : pki.CaFile, new(pki.Percent(40) ? Spoil(pki, cross) : cross));
        pki.Either(
            ("only the other root is trusted", () => pki.Replace(pki.Root, other)),
            ("both roots are trusted", () => pki.Insert(pki.CaFile, new(other))),
            ("only the root is trusted", () => pki.Insert(pki.CertFile, new(other))),
            ("both are trusted, and one is", () =>
            {
                pki.Insert(pki.CaFile, new(other));
                Spoil(pki, pki.Pick(pki.Root, other));
            }));
    }

    private static void Loop(Pki pki)
    {
        var (one, other) = (pki.AnyCa(), pki.NewCa("other root"));
        pki.Insert(pki.CertFile, new(one.Again("forth", other)));
        pki.Insert(pki.CertFile, new(other.Again("back", one)));
        pki.Replace(pki.Root, pki.PickNamed<CertificateDraft[]>(
            ("the root is trusted", [pki.Root]), ("the other is trusted", [other]),
            ("neither is trusted", [pki.NewCa("third root")])));
    }

    // Go gives up after 100 candidates, and tries those with a matching key identifier first.
    private static void ManyCandidates(Pki pki)
    {
        var issuer = pki.AddIntermediate();
        var keepsId = pki.PickNamed(("same key identifier", true), ("other key identifiers", false));
        var others = new List<CertificateDraft>();
        var signer = CertificateDraft.Ca("nobody", pki.NameOf("nobody"), SharedKey);
        Repeat(pki.Pick(20, 90, 105), number =>
        {
            var other = issuer.Again("same name", signer);
            (other.Key, other.Serial, other.KeyId) = (SharedKey, number + 1, keepsId ? issuer.KeyId : [(byte)number]);
            others.Add(other);
        });
        pki.Replace(issuer, pki.PickNamed<CertificateDraft[]>(("last", [.. others, issuer]), ("first", [issuer, .. others])));
    }
}
