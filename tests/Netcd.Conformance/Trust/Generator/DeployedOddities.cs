using Netcd.Conformance.Trust.Certificates;
using static Netcd.Conformance.Trust.Certificates.DraftParts;

namespace Netcd.Conformance.Trust.Generator;

/// <summary>
/// PKIs as people deploy them, for which OpenSSL's rules give another answer than Go's. Each comes with Go's answer on
/// the metrics port, which makes all checks of the client port and also checks the client's address.
/// </summary>
internal static class DeployedOddities
{
    public static readonly (Oddity Oddity, bool GoAccepts)[] All =
    [
        (new("an expired issuing CA in the CA file", pki => IssuerInCaFile(pki).NotAfter = Der.Days(-1)), false),
        (new("a future issuing CA in the CA file", pki => IssuerInCaFile(pki).NotBefore = Der.Days(1)), false),
        (new("a leaf signed with MD5", pki => SignLeaf(pki, SignatureMethod.Pkcs1("MD5"))), false),
        (new("a leaf signed with RIPEMD-160", pki => SignLeaf(pki, SignatureMethod.Pkcs1("RIPEMD160"))), false),
        (new("a leaf signed with PSS and SHA-1", pki => SignLeaf(pki, SignatureMethod.Pss("SHA1", "SHA1", 20, 20))),
            false),
        (new("a leaf signed with PSS", pki => SignLeaf(pki, SignatureMethod.Pss("SHA256", "SHA256", 32, 32))), true),
        (new("a new revocation list with the old one's length and time", pki =>
        {
            pki.RevocationLists.Add(() => RevocationOddities.List(pki, pki.Leaf.Serial ^ 1));
            pki.RevocationLists.Add(() => RevocationOddities.List(pki, pki.Leaf.Serial));
        }), false),
        (new("a leaf for another address", pki => pki.Leaf.SetNames("ip:192.0.2.7")), false),
        (new("a leaf with its CA's subject and no authority key identifier", pki =>
        {
            pki.Leaf.Subject = pki.Leaf.Issuer.Subject;
            pki.Leaf.AuthorityId = _ => null;
        }), true),
        (new("a root issued again with another serial number", pki =>
        {
            pki.Path[1].AuthorityId = FieldOddities.ByNameAndSerial;
            pki.Replace(pki.Root, pki.Root.Again("new root"));
        }), true),
        (new("a root issued again with another key identifier", pki =>
        {
            var again = pki.Root.Again("new root");
            again.KeyId = [1, 2, 3, 4];
            pki.Replace(pki.Root, again);
        }), true),
        (new("another client is revoked, which has the root's serial number",
            pki => pki.RevocationLists.Add(() => RevocationOddities.List(pki, pki.Root.Serial))), true),
        (new("a CA with name constraints, and the user backup.job", pki =>
        {
            pki.Root.Set(NameConstraints, Constraints("dns:etcd.local ip:127.0.0.0/8", ""), critical: true);
            pki.Leaf.SetNames(pki.Pick("", Loopback)).Subject = pki.NameOf("backup.job");
        }), true),
        (new("the allowed hostname is a wildcard, and the leaf has that very name", pki =>
        {
            pki.AllowedHostname = "*.etcd.local";
            pki.Leaf.SetNames($"dns:*.etcd.local {CertificateDraft.UsualNames}");
        }), true),
        (new("an own pair with a cross-signed root, and both roots in the CA file", pki =>
        {
            var old = pki.NewCa("old root");
            pki.CaFile.Add(new(old));
            pki.CertFile.Add(new(pki.Root.Again("cross-signed root", old)));
            pki.IsOwnPair = true;
        }), true),
        (new("an own key in PKCS#8 with the label of another form", pki =>
        {
            pki.KeyFile = key => Der.Pem("EC PRIVATE KEY", key.Pkcs8);
            pki.IsOwnPair = true;
        }), true),
        (new("an own Ed25519 key", pki => (pki.Leaf.Key, pki.IsOwnPair) = (pki.NewKey(PoolKeyKind.Ed25519), true)), true),
        (new("an own RSA key of 1024 bits",
            pki => (pki.Leaf.Key, pki.IsOwnPair) = (pki.NewKey(PoolKeyKind.Rsa1024), true)), true),
    ];

    private static CertificateDraft IssuerInCaFile(Pki pki)
    {
        var issuer = pki.AddIntermediate();
        pki.CertFile.RemoveAll(block => block.Certificate != pki.Leaf);
        pki.Replace(pki.Root, issuer);
        return issuer;
    }

    private static void SignLeaf(Pki pki, SignatureMethod method) =>
        SignatureOddities.SignWith(pki, pki.Leaf, PoolKeyKind.Rsa2048, method);
}
