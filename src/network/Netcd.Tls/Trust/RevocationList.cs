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

    /// <param name="contents">One list in DER, or any number of lists in PEM, also beside other blocks.</param>
    /// <exception cref="CryptographicException">The contents are neither valid DER nor valid PEM.</exception>
    public static RevocationList Parse(byte[] contents)
    {
        var revoked = new RevocationList();
        try
        {
            var lists = PemBlock.ReadAll(contents).FindAll(static block => block.Label == "X509 CRL");
            revoked.Add(lists is [var first, ..] ? first.Content : contents);
            lists.Skip(1).ToList().ForEach(revoked.TryAdd);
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

    private static bool TrySkipTime(AsnReader reader) =>
        reader.HasData && (reader.PeekTag() == Asn1Tag.UtcTime || reader.PeekTag() == Asn1Tag.GeneralizedTime)
        && !reader.ReadEncodedValue().IsEmpty;

    private static void SkipTime(AsnReader reader)
    {
        if (!TrySkipTime(reader))
        {
            throw new AsnContentException();
        }
    }

    // etcd reads only the first list. A damaged later one must not keep that from replacing an old list.
    private void TryAdd(PemBlock block)
    {
        try
        {
            Add(block.Content);
        }
        catch (AsnContentException)
        {
            // The serial numbers that could be read stay revoked.
        }
    }

    // It reads the fields that it does not need, too. Otherwise half a file, or a certificate request, could pass for a
    // list that revokes nobody.
    private void Add(byte[] der)
    {
        // CertificateList ::= SEQUENCE { tbsCertList, signatureAlgorithm, signatureValue }
        var file = new AsnReader(der, AsnEncodingRules.DER);
        var list = file.ReadSequence();
        var body = list.ReadSequence();

        // TBSCertList ::= SEQUENCE { version?, signature, issuer, thisUpdate, nextUpdate?, revokedCertificates?, [0]? }
        if (body.PeekTag() == Asn1Tag.Integer)
        {
            body.ReadEncodedValue();
        }

        body.ReadSequence().ReadObjectIdentifier();
        body.ReadSequence();
        SkipTime(body);
        _ = TrySkipTime(body);
        if (body.HasData && body.PeekTag() == Asn1Tag.Sequence)
        {
            for (var entries = body.ReadSequence(); entries.HasData;)
            {
                var entry = entries.ReadSequence();
                _serials.Add(BigInteger.Abs(entry.ReadInteger()));
                SkipTime(entry);
            }
        }

        while (body.HasData)
        {
            body.ReadEncodedValue();
        }

        list.ReadSequence().ReadObjectIdentifier();
        list.ReadBitString(out _);
        list.ThrowIfNotEmpty();
        file.ThrowIfNotEmpty();
    }
}
