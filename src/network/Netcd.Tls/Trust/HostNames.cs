using System.Net;
using System.Text;
using Netcd.Tls.Certificates;

namespace Netcd.Tls.Trust;

/// <summary>Decides whether a certificate is valid for a host. Only its SANs count, never its common name.</summary>
internal static class HostNames
{
    // An error lists the certificate's names only if there are fewer.
    private const int ListedMax = 100;

    /// <summary>Returns Go's reason why the certificate is not valid for a name or an address; null if it is.</summary>
    public static string? Refuse(Certificate certificate, string host)
    {
        var names = certificate.Names;
        if (NameSyntax.AddressOf(host is ['[', .. var inner, ']'] ? inner : host) is { } address)
        {
            return Refuse(certificate, address);
        }

        return names switch
        {
            _ when names.Dns.Exists(name => Matches(name, host)) => null,
            { Raw.IsEmpty: true } when Matches(certificate.CommonName, host) =>
                "x509: certificate relies on legacy Common Name field, use SANs instead",
            { Dns.Count: 0 } => $"x509: certificate is not valid for any names, but wanted to match {host}",
            _ => ValidFor(names.Dns, "names", host),
        };
    }

    /// <inheritdoc cref="Refuse(Certificate, string)"/>
    public static string? Refuse(Certificate certificate, IPAddress address)
    {
        var listed = certificate.Names.Addresses.ConvertAll(NameSyntax.Unmapped);
        return listed.Contains(NameSyntax.Unmapped(address)) ? null
            : listed.Count == 0
                ? $"x509: cannot validate certificate for {address} because it doesn't contain any IP SANs"
                : ValidFor(listed.ConvertAll(static one => one.ToString()), "IP SANs", address.ToString());
    }

    // The names come from a stranger and are printed on terminals, so control characters are replaced.
    private static string ValidFor(List<string> names, string kind, string host) => names.Count < ListedMax
        ? $"x509: certificate is valid for {Visible(string.Join(", ", names))}, not {host}"
        : $"x509: certificate is valid for {names.Count} {kind}, but none matched {host}";

    private static string Visible(string text) => new([.. text.Select(static one => char.IsControl(one) ? '?' : one)]);

    // If either is not a proper host name, such as a wildcard in an allow list, only the same text matches.
    private static bool Matches(string pattern, string host)
    {
        var name = host.EndsWith('.') ? host[..^1] : host;
        var isWildcard = pattern.StartsWith("*.", StringComparison.Ordinal);
        if (!IsHostName(name) || !IsHostName(isWildcard ? pattern[2..] : pattern))
        {
            return host is not ("" or ".") && Ascii.EqualsIgnoreCase(pattern, host);
        }

        return isWildcard
            ? name.IndexOf('.') is >= 0 and var dot && Ascii.EqualsIgnoreCase(pattern.AsSpan(1), name.AsSpan(dot))
            : Ascii.EqualsIgnoreCase(pattern, name);
    }

    private static bool IsHostName(string name) => Array.TrueForAll(name.Split('.'), static label =>
        label is [not '-', ..] && label.All(static one => char.IsAsciiLetterOrDigit(one) || one is '-' or '_'));
}
