using System.Numerics;
using Netcd.Conformance.Trust.Certificates;
using static Netcd.Conformance.Trust.Certificates.DraftParts;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>Oddities of subjects, key identifiers, serial numbers, dates and versions.</summary>
internal static class FieldOddities
{
    public static readonly Oddity[] All =
    [
        new("ordinary", _ => { }),
        new("the issuer's subject", pki => pki.AnyIssued().With(one => one.Subject = one.Issuer.Subject), 3),
        new("one subject for all, without key identifiers", pki =>
        {
            foreach (var one in pki.Path)
            {
                (one.Subject, one.KeyId) = (pki.Root.Subject, null);
            }
        }, 2),
        new("the issuer's subject and key", pki => pki.AnyIssued().With(one =>
            (one.Subject, one.Key) = (one.Issuer.Subject, one.Issuer.Key)), 2),
        new("an empty subject", pki => pki.AnyToDamage().Subject = Der.Sequence()),
        new("another string type", pki => pki.Any().With(one => one.Subject = pki.NameOf(one.Role, pki.PickNamed(
            ("printable", Der.Printable), ("teletex", Der.Teletex), ("IA5", Der.Ia5), ("BMP", Der.Bmp)))), 3),
        new("an odd string", OddString, 2),
        new("the issuer's name is written differently", IssuerWrittenDifferently, 3),
        new("no subject key identifier", pki => pki.Any().KeyId = null, 2),
        new("an odd authority key identifier", pki => pki.Any().AuthorityId =
            pki.PickNamed<Func<CertificateDraft, byte[]?>>(
                ("none", _ => null), ("wrong", _ => Der.Sequence(Der.Value(0x80, [9, 9, 9]))),
                ("empty", _ => Der.Sequence()), ("name and serial", ByNameAndSerial),
                ("wrong serial", issuer => ByNameAndSerial(issuer.Again("other")))), 5),
        new("one key identifier for all", pki => pki.Path.ToList().ForEach(one => one.KeyId = [7, 7, 7, 7])),
        new("an odd serial number", pki => pki.Any().Serial = pki.PickNamed(
            ("0", BigInteger.Zero), ("1", 1), ("negative", -4711), ("30 bytes", BigInteger.One << 236),
            ("the root's", pki.Root.Serial)), 3),
        new("expired", pki => pki.Any().NotAfter = Der.Days(pki.Pick(-0.001, -1, -20)), 5),
        new("not valid yet", pki => pki.Any().NotBefore = Der.Days(pki.Pick(0.5, 10, 400)), 4),
        new("odd dates", OddDates, 3),
        new("malformed dates", pki => pki.AnyToDamage().NotAfter = Der.Text(
            pki.Pick<byte>(0x17, 0x18),
            pki.Pick("4901011200Z", "490101120000+0100", "20490101120000.5Z", "490231120000Z", "20490101120000"))),
        new("an old version", pki => pki.Any().With(one =>
            (one.Version, one.KeepsExtensions) = (pki.Pick(1, 1, 2), pki.Note(pki.Percent(25)))), 4),
        new("version 4", pki => pki.AnyToDamage().Version = 4),
        new("unique identifiers", pki => pki.Any().UniqueIds = [0x81, 2, 0, 1, 0x82, 2, 0, 2]),
    ];

    /// <summary>The authority key identifier that OpenSSL writes with <c>keyid,issuer:always</c>.</summary>
    public static byte[] ByNameAndSerial(CertificateDraft issuer) => Der.Sequence(
        issuer.KeyId is { } id ? Der.Value(0x80, id) : [], Der.Value(0xa1, Der.Value(0xa4, issuer.Issuer.Subject)),
        Der.Value(0x82, issuer.Serial.ToByteArray(isBigEndian: true)));

    private static void With(this CertificateDraft certificate, Action<CertificateDraft> change) => change(certificate);

    private static void OddString(Pki pki)
    {
        var one = pki.AnyToDamage();
        var value = pki.PickNamed(
            ("* and & in a printable string", Der.Text(Der.Printable, "*a&b")),
            ("_ in a printable string", Der.Text(Der.Printable, "a_b")),
            ("Latin-1 in a teletex string", Der.Text(Der.Teletex, "Zürich")),
            ("UTF-8 in an IA5 string", Der.Text(Der.Ia5, "Zürich")),
            ("invalid UTF-8", Der.Value(Der.Utf8, [0x61, 0xff])), ("a zero byte", Der.Text(Der.Utf8, "a\0b")),
            ("a universal string", Der.Text(Der.Universal, "ab")), ("a numeric string", Der.Text(Der.Numeric, "1 2")),
            ("half a BMP character", Der.Value(Der.Bmp, [0, 0x61, 0])), ("a number", Der.Integer(5)),
            ("an empty string", Der.Text(Der.Utf8, "")), ("300 letters", Der.Text(Der.Utf8, new string('a', 300))));
        one.Subject = Der.Sequence(
            Der.Set(Attribute(Organization, $"seed {pki.Seed} {one}")),
            Der.Set(Der.Sequence(Der.Oid(CommonName), value)));
    }

    // OpenSSL compares names after normalizing them, and Go compares their bytes.
    private static void IssuerWrittenDifferently(Pki pki)
    {
        var one = pki.Any();
        var role = one.Issuer.Role;
        var name = pki.PickNamed(
            ("printable", pki.NameOf(role, Der.Printable)), ("capitals", pki.NameOf(role.ToUpperInvariant())),
            ("a space", pki.NameOf(role + " ")), ("another name", pki.NameOf("nobody")));
        one.IssuerName = _ => name;
    }

    private static void OddDates(Pki pki)
    {
        var one = pki.Any();
        pki.Either(
            ("ends in 9999", () => one.NotAfter = Der.Text(0x18, "99991231235959Z")),
            ("ends in 2049, with four digits", () => one.NotAfter = Der.Text(0x18, "20491231235959Z")),
            ("ends in 1950", () => one.NotAfter = Der.Text(0x17, "500101000000Z")),
            ("starts in 1950", () => one.NotBefore = Der.Text(0x17, "500101000000Z")),
            ("starts in year 1", () => one.NotBefore = Der.Text(0x18, "00010101000000Z")),
            ("valid only today", () => (one.NotBefore, one.NotAfter) = (Der.Days(-0.001), Der.Days(0.5))),
            ("ends before it starts", () => (one.NotBefore, one.NotAfter) = (one.NotAfter, one.NotBefore)));
    }
}
