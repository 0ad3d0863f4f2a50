using System.Net;
using System.Net.Sockets;

namespace Netcd.Tls.Certificates;

/// <summary>Go's syntax for domains and IP addresses in certificates.</summary>
internal static class NameSyntax
{
    /// <summary>Whether the text is empty, or consists of labels of visible ASCII characters.</summary>
    public static bool IsDomain(ReadOnlySpan<char> text) => text.IsEmpty
        || (text[0] != '.' && text[^1] != '.' && !text.ContainsAnyExceptInRange('!', '~')
            && !text.Contains("..", StringComparison.Ordinal));

    /// <summary>Whether the text is a domain. A leading dot means only the names below it.</summary>
    public static bool IsDomainConstraint(string text) =>
        text != "." && IsDomain(text.AsSpan(text.StartsWith('.') ? 1 : 0));

    /// <summary>
    /// Parses an IP address. Returns null for the other forms that the framework accepts, such as <c>127.1</c>, octal
    /// numbers, brackets and zones.
    /// </summary>
    public static IPAddress? AddressOf(string text) =>
        IPAddress.TryParse(text, out var address) && text.AsSpan().IndexOfAny('[', '%') < 0
        && (address.AddressFamily == AddressFamily.InterNetworkV6 || address.ToString() == text)
            ? address
            : null;

    /// <summary>Returns the IPv4 address if an IPv6 address stands for one.</summary>
    public static IPAddress Unmapped(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
