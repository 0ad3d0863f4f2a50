using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;
using Netcd.Tls.Trust;

namespace Netcd.Fuzzing.Targets;

/// <summary>
/// A revocation list in DER or PEM, in any encoding of text. It passes through all of netcd's own code for PEM text and
/// ASN.1, and through none of OpenSSL.
/// </summary>
internal sealed class PemTarget() : FuzzTarget("pem", inputBytesMax: 512)
{
    public override IEnumerable<byte[]> Seeds()
    {
        var list = ShortestList();
        var text = PemEncoding.WriteString("X509 CRL", list);
        yield return list;
        yield return Encoding.ASCII.GetBytes(text + text);
        yield return [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(text)];
        yield return [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(text)];
        yield return Encoding.BigEndianUnicode.GetBytes(text);
    }

    protected override bool Run(byte[] input)
    {
        RevocationList list;
        try
        {
            list = RevocationList.Parse(input);
        }
        catch (CryptographicException)
        {
            return false;
        }

        if (input.AsSpan().IndexOf((byte)'-') < 0)
        {
            // The input is DER, and must mean the same in PEM.
            var inPem = RevocationList.Parse(Encoding.ASCII.GetBytes(PemEncoding.WriteString("X509 CRL", input)));
            Expect(list.Contains(7) == inPem.Contains(7));
        }

        return true;
    }

    // Revokes the serial number 7. The parts that netcd ignores are as short as possible.
    private static byte[] ShortestList()
    {
        byte[] algorithm = [0x30, 3, 6, 1, 1];
        var der = new AsnWriter(AsnEncodingRules.DER);
        using (der.PushSequence())
        {
            using (der.PushSequence())
            {
                der.WriteInteger(1);
                der.WriteEncodedValue(algorithm);
                der.PushSequence().Dispose();
                der.WriteUtcTime(DateTimeOffset.UnixEpoch);
                using (der.PushSequence())
                using (der.PushSequence())
                {
                    der.WriteInteger(7);
                    der.WriteUtcTime(DateTimeOffset.UnixEpoch);
                }
            }

            der.WriteEncodedValue(algorithm);
            der.WriteBitString([]);
        }

        return der.Encode();
    }
}
