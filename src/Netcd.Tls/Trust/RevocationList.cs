using System.Formats.Asn1;
using System.Numerics;
using System.Security.Cryptography;
using Netcd.Tls.Certificates;
using Netcd.Tls.Files;

namespace Netcd.Tls.Trust;

/// <summary>
/// The serial numbers in a certificate revocation list (RFC 5280 section 5). Like etcd, it uses only the serial numbers
/// without their sign, and ignores issuer, signature and dates.
/// </summary>
internal sealed class RevocationList
{
    private readonly HashSet<BigInteger> _serials = [];

    private RevocationList()
    {
    }

    /// <param name="contents">One list in DER, or any number of lists in PEM.</param>
    /// <exception cref="CryptographicException">The contents are neither valid DER nor valid PEM.</exception>
    public static RevocationList Parse(byte[] contents)
    {
        var revoked = new RevocationList();
        try
        {
            var blocks = PemBlock.ReadAll(contents);
            blocks.ForEach(block => revoked.Add(block.Content));
            if (blocks.Count == 0)
            {
                revoked.Add(contents);
            }

            return revoked;
        }
        catch (AsnContentException error)
        {
            throw new CryptographicException("x509: malformed crl", error);
        }
    }

    public bool Contains(BigInteger serial) => _serials.Contains(BigInteger.Abs(serial));

    /// <summary>Returns etcd's error if one of the certificates is revoked; otherwise null.</summary>
    /// <param name="sent">What the client sent. A CA of the CA file has serial numbers of another issuer.</param>
    public string? Refuse(IEnumerable<Certificate> sent) =>
        sent.FirstOrDefault(one => Contains(one.Serial)) is { } found
            ? $"transport: certificate serial {Hex(BigInteger.Abs(found.Serial))} revoked"
            : null;

    private static string Hex(BigInteger serial) =>
        Convert.ToHexStringLower(serial.ToByteArray(isUnsigned: true, isBigEndian: true));

    private void Add(byte[] der)
    {
        // CertificateList ::= SEQUENCE { tbsCertList, signatureAlgorithm, signatureValue }
        var list = new AsnReader(der, AsnEncodingRules.DER).ReadSequence();
        var body = list.ReadSequence();

        // TBSCertList ::= SEQUENCE { version?, signature, issuer, thisUpdate, nextUpdate?, revokedCertificates?, [0]? }
        if (body.PeekTag() == Asn1Tag.Integer)
        {
            body.ReadEncodedValue();
        }

        body.ReadSequence();
        body.ReadSequence();
        body.ReadEncodedValue();
        if (body.HasData && body.PeekTag() is { TagClass: TagClass.Universal } tag && tag.TagValue is
            (int)UniversalTagNumber.UtcTime or (int)UniversalTagNumber.GeneralizedTime)
        {
            body.ReadEncodedValue();
        }

        if (body.HasData && body.PeekTag() == Asn1Tag.Sequence)
        {
            var entries = body.ReadSequence();
            while (entries.HasData)
            {
                _serials.Add(BigInteger.Abs(entries.ReadSequence().ReadInteger()));
            }
        }

        // Read the rest, too. Otherwise half a file could pass for a complete list.
        while (body.HasData)
        {
            body.ReadEncodedValue();
        }

        list.ReadSequence();
        list.ReadEncodedValue();
        list.ThrowIfNotEmpty();
    }
}
