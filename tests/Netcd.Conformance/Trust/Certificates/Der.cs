using System.Formats.Asn1;
using System.Numerics;
using System.Text;

namespace Netcd.Conformance.Trust.Certificates;

/// <summary>Writes DER values. It checks nothing, so that it can write what no CA would.</summary>
internal static class Der
{
    public const byte Utf8 = 0x0c;
    public const byte Numeric = 0x12;
    public const byte Printable = 0x13;
    public const byte Teletex = 0x14;
    public const byte Ia5 = 0x16;
    public const byte Universal = 0x1c;
    public const byte Bmp = 0x1e;

    public static byte[] Null => [0x05, 0];

    public static byte[] True => [0x01, 1, 0xff];

    public static byte[] Value(byte tag, params byte[][] parts)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        writer.WriteOctetString([.. parts.SelectMany(part => part)]);
        var value = writer.Encode();
        value[0] = tag;
        return value;
    }

    public static byte[] Sequence(params byte[][] parts) => Value(0x30, parts);

    public static byte[] Set(params byte[][] parts) => Value(0x31, parts);

    public static byte[] Octets(byte[] bytes) => Value(0x04, bytes);

    public static byte[] Bits(byte[] bytes) => Value(0x03, [0], bytes);

    public static byte[] Integer(BigInteger number) => Value(0x02, number.ToByteArray(isBigEndian: true));

    public static byte[] Oid(string dotted)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        writer.WriteObjectIdentifier(dotted);
        return writer.Encode();
    }

    public static byte[] Text(byte tag, string text) => Value(tag, tag switch
    {
        Bmp => Encoding.BigEndianUnicode.GetBytes(text),
        Universal => new UTF32Encoding(bigEndian: true, byteOrderMark: false).GetBytes(text),
        Teletex => Encoding.Latin1.GetBytes(text),
        _ => Encoding.UTF8.GetBytes(text),
    });

    /// <summary>The time that is so many days from now, in the form that RFC 5280 wants for its year.</summary>
    public static byte[] Days(double days)
    {
        var time = DateTime.UtcNow.AddDays(days);
        return time.Year < 2050 ? Text(0x17, $"{time:yyMMddHHmmss}Z") : Text(0x18, $"{time:yyyyMMddHHmmss}Z");
    }

    public static string Pem(string label, byte[] bytes, string headers = "") =>
        $"-----BEGIN {label}-----\n{headers}"
        + string.Concat(Convert.ToBase64String(bytes).Chunk(64).Select(line => new string(line) + "\n"))
        + $"-----END {label}-----\n";
}
