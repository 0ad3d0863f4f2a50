using System.Net;

namespace Netcd.Conformance.Trust.Certificates;

/// <summary>The identifiers and values of names and extensions (RFC 5280).</summary>
internal static class DraftParts
{
    public const string CommonName = "2.5.4.3";
    public const string Organization = "2.5.4.10";

    public const string SubjectKeyId = "2.5.29.14";
    public const string KeyUsage = "2.5.29.15";
    public const string AlternativeNames = "2.5.29.17";
    public const string BasicConstraints = "2.5.29.19";
    public const string NameConstraints = "2.5.29.30";
    public const string Policies = "2.5.29.32";
    public const string PolicyMappings = "2.5.29.33";
    public const string AuthorityKeyId = "2.5.29.35";
    public const string PolicyConstraints = "2.5.29.36";
    public const string ExtendedUsage = "2.5.29.37";
    public const string InhibitAnyPolicy = "2.5.29.54";

    public const byte DigitalSignature = 0x80;
    public const byte KeyEncipherment = 0x20;
    public const byte CertificateSigning = 0x04;
    public const byte ListSigning = 0x02;

    public const string Loopback = "ip:127.0.0.1";

    private static readonly Dictionary<string, string> PurposeOids = new()
    {
        ["server"] = "1.3.6.1.5.5.7.3.1",
        ["client"] = "1.3.6.1.5.5.7.3.2",
        ["code"] = "1.3.6.1.5.5.7.3.3",
        ["any"] = "2.5.29.37.0",
        ["netscape-step-up"] = "2.16.840.1.113730.4.1",
        ["unknown"] = "1.3.6.1.4.1.32473.3",
    };

    public static byte[] Attribute(string oid, string text, byte type = Der.Utf8) =>
        Der.Sequence(Der.Oid(oid), Der.Text(type, text));

    public static byte[] Name(string organization, string commonName, byte type = Der.Utf8) => Der.Sequence(
        Der.Set(Attribute(Organization, organization, type)), Der.Set(Attribute(CommonName, commonName, type)));

    public static byte[] Extension(string oid, bool critical, byte[] value) =>
        Der.Sequence(Der.Oid(oid), critical ? Der.True : [], Der.Octets(value));

    public static byte[] Usage(int bits) =>
        bits == 0 ? Der.Bits([]) : Der.Value(0x03, [(byte)int.TrailingZeroCount(bits), (byte)bits]);

    /// <summary>An extended key usage from words such as <c>server client</c>.</summary>
    public static byte[] Purposes(string words) =>
        Der.Sequence([.. Words(words).Select(word => Der.Oid(PurposeOids[word]))]);

    public static byte[] Authority(int? pathLength = null) =>
        Der.Sequence(Der.True, pathLength is { } length ? Der.Integer(length) : []);

    /// <summary>Alternative names from words such as <c>dns:localhost ip:127.0.0.1</c>.</summary>
    public static byte[] Names(string words) => Der.Sequence([.. Words(words).Select(GeneralName)]);

    /// <summary>Name constraints from words such as <c>dns:.local ip:10.0.0.0/8</c>.</summary>
    public static byte[] Constraints(string permitted, string excluded)
    {
        static byte[] Subtrees(byte tag, string words) =>
            words == "" ? [] : Der.Value(tag, [.. Words(words).Select(word => Der.Sequence(GeneralName(word)))]);
        return Der.Sequence(Subtrees(0xa0, permitted), Subtrees(0xa1, excluded));
    }

    public static string[] Words(string words) => words.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static byte[] GeneralName(string word) => word.Split(':', 2) switch
    {
        ["mail", var text] => Der.Text(0x81, text),
        ["dns", var text] => Der.Text(0x82, text),
        ["uri", var text] => Der.Text(0x86, text),
        ["ip", var text] => Der.Value(0x87, Address(text.Split('/'))),
        ["ipbytes", var text] => Der.Value(0x87, Convert.FromHexString(text)),
        ["directory", var text] => Der.Value(0xa4, Der.Sequence(Der.Set(Attribute(Organization, text)))),
        ["other", var text] =>
            Der.Value(0xa0, Der.Oid("1.3.6.1.4.1.311.20.2.3"), Der.Value(0xa0, Der.Text(Der.Utf8, text))),
        _ => throw new ArgumentException($"not a name: {word}", nameof(word)),
    };

    private static byte[] Address(string[] parts)
    {
        var address = IPAddress.Parse(parts[0]).GetAddressBytes();
        return parts is [_, var bits]
            ? [.. address, .. address.Select((_, i) => (byte)(0xff00 >> Math.Clamp(int.Parse(bits) - (8 * i), 0, 8)))]
            : address;
    }
}
