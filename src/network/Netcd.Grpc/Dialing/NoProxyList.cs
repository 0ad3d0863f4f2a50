using System.Globalization;
using System.Net;

namespace Netcd.Grpc.Dialing;

/// <summary>
/// The servers that are reached without a proxy: the local host, and the entries of <c>NO_PROXY</c>. The rules are
/// those of Go's package httpproxy. Names are not looked up, so a network does not cover the names in it.
/// </summary>
/// <param name="list">Entries with commas between them. Malformed ones cover nothing.</param>
internal sealed class NoProxyList(string list)
{
    private readonly string[] _entries = list.ToLowerInvariant()
        .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <param name="host">A name in lower case, or an address without brackets.</param>
    /// <param name="port">The server's port.</param>
    public bool Covers(string host, int port)
    {
        var address = AddressOf(host);
        if (host == "localhost" || (address is not null && IPAddress.IsLoopback(address)))
        {
            return true;
        }

        foreach (var entry in _entries)
        {
            var (pattern, only) = Split(entry);
            if (entry == "*"
                || ((only.Length == 0 || only == port.ToString(CultureInfo.InvariantCulture))
                    && (address is null ? CoversName(pattern, host) : CoversAddress(pattern, address))))
            {
                return true;
            }
        }

        return false;
    }

    // "a.test" covers itself and the names below it. ".a.test" and "*.a.test" cover only the names below it.
    private static bool CoversName(string pattern, string name) => pattern switch
    {
        "" => false,
        ['*', '.', ..] => name.AsSpan().EndsWith(pattern.AsSpan(1)),
        ['.', ..] => name.EndsWith(pattern, StringComparison.Ordinal),
        _ => name == pattern || name.EndsWith("." + pattern, StringComparison.Ordinal),
    };

    private static bool CoversAddress(string pattern, IPAddress address) =>
        pattern.Contains('/')
            ? IPNetwork.TryParse(pattern, out var network) && network.Contains(address)
            : address.Equals(AddressOf(pattern));

    // An IPv6 address has a port only if it is in brackets.
    private static (string Host, string Port) Split(string entry) => entry.Split(':') switch
    {
        [var host, var port] => (host.Trim('[', ']'), port),
        _ when entry.Split("]:") is [['[', .. var host], var port] => (host, port),
        _ => (entry, ""),
    };

    // The framework also accepts short forms such as "10.1". Go treats those as names.
    private static IPAddress? AddressOf(string text) =>
        (text.Contains(':') || text.AsSpan().Count('.') == 3) && IPAddress.TryParse(text, out var address)
            ? address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address
            : null;
}
