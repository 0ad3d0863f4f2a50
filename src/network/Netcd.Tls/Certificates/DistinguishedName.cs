using System.Buffers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Unicode;

namespace Netcd.Tls.Certificates;

/// <summary>A certificate's subject or issuer. Two names are the same only if their bytes are, as in Go.</summary>
internal sealed class DistinguishedName
{
    private const string CommonNameType = "2.5.4.3";
    private const string OrganizationType = "2.5.4.10";

    // Go also allows '*' and '&', which are common in certificates.
    private static readonly SearchValues<byte> Printable =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 '()+,-./:=?*&"u8);

    private static readonly SearchValues<byte> Numeric = SearchValues.Create("0123456789 "u8);

    /// <exception cref="CryptographicException">The name is malformed.</exception>
    public DistinguishedName(ReadOnlyMemory<byte> raw)
    {
        Raw = raw;
        Key = Encoding.Latin1.GetString(raw.Span);
        for (var sets = new DerReader(raw, "x509: invalid RDNSequence").Enter(); sets.HasData;)
        {
            for (var set = sets.Enter(DerReader.Set); set.HasData;)
            {
                var attribute = set.Enter();
                var type = attribute.ReadIdentifier();
                var value = TextOf(attribute.ReadAny(out var tag).Span, tag)
                    ?? throw new CryptographicException("x509: invalid RDNSequence: invalid attribute value");
                CommonName = type == CommonNameType ? value : CommonName;
                Organization ??= type == OrganizationType ? value : null;
            }
        }
    }

    public ReadOnlyMemory<byte> Raw { get; }

    /// <summary>The bytes as a string, to compare names and to look them up.</summary>
    public string Key { get; }

    /// <summary>The last common name; empty if there is none.</summary>
    public string CommonName { get; } = "";

    /// <summary>The first organization.</summary>
    public string? Organization { get; }

    // The framework has no text for a name with characters that only Go allows.
    public override string ToString() =>
        new X500DistinguishedName(Raw.Span).Name is var text && text is "" && CommonName is not ""
            ? $"CN={CommonName}"
            : text;

    // Returns null for a type of string that Go does not know, or a character that the type does not allow.
    private static string? TextOf(ReadOnlySpan<byte> value, byte tag) => tag switch
    {
        0x0c when Utf8.IsValid(value) => Encoding.UTF8.GetString(value),
        0x12 when !value.ContainsAnyExcept(Numeric) => Encoding.ASCII.GetString(value),
        0x13 when !value.ContainsAnyExcept(Printable) => Encoding.ASCII.GetString(value),
        0x14 => Encoding.Latin1.GetString(value),
        0x16 when Ascii.IsValid(value) => Encoding.ASCII.GetString(value),
        0x1e when value.Length % 2 == 0 => BmpTextOf(value is [.., 0, 0] ? value[..^2] : value),
        _ => null,
    };

    private static string? BmpTextOf(ReadOnlySpan<byte> value)
    {
        var text = new char[value.Length / 2];
        for (var i = 0; i < text.Length; i++)
        {
            text[i] = (char)((value[2 * i] << 8) | value[(2 * i) + 1]);
            if (char.IsSurrogate(text[i]) || text[i] is (>= '\ufdd0' and <= '\ufdef') or >= '\ufffe')
            {
                return null;
            }
        }

        return new string(text);
    }
}
