using System.Numerics;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Tls.Certificates;

/// <summary>
/// An X.509 certificate (RFC 5280 section 4.1), read with the rules of Go's crypto/x509. Immutable and thread safe.
/// </summary>
public sealed class Certificate
{
    private const string Malformed = "x509: malformed certificate";

    private readonly ReadOnlyMemory<byte> _signed;
    private readonly ReadOnlyMemory<byte> _signature;
    private readonly ReadOnlyMemory<byte> _serial;
    private readonly long _version;

    /// <param name="raw">One certificate in DER. The caller must not change the bytes afterwards.</param>
    /// <exception cref="CryptographicException">Go would not read the certificate.</exception>
    public Certificate(ReadOnlyMemory<byte> raw)
    {
        Raw = raw;
        var outer = new DerReader(raw, Malformed);
        var parts = outer.Enter();
        _signed = outer.HasData ? throw new CryptographicException("x509: trailing data") : parts.ReadWhole();
        var fields = new DerReader(_signed, Malformed).Enter();
        var version = fields.IsAt(DerReader.NestedContext) ? fields.Enter(DerReader.NestedContext).ReadInt64() : 0;
        _version = version is >= 0 and <= 2 ? version + 1 : throw new CryptographicException("x509: invalid version");
        _serial = fields.ReadInteger();
        var algorithm = fields.ReadWhole();
        Algorithm = algorithm.Span.SequenceEqual(parts.ReadWhole().Span)
            ? SignatureAlgorithm.Read(algorithm)
            : throw new CryptographicException("x509: inner and outer signature algorithm identifiers don't match");
        Issuer = new DistinguishedName(fields.ReadWhole());
        var validity = fields.Enter();
        (NotBefore, NotAfter) = (DerTime.Read(ref validity), DerTime.Read(ref validity));
        Subject = new DistinguishedName(fields.ReadWhole());
        Key = new SubjectKey(fields.ReadWhole());
        for (var uniqueId = 1; uniqueId <= 2 && _version > 1; uniqueId++)
        {
            _ = fields.IsAt(DerReader.Context + uniqueId) ? fields.ReadWhole() : default;
        }

        var hasExtensions = _version == 3 && fields.IsAt(DerReader.NestedContext + 3);
        Extensions = new CertificateExtensions(
            hasExtensions ? fields.Enter(DerReader.NestedContext + 3).Enter() : default);

        // A signature that is not a whole number of bytes is never valid.
        var signature = parts.ReadBits(out var unused);
        _signature = unused == 0 ? signature : default;
    }

    /// <summary>The certificate in DER.</summary>
    public ReadOnlyMemory<byte> Raw { get; }

    public DateTimeOffset NotBefore { get; }

    public DateTimeOffset NotAfter { get; }

    /// <summary>The last common name of the subject; empty if there is none.</summary>
    public string CommonName => Subject.CommonName;

    /// <summary>The subject as text, such as <c>CN=etcd-ca</c>.</summary>
    public string SubjectText => Subject.ToString();

    /// <summary>The serial number in hexadecimal.</summary>
    public string SerialText => Convert.ToHexString(_serial.Span);

    internal BigInteger Serial => new(_serial.Span, isUnsigned: false, isBigEndian: true);

    internal DistinguishedName Subject { get; }

    internal DistinguishedName Issuer { get; }

    internal SubjectKey Key { get; }

    internal SignatureAlgorithm Algorithm { get; }

    internal CertificateExtensions Extensions { get; }

    internal AlternativeNames Names => Extensions.Names;

    internal bool IsSelfIssued => Subject.Key == Issuer.Key;

    /// <summary>The subject and key, which a CA shares with its renewed and cross-signed forms.</summary>
    internal string Identity => field ??= Subject.Key + Encoding.Latin1.GetString(Key.Raw.Span);

    /// <summary>Returns Go's reason why this is not signed by the issuer, or why it may not sign; else null.</summary>
    internal string? CheckSignatureOf(Certificate issuer) =>
        (issuer.Extensions.IsAuthority ?? issuer._version < 3) && issuer.Extensions.MaySignCertificates
            ? issuer.Key.Check(Algorithm, _signed.Span, _signature.Span)
            : "x509: invalid signature: parent certificate cannot sign this kind of certificate";
}
