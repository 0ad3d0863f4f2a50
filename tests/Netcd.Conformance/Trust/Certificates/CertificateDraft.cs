using System.Numerics;
using System.Security.Cryptography;
using static Netcd.Conformance.Trust.Certificates.DraftParts;

namespace Netcd.Conformance.Trust.Certificates;

/// <summary>A certificate whose fields can be changed, until it is signed by the first call of <see cref="Encode"/>.
/// </summary>
internal sealed class CertificateDraft
{
    public const string UsualNames = $"dns:localhost {Loopback}";

    private OrderedDictionary<string, (bool Critical, byte[] Value)> _extensions = [];
    private byte[]? _encoded;

    private CertificateDraft(string role, byte[] subject, PoolKey key, CertificateDraft? issuer)
    {
        (Role, Subject, Key, Issuer) = (role, subject, key, issuer ?? this);
        KeyId = SHA256.HashData(subject)[..20];
        Serial = new BigInteger(SHA256.HashData(subject).AsSpan(20), isUnsigned: true);
    }

    /// <summary>The name in descriptions, such as <c>root</c>.</summary>
    public string Role { get; private set; }

    public byte[] Subject { get; set; }

    public PoolKey Key { get; set; }

    public CertificateDraft Issuer { get; set; }

    public int Version { get; set; } = 3;

    /// <summary>Whether the extensions are written although the version has none.</summary>
    public bool KeepsExtensions { get; set; }

    public BigInteger Serial { get; set; }

    public byte[] NotBefore { get; set; } = Der.Days(-30);

    public byte[] NotAfter { get; set; } = Der.Days(365);

    /// <summary>The subject key identifier; null for none.</summary>
    public byte[]? KeyId { get; set; }

    /// <summary>Makes the authority key identifier from the issuer; null for none.</summary>
    public Func<CertificateDraft, byte[]?> AuthorityId { get; set; } =
        issuer => issuer.KeyId is { } id ? Der.Sequence(Der.Value(0x80, id)) : null;

    /// <summary>Makes the issuer's name from the issuer's subject.</summary>
    public Func<byte[], byte[]> IssuerName { get; set; } = subject => subject;

    /// <summary>Chooses how the issuer's key signs.</summary>
    public Func<PoolKey, SignatureMethod> Method { get; set; } = SignatureMethod.UsualFor;

    /// <summary>Puts the content, the algorithm and the signature together.</summary>
    public Func<byte[], byte[], byte[], byte[]> Assemble { get; set; } =
        (content, algorithm, signature) => Der.Sequence(content, algorithm, Der.Bits(signature));

    /// <summary>Encoded fields between the public key and the extensions.</summary>
    public byte[] UniqueIds { get; set; } = [];

    /// <summary>Encoded extensions that follow the others, and may repeat them.</summary>
    public byte[] MoreExtensions { get; set; } = [];

    /// <summary>The alternative names, as words for <see cref="DraftParts.Names"/>.</summary>
    public string NameWords { get; private set; } = "";

    /// <summary>Creates an ordinary CA, which signs itself if it has no issuer.</summary>
    public static CertificateDraft Ca(string role, byte[] subject, PoolKey key, CertificateDraft? issuer = null) =>
        new CertificateDraft(role, subject, key, issuer)
            .Set(BasicConstraints, Authority(), critical: true)
            .Set(KeyUsage, Usage(CertificateSigning | ListSigning), critical: true);

    /// <summary>Creates an ordinary certificate for a server and client on this machine.</summary>
    public static CertificateDraft Leaf(byte[] subject, PoolKey key, CertificateDraft issuer) =>
        new CertificateDraft("leaf", subject, key, issuer)
            .Set(BasicConstraints, Der.Sequence(), critical: true)
            .Set(KeyUsage, Usage(DigitalSignature | KeyEncipherment), critical: true)
            .Set(ExtendedUsage, Purposes("server client"))
            .SetNames(UsualNames);

    /// <summary>Sets an extension, or removes it if the value is null.</summary>
    public CertificateDraft Set(string oid, byte[]? value, bool critical = false)
    {
        _extensions.Remove(oid);
        if (value is not null)
        {
            _extensions.Add(oid, (critical, value));
        }

        return this;
    }

    public CertificateDraft SetNames(string words, bool critical = false)
    {
        NameWords = words;
        return Set(AlternativeNames, words == "" ? null : Names(words), critical);
    }

    /// <summary>Returns another certificate for the same subject and key, with the next serial number.</summary>
    public CertificateDraft Again(string role, CertificateDraft? issuer = null)
    {
        var copy = (CertificateDraft)MemberwiseClone();
        (copy.Role, copy.Serial, copy._extensions, copy._encoded) = (role, Serial + 1, new(_extensions), null);
        copy.Issuer = issuer ?? (Issuer == this ? copy : Issuer);
        return copy;
    }

    public byte[] Encode()
    {
        if (_encoded is null)
        {
            var method = Method(Issuer.Key);
            var content = Der.Sequence(
                Version == 1 ? [] : Der.Value(0xa0, Der.Integer(Version - 1)), Der.Integer(Serial), method.Identifier,
                IssuerName(Issuer.Subject), Der.Sequence(NotBefore, NotAfter), Subject, Key.PublicInfo, UniqueIds,
                Version >= 3 || KeepsExtensions ? Der.Value(0xa3, EncodeExtensions()) : []);
            _encoded = Assemble(content, method.Identifier, method.Sign(Issuer.Key, content));
        }

        return _encoded;
    }

    public string ToPem() => Der.Pem("CERTIFICATE", Encode());

    public override string ToString() => Role;

    private byte[] EncodeExtensions()
    {
        var all = new OrderedDictionary<string, (bool Critical, byte[] Value)>(_extensions);
        if (KeyId is not null)
        {
            all.TryAdd(SubjectKeyId, (false, Der.Octets(KeyId)));
        }

        if (AuthorityId(Issuer) is { } authority)
        {
            all.TryAdd(AuthorityKeyId, (false, authority));
        }

        return Der.Sequence(
            [.. all.Select(one => Extension(one.Key, one.Value.Critical, one.Value.Value)), MoreExtensions]);
    }
}
