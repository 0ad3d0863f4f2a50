namespace Netcd.Tls.Certificates;

/// <summary>Finds the host in a URI of a certificate. A URI that Go cannot parse invalidates the certificate.</summary>
internal static class UriHost
{
    private const string HostMarks = "-._~!$&'()*+,;=:<>\"";
    private const string UserMarks = "-._~!$&'()*+,;=:%@";

    /// <summary>Returns the host without the port; empty if there is none; null if the URI is invalid.</summary>
    public static string? Of(string uri)
    {
        var (text, fragment) = Cut(uri, uri.IndexOf('#'));
        if (text.StartsWith(':') || text.Any(char.IsControl) || !HasValidEscapes(fragment))
        {
            return null;
        }

        var schemeLength = text.TakeWhile(static one => char.IsAsciiLetterOrDigit(one) || "+-.".Contains(one)).Count();
        var hasScheme = schemeLength > 0 && char.IsAsciiLetter(text[0]) && text.AsSpan(schemeLength) is [':', ..];
        var rest = Cut(text, text.IndexOf('?')).Before[(hasScheme ? schemeLength + 1 : 0)..];
        if (hasScheme && !rest.StartsWith('/'))
        {
            return "";
        }

        if (Cut(rest, rest.IndexOf('/')).Before.Contains(':') || !HasValidEscapes(rest))
        {
            return null;
        }

        if (!rest.StartsWith("//", StringComparison.Ordinal))
        {
            return "";
        }

        var authority = Cut(rest, rest.IndexOf('/', 2)).Before[2..];
        var hostStart = authority.LastIndexOf('@') + 1;
        return ConsistsOf(authority[..hostStart], UserMarks) ? WithoutPort(authority[hostStart..]) : null;
    }

    private static string? WithoutPort(string host)
    {
        var colon = host.LastIndexOf(':');
        var (name, port) = Cut(host, colon > host.LastIndexOf(']') ? colon : -1);
        var isValid = name is ['[', .. var address, ']']
            ? address.Contains(':') && NameSyntax.AddressOf(Cut(address, address.IndexOf('%')).Before) is not null
            : ConsistsOf(name, HostMarks);
        return isValid && port.All(char.IsAsciiDigit) && NameSyntax.IsDomain(host) ? name : null;
    }

    private static (string Before, string After) Cut(string text, int at) =>
        at < 0 ? (text, "") : (text[..at], text[(at + 1)..]);

    private static bool ConsistsOf(string text, string marks) =>
        text.All(one => char.IsAsciiLetterOrDigit(one) || marks.Contains(one));

    private static bool HasValidEscapes(string text) => text.Split('%').Skip(1).All(
        static part => part.Length >= 2 && char.IsAsciiHexDigit(part[0]) && char.IsAsciiHexDigit(part[1]));
}
