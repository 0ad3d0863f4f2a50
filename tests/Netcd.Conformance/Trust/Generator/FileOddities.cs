using Netcd.Conformance.Trust.Certificates;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>Oddities of the PEM files.</summary>
internal static class FileOddities
{
    public static readonly Oddity OwnPair = new("an own pair", pki => pki.IsOwnPair = true);

    public static readonly Oddity[] All =
    [
        OwnPair,
        new("more in the CA file", pki =>
        {
            pki.IsAlone = true;
            pki.Insert(pki.CaFile, Extra(pki));
        }, 2),
        new("more in the own certificate file", pki =>
        {
            pki.IsOwnPair = true;
            pki.CertFile.Insert(pki.Note(pki.Percent(30)) ? 0 : pki.CertFile.Count, Extra(pki));
        }, 2),
        new("the root's block", pki =>
        {
            pki.IsAlone = true;
            pki.CaFile.RemoveAll(block => block.Certificate == pki.Root);
            pki.CaFile.Add(pki.PickNamed(
                ("TRUSTED CERTIFICATE", new FileBlock(pki.Root, Label: "TRUSTED CERTIFICATE")),
                ("X509 CERTIFICATE", new FileBlock(pki.Root, Label: "X509 CERTIFICATE")),
                ("with headers", new FileBlock(pki.Root, "Comment: root\n\n")), ("is missing", FileBlock.OfText(""))));
        }),
        new("the layout of the files", pki =>
        {
            pki.IsOwnPair = true;
            pki.Layout = pki.PickNamed<Func<string, string>>(
                ("CR LF", text => text.Replace("\n", "\r\n")), ("no last line end", text => text.TrimEnd()),
                ("a byte order mark", text => '\ufeff' + text), ("spaces at line ends", text => text.Replace("\n", " \n")),
                ("indented", text => "  " + text.Replace("\n", "\n  ")),
                ("no line ends between blocks", text => text.Replace("-\n-", "--")));
        }),
        new("the form of the own key", KeyForm, 2),
        new("more in the own key file", MoreInKeyFile, 2),
    ];

    private static FileBlock Extra(Pki pki) => FileBlock.OfText(pki.PickNamed(
        ("a comment", "subject=CN = root\n# renewed in spring\n"),
        ("a key", Der.Pem("PRIVATE KEY", PoolKey.Get(PoolKeyKind.P256, 0).Pkcs8)),
        ("curve parameters", Der.Pem("EC PARAMETERS", Der.Oid("1.2.840.10045.3.1.7"))),
        ("no certificate in its block", Der.Pem("CERTIFICATE", Der.Sequence(Der.Integer(1)))),
        ("an empty block", Der.Pem("CERTIFICATE", [])),
        ("bad base 64", "-----BEGIN CERTIFICATE-----\n!!!!\n-----END CERTIFICATE-----\n"),
        ("a block without an end", "-----BEGIN CERTIFICATE-----\nMIIB\n"),
        ("a block with another end", "-----BEGIN CERTIFICATE-----\nMIIB\n-----END X509 CRL-----\n")));

    private static void KeyForm(Pki pki)
    {
        var label = pki.Pick(
            "PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", "ECDSA PRIVATE KEY", "ENCRYPTED PRIVATE KEY",
            "MYPRIVATE KEY", "PUBLIC KEY");
        var isTraditional = pki.PickNamed(("PKCS#1 or SEC 1", true), ("PKCS#8", false));
        pki.KeyFile = key => Der.Pem(label, isTraditional ? key.Traditional : key.Pkcs8);
        pki.IsOwnPair = true;
    }

    private static void MoreInKeyFile(Pki pki)
    {
        var own = pki.KeyFile;
        var other = Der.Pem("PRIVATE KEY", PoolKey.Get(PoolKeyKind.P256, 0).Pkcs8);
        pki.KeyFile = pki.PickNamed<Func<PoolKey, string>>(
            ("parameters first", key => Der.Pem("EC PARAMETERS", Der.Oid("1.2.840.10045.3.1.7")) + own(key)),
            ("the certificate first", key => pki.Leaf.ToPem() + own(key)),
            ("a comment first", key => "Bag Attributes\n    localKeyID: 01\n" + own(key)),
            ("another key first", key => other + own(key)), ("another key last", key => own(key) + other),
            ("a broken key first", key => Der.Pem("PRIVATE KEY", Der.Null) + own(key)), ("nothing", _ => ""));
        pki.IsOwnPair = true;
    }
}
