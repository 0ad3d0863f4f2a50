using System.Security.Cryptography;
using Netcd.Base.GoSyntax;

namespace Netcd.Tls.Certificates;

/// <summary>
/// The extensions that Go understands (RFC 5280 section 4.2). Some have no effect here, but Go rejects the certificate
/// if they are malformed.
/// </summary>
internal sealed class CertificateExtensions
{
    private const int SigningCertificates = 0x04;

    /// <param name="list">The elements of the list of extensions.</param>
    /// <exception cref="CryptographicException">An extension is malformed, or occurs twice.</exception>
    public CertificateExtensions(DerReader list)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        while (list.HasData)
        {
            var extension = list.Enter();
            var identifier = extension.ReadIdentifier();
            var isCritical = extension.IsAt(DerReader.Boolean) && extension.ReadBoolean();
            if (!seen.Add(identifier))
            {
                throw new CryptographicException(
                    $"x509: certificate contains duplicate extension with OID {GoText.Quote(identifier)}");
            }

            HasUnknownCritical |= !TryRead(identifier, extension.Read(DerReader.OctetString), isCritical) && isCritical;
        }
    }

    public bool HasUnknownCritical { get; }

    /// <summary>What the basic constraints say; null without them.</summary>
    public bool? IsAuthority { get; private set; }

    /// <summary>The most intermediate CAs below this one; null for no limit.</summary>
    public long? PathLengthMax { get; private set; }

    /// <summary>False if there are key usages, and signing certificates is not among them.</summary>
    public bool MaySignCertificates { get; private set; } = true;

    /// <summary>The extended key usages. If there are none, all are allowed.</summary>
    public HashSet<string> Usages { get; } = new(StringComparer.Ordinal);

    public AlternativeNames Names { get; private set; } = AlternativeNames.None;

    public (NameSubtrees Permitted, NameSubtrees Excluded)? NameConstraints { get; private set; }

    public PolicyExtensions Policies { get; } = new();

    public ReadOnlyMemory<byte> SubjectKeyId { get; private set; }

    public ReadOnlyMemory<byte> AuthorityKeyId { get; private set; }

    private static DerReader NotCritical(ReadOnlyMemory<byte> value, bool isCritical, string name) => isCritical
        ? throw new CryptographicException($"x509: {name} incorrectly marked critical")
        : new DerReader(value, $"x509: invalid {name}");

    private static void CheckDistributionPoints(ReadOnlyMemory<byte> value)
    {
        for (var list = new DerReader(value, "x509: invalid CRL distribution points").Enter(); list.HasData;)
        {
            var point = list.Enter();
            var names = point.IsAt(DerReader.NestedContext)
                ? point.Enter(DerReader.NestedContext).Enter(DerReader.NestedContext)
                : default;
            while (names.IsAt(AlternativeNames.UriTag))
            {
                names.ReadWhole();
            }
        }
    }

    private static void CheckAuthorityAccess(DerReader list)
    {
        while (list.HasData)
        {
            var access = list.Enter();
            access.ReadIdentifier();
            if (access.IsAt(AlternativeNames.UriTag))
            {
                access.ReadWhole();
            }
        }
    }

    // Returns whether the extension is fully understood.
    private bool TryRead(string identifier, ReadOnlyMemory<byte> value, bool isCritical)
    {
        switch (identifier)
        {
            case "2.5.29.14":
                SubjectKeyId = NotCritical(value, isCritical, "subject key identifier").Read(DerReader.OctetString);
                return true;
            case "2.5.29.15":
                ReadKeyUsage(value);
                return true;
            case "2.5.29.17":
                Names = AlternativeNames.Read(value);
                return !Names.IsEmpty;
            case "2.5.29.19":
                ReadBasicConstraints(value);
                return true;
            case "2.5.29.30":
                var (permitted, excluded) = NameSubtrees.Read(value);
                NameConstraints = (permitted, excluded);
                return !permitted.HasOtherKinds && !excluded.HasOtherKinds;
            case "2.5.29.31":
                CheckDistributionPoints(value);
                return true;
            case "2.5.29.32":
                Policies.ReadAsserted(value);
                return true;
            case "2.5.29.33":
                Policies.ReadMappings(value);
                return true;
            case "2.5.29.35":
                var fields = NotCritical(value, isCritical, "authority key identifier").Enter();
                AuthorityKeyId = fields.IsAt(DerReader.Context) ? fields.Read(DerReader.Context) : default;
                return true;
            case "2.5.29.36":
                Policies.ReadConstraints(value);
                return true;
            case "2.5.29.37":
                ReadUsages(value);
                return true;
            case "2.5.29.54":
                Policies.ReadInhibitAny(value);
                return true;
            case "1.3.6.1.5.5.7.1.1":
                CheckAuthorityAccess(NotCritical(value, isCritical, "authority info access").Enter());
                return true;
            default:
                return false;
        }
    }

    // Nine bits are defined. If none of them is set, Go ignores the extension.
    private void ReadKeyUsage(ReadOnlyMemory<byte> value)
    {
        var bits = new DerReader(value, "x509: invalid key usage").ReadBits(out _).Span;
        MaySignCertificates = bits is [] or [0] or [0, < 0x80, ..] || (bits[0] & SigningCertificates) != 0;
    }

    private void ReadBasicConstraints(ReadOnlyMemory<byte> value)
    {
        var fields = new DerReader(value, "x509: invalid basic constraints").Enter();
        IsAuthority = fields.IsAt(DerReader.Boolean) && fields.ReadBoolean();
        PathLengthMax = fields.IsAt(DerReader.Integer) ? fields.ReadInt64() : null;
        if (PathLengthMax < 0)
        {
            throw fields.Malformed();
        }
    }

    private void ReadUsages(ReadOnlyMemory<byte> value)
    {
        for (var list = new DerReader(value, "x509: invalid extended key usages").Enter(); list.HasData;)
        {
            Usages.Add(list.ReadIdentifier());
        }
    }
}
