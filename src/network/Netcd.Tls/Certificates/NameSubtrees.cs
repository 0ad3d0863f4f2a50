using System.Numerics;
using System.Security.Cryptography;
using Netcd.Base.GoSyntax;

namespace Netcd.Tls.Certificates;

/// <summary>The permitted or the excluded names of a CA's name constraints (RFC 5280 section 4.2.1.10).</summary>
internal sealed class NameSubtrees
{
    private const string Error = "x509: invalid NameConstraints extension";

    private NameSubtrees(DerReader list)
    {
        while (list.HasData)
        {
            var name = list.Enter().ReadAny(out var tag).Span;
            switch (tag)
            {
                case AlternativeNames.DnsTag:
                    Dns.Add(TextOf(name, "dnsName", NameSyntax.IsDomainConstraint));
                    break;
                case AlternativeNames.MailTag:
                    Mails.Add(TextOf(name, "rfc822Name", static text =>
                        text.Contains('@') ? Mailbox.Parse(text) is not null : NameSyntax.IsDomainConstraint(text)));
                    break;
                case AlternativeNames.UriTag:
                    Uris.Add(TextOf(name, "URI", static text =>
                        NameSyntax.AddressOf(text) is null && NameSyntax.IsDomainConstraint(text)));
                    break;
                case AlternativeNames.AddressTag:
                    Networks.Add(NetworkOf(name));
                    break;
                default:
                    HasOtherKinds = true;
                    break;
            }
        }
    }

    public List<string> Dns { get; } = [];

    /// <summary>Mail addresses, and domains of mail addresses.</summary>
    public List<string> Mails { get; } = [];

    /// <summary>Domains of URIs.</summary>
    public List<string> Uris { get; } = [];

    public List<(byte[] Address, byte[] Mask)> Networks { get; } = [];

    /// <summary>Whether there are constraints that Go does not apply, for example on subjects.</summary>
    public bool HasOtherKinds { get; }

    /// <summary>Reads the value of the extension.</summary>
    /// <exception cref="CryptographicException">It is malformed or empty.</exception>
    public static (NameSubtrees Permitted, NameSubtrees Excluded) Read(ReadOnlyMemory<byte> value)
    {
        var outer = new DerReader(value, Error);
        var parts = outer.Enter();
        var permitted = parts.IsAt(DerReader.NestedContext) ? parts.Enter(DerReader.NestedContext) : default;
        var excluded = parts.IsAt(DerReader.NestedContext + 1) ? parts.Enter(DerReader.NestedContext + 1) : default;
        if (outer.HasData || parts.HasData)
        {
            throw outer.Malformed();
        }

        return permitted.HasData || excluded.HasData
            ? (new NameSubtrees(permitted), new NameSubtrees(excluded))
            : throw new CryptographicException("x509: empty name constraints extension");
    }

    private static string TextOf(ReadOnlySpan<byte> name, string kind, Func<string, bool> isValid)
    {
        var text = AlternativeNames.TextOf(name, "x509: invalid constraint value");
        return isValid(text)
            ? text
            : throw new CryptographicException($"x509: failed to parse {kind} constraint {GoText.Quote(text)}");
    }

    private static (byte[] Address, byte[] Mask) NetworkOf(ReadOnlySpan<byte> name)
    {
        if (name.Length is not (8 or 32))
        {
            throw new CryptographicException($"x509: IP constraint contained value of length {name.Length}");
        }

        // A mask consists of ones and then zeros.
        var mask = name[(name.Length / 2)..];
        var rest = mask.TrimStart((byte)0xff);
        return rest.IsEmpty || (BitOperations.IsPow2(0x100 - rest[0]) && !rest[1..].ContainsAnyExcept((byte)0))
            ? (name[..mask.Length].ToArray(), mask.ToArray())
            : throw new CryptographicException(
                $"x509: IP constraint contained invalid mask {Convert.ToHexStringLower(mask)}");
    }
}
