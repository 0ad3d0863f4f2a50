using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Netcd.Tls.Tests.Support;

/// <summary>Extensions of certificates. Names are written as for openssl: <c>DNS:a.b</c>, <c>IP:10.0.0.0/255.0.0.0</c>.</summary>
internal static class X509Parts
{
    public static X509Extension Ca { get; } = new X509BasicConstraintsExtension(true, false, 0, true);

    public static X509Extension CaAbove(int intermediates) => new X509BasicConstraintsExtension(true, true, intermediates, true);

    public static X509Extension Usage(string usage) => new X509EnhancedKeyUsageExtension([new Oid(usage)], false);

    public static X509Extension Hex(string identifier, string value, bool isCritical = false) =>
        new(identifier, Convert.FromHexString(value), isCritical);

    public static X509Extension San(params string[] names)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        {
            Array.ForEach(names, name => WriteName(writer, name));
        }

        return new X509Extension("2.5.29.17", writer.Encode(), false);
    }

    public static X509Extension Constraints(bool areExcluded, params string[] names)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        using (writer.PushSequence(new Asn1Tag(TagClass.ContextSpecific, areExcluded ? 1 : 0)))
        {
            foreach (var name in names)
            {
                using var subtree = writer.PushSequence();
                WriteName(writer, name);
            }
        }

        return new X509Extension("2.5.29.30", writer.Encode(), true);
    }

    private static void WriteName(AsnWriter writer, string name)
    {
        var (kind, text) = (name[..name.IndexOf(':')], name[(name.IndexOf(':') + 1)..]);
        var bytes = kind == "IP"
            ? [.. text.Split('/').SelectMany(part => IPAddress.Parse(part).GetAddressBytes())]
            : Encoding.Latin1.GetBytes(text);
        var tag = kind switch { "email" => 1, "DNS" => 2, "URI" => 6, "IP" => 7, _ => 8 };
        writer.WriteOctetString(bytes, new Asn1Tag(TagClass.ContextSpecific, tag));
    }
}
