using System.Numerics;
using System.Text;
using Netcd.Conformance.Trust.Certificates;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>Oddities of revocation lists. etcd looks only at their serial numbers.</summary>
internal static class RevocationOddities
{
    public static readonly Oddity[] All =
    [
        new("revoked", pki =>
        {
            var one = pki.Any();
            pki.RevocationLists.Add(() => List(pki, 99, one.Serial));
        }, 3),
        new("the revoked root is sent", pki =>
        {
            pki.CertFile.Add(new(pki.Root));
            pki.RevocationLists.Add(() => List(pki, pki.Root.Serial));
        }),
        new("a list with an odd serial number", pki =>
        {
            var (own, listed) = pki.Pick((0, 0), (200, 200), (200, -200), (-200, 200), (200, -56), (256, 1));
            pki.Leaf.Serial = own;
            pki.RevocationLists.Add(() => List(pki, listed));
        }),
        new("an odd list", OddList, 4),
    ];

    /// <summary>A list in DER. Its length depends only on the lengths of the numbers.</summary>
    public static byte[] List(Pki pki, params BigInteger[] serials) => List(pki.Root.Subject, 30, serials);

    // The signature is made with RSA, whose signatures all have the same length.
    private static byte[] List(byte[] issuer, int days, BigInteger[] serials, bool hasVersion = true)
    {
        var key = PoolKey.Get(PoolKeyKind.Rsa2048, 1);
        var method = SignatureMethod.UsualFor(key);
        byte[][] entries = [.. serials.Select(serial => Der.Sequence(Der.Integer(serial), Der.Days(-3)))];
        var content = Der.Sequence(
            hasVersion ? Der.Integer(1) : [], method.Identifier, issuer, Der.Days(-2), Der.Days(days),
            entries is [] ? [] : Der.Sequence(entries));
        return Der.Sequence(content, method.Identifier, Der.Bits(method.Sign(key, content)));
    }

    private static void OddList(Pki pki)
    {
        static byte[] Pem(byte[] list, string before = "") => Encoding.ASCII.GetBytes(before + Der.Pem("X509 CRL", list));
        var revokes = pki.PickNamed(("with the leaf", true), ("without the leaf", false), ("without the leaf", false));
        BigInteger[] Serials() => [revokes ? pki.Leaf.Serial : 99];
        pki.RevocationLists.Add(pki.PickNamed<Func<byte[]>>(
            ("PEM", () => Pem(List(pki, Serials()))),
            ("a comment before PEM", () => Pem(List(pki, Serials()), pki.IsPlain ? "" : "# revoked\n")),
            ("second in PEM", () => [.. Pem(List(pki, 98)), .. Pem(List(pki, Serials()))]),
            ("expired", () => List(pki.Root.Subject, -1, Serials())),
            ("of another CA", () => List(pki.NameOf("other"), 30, Serials())),
            ("version 1", () => List(pki.Root.Subject, 30, Serials(), hasVersion: false)),
            ("no entries", () => List(pki)), ("an empty file", () => []),
            ("cut off", () => List(pki, Serials())[..^9]), ("a byte after it", () => [.. List(pki, Serials()), 10])));
    }
}
