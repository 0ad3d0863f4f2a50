using System.Net;
using System.Security.Cryptography;
using System.Text;
using Netcd.Base.GoSyntax;

namespace Netcd.Tls.Certificates;

/// <summary>The subject alternative names (SANs) of a certificate (RFC 5280 section 4.2.1.6).</summary>
internal sealed class AlternativeNames
{
    public const byte MailTag = DerReader.Context + 1;
    public const byte DnsTag = DerReader.Context + 2;
    public const byte UriTag = DerReader.Context + 6;
    public const byte AddressTag = DerReader.Context + 7;

    public static readonly AlternativeNames None = new();

    /// <summary>The value of the extension; empty if there is none.</summary>
    public ReadOnlyMemory<byte> Raw { get; private init; }

    public List<string> Dns { get; } = [];

    public List<IPAddress> Addresses { get; } = [];

    public List<string> Mails { get; } = [];

    public List<(string Text, string Host)> Uris { get; } = [];

    /// <summary>Whether there is no name of these four kinds.</summary>
    public bool IsEmpty => Dns.Count + Addresses.Count + Mails.Count + Uris.Count == 0;

    /// <exception cref="CryptographicException">A name is malformed.</exception>
    public static AlternativeNames Read(ReadOnlyMemory<byte> value)
    {
        var names = new AlternativeNames { Raw = value };
        for (var list = new DerReader(value, "x509: invalid subject alternative names").Enter(); list.HasData;)
        {
            var name = list.ReadAny(out var tag).Span;
            switch (tag)
            {
                case MailTag:
                    names.Mails.Add(TextOf(name, "x509: SAN rfc822Name is malformed"));
                    break;
                case DnsTag:
                    names.Dns.Add(TextOf(name, "x509: SAN dNSName is malformed"));
                    break;
                case UriTag:
                    var uri = TextOf(name, "x509: SAN uniformResourceIdentifier is malformed");
                    names.Uris.Add((uri, UriHost.Of(uri)
                        ?? throw new CryptographicException($"x509: cannot parse URI {GoText.Quote(uri)}")));
                    break;
                case AddressTag:
                    names.Addresses.Add(name.Length is 4 or 16
                        ? new IPAddress(name)
                        : throw new CryptographicException($"x509: cannot parse IP address of length {name.Length}"));
                    break;
                default:
                    break;
            }
        }

        return names;
    }

    /// <summary>Decodes an IA5String.</summary>
    public static string TextOf(ReadOnlySpan<byte> name, string error) =>
        Ascii.IsValid(name) ? Encoding.ASCII.GetString(name) : throw new CryptographicException(error);
}
